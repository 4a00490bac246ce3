package pivm.cli.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.EarlierRelease;
import pivm.engine.ExitCode;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.manifests.Workspace;
import pivm.engine.migration.MigratingStore;
import pivm.engine.store.Store;
import pivm.engine.store.StoreFormat;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The migration of what each release has stored, in files, on a node and in a database. */
class MigrationTest {
  static final List<String> RELEASES = EarlierRelease.ALL;

  private static final List<String> DOCUMENTS =
      List.of(
          "consents",
          "requests",
          "plans",
          "assistant-plans",
          "former-plans",
          "reserved-consents",
          "gitops",
          "network");

  @TempDir Path folder;

  private static final class Killed extends Error {}

  private static Store store(EarlierRelease release) {
    InProcess pivm = release.pivm();
    Path here = pivm.directory();
    var workspace = new Workspace(here, here, here, pivm.environment(), Map.of(), _ -> {});
    try (ClusterConnection connection = ClusterConnection.open(workspace)) {
      return connection.store(workspace).plain();
    }
  }

  /** The hold for a stopped edit begins whenever it is converted. */
  private static List<String> contents(Store store) {
    return DOCUMENTS.stream()
        .map(name -> JsonText.write(store.read(name)))
        .map(text ->
            text.replaceAll(
                "\"since\":\"[^\"]+\",(?=\"cause\":\"CHANGED\",\"reason\":\"a run of)", ""))
        .toList();
  }

  private static Store killedAfterOneWrite(Store store) {
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (proxy, method, arguments) -> {
              Object result;
              try {
                result = method.invoke(store, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
              if (method.getName().equals("change") && !arguments[0].equals(StoreFormat.DOCUMENT)) {
                throw new Killed();
              }
              return result;
            });
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void aKillAfterAnyWriteLosesNothing(String name) throws Exception {
    try (var release = EarlierRelease.open(name, folder)) {
      Store store = store(release);
      List<String> converted = contents(new MigratingStore(store));
      boolean differs = !converted.equals(contents(store));

      int kills = 0;
      while (store.read(StoreFormat.DOCUMENT).isNull() && kills < 20) {
        try {
          new MigratingStore(killedAfterOneWrite(store)).migrate();
        } catch (Killed killed) {
          kills++;
        }
        assertThat(contents(new MigratingStore(store)))
            .as("after %d kills", kills)
            .isEqualTo(converted);
      }

      assertThat(kills).isBetween(differs ? 1 : 0, 19);
      assertThat(contents(store)).isEqualTo(converted);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"16d747133", "30be8bc40-node", "30be8bc40-database"})
  void aNewerFormatIsRefused(String name) throws Exception {
    try (var release = EarlierRelease.open(name, folder)) {
      Store store = store(release);
      store.change(StoreFormat.DOCUMENT, _ -> JsonText.read("{\"format\": 5}"));
      List<String> before = contents(store);

      for (String line :
          List.of("plan", "history", "resume --yes", "guest release 103", "approve")) {
        InProcess.Result result = release.pivm().run(line.split(" "));
        assertThat(result.exit()).as("%s: %s", line, result).isEqualTo(ExitCode.FAILED);
        assertThat(result.err()).contains("A newer PIVM", "Upgrade PIVM on this machine");
      }

      assertThat(contents(store)).isEqualTo(before);
    }
  }

  @Test
  void aDryRunLeavesTheUnfinishedWorkWhereItsReleaseFindsIt() throws Exception {
    try (var release = EarlierRelease.open("16d747133", folder)) {
      for (String line :
          List.of(
              "history",
              "approve",
              "guest release 103 --dry-run",
              "resume --dry-run",
              "apply --dry-run")) {
        InProcess.Result result = release.pivm().run(line.split(" "));
        assertThat(result.exit()).as("%s: %s", line, result).isNotEqualTo(ExitCode.WRONG_USAGE);
        assertThat(store(release).read(StoreFormat.DOCUMENT)).as(line).isEqualTo(Json.Null.NULL);
      }
    }
  }

  @Test
  void theSecondFormatsHashesTellWhichSideHasChanged() throws Exception {
    try (var release = EarlierRelease.open("16d747133", folder)) {
      Path manifest = folder.resolve("infra/compute/guest/proxmox_dsc_state.json");
      Files.writeString(
          manifest, Files.readString(manifest).replaceFirst("\"memory\": 768", "\"memory\": 896"));
      release
          .simulation()
          .cluster()
          .change(cluster ->
              Objects.requireNonNull(cluster.findGuest(104)).config().put("memory", "640"));
      release.pivm().run("plan", "101");

      Json.Obj plan =
          JsonText.read(release.pivm().run("plan", "100", "104", "--json").out()).asObject();

      assertThat(plan.get("differences").objects())
          .map(one -> one.text("id") + " " + one.text("field") + " " + one.text("side"))
          .containsExactly("100 memory manifest", "104 memory proxmox");
    }
  }
}
