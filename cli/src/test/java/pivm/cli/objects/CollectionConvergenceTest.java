package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.FieldValues.SEED;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.kinds.FieldValues;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Whatever passes {@code validate} is in sync after one apply, both when it is created and when it
 * is changed, and importing it gives an empty plan. This covers each type of the collections below;
 * {@code SimulatedCollectionTest} varies the samples of all collections.
 */
@Tag("long")
class CollectionConvergenceTest extends CollectionsFixture {
  private static final int OBJECTS = 14;

  /** By collection, the fields that each kind of object is created with and keeps. */
  private static final Map<String, List<String>> BASES =
      Map.of(
          "storages",
          List.of(
              "'type': 'dir', 'path': '/srv/a'",
              "'type': 'btrfs', 'path': '/srv/b'",
              "'type': 'nfs', 'server': 'nas', 'export': '/e'",
              "'type': 'cifs', 'server': 'nas', 'share': '共有'",
              "'type': 'cephfs'",
              "'type': 'rbd'",
              "'type': 'pbs', 'server': '::1', 'datastore': 'd'",
              "'type': 'lvm', 'vgname': 'vg'",
              "'type': 'lvmthin', 'vgname': 'vg', 'thinpool': 'data'",
              "'type': 'zfspool', 'pool': 'tank'",
              "'type': 'iscsi', 'portal': 'san:3260', 'target': 't'",
              "'type': 'iscsidirect', 'portal': 'san', 'target': 't'",
              "'type': 'zfs', 'portal': 'san', 'target': 't', 'pool': 'p', 'blocksize': '8k', 'iscsiprovider': 'LIO'",
              "'type': 'esxi', 'server': 'esx', 'username': 'u', 'password': {'secret': 'env:NAS'}"),
          "notification-targets",
          List.of(
              "'type': 'sendmail', 'mailto-user': 'root@pam'",
              "'type': 'smtp', 'server': 'a', 'from-address': 'a@b', 'mailto': 'c@d'",
              "'type': 'gotify', 'server': 'https://a', 'token': {'secret': 'env:NAS'}",
              "'type': 'webhook', 'url': 'https://a', 'method': 'put'"),
          "pools",
          List.of("'state': 'present'"),
          "backup-jobs",
          List.of("'storage': 'local', 'all': true", "'storage': 'local', 'vmid': [101]"),
          "metric-servers",
          List.of(
              "'type': 'graphite', 'server': 'a', 'port': 1",
              "'type': 'influxdb', 'server': 'a', 'port': 1",
              "'type': 'opentelemetry', 'server': 'a', 'port': 1"));

  /** Fields whose values refer to other objects, or that only root@pam may set. */
  private static final String NEEDS_MORE =
      "base|nodes?|pool|storage|master-pubkey|encryption-key|script|dumpdir|tmpdir";

  static final List<ClusterCollection> ALL =
      BASES.keySet().stream().sorted().map(ClusterCollections::get).toList();

  private final FieldValues values = new FieldValues();

  @ParameterizedTest
  @FieldSource("ALL")
  void whatValidatesConverges(ClusterCollection row) throws IOException {
    for (boolean creating : List.of(true, false)) {
      List<String> entries = new ArrayList<>();
      for (int i = 0; i < OBJECTS; i++) {
        entries.add(entry(row, i, creating));
      }
      declare(row.word(), String.join(",\n", entries));
      inSync(approved(), entries);
    }
    Files.delete(folder.resolve(row.manifest()));
    InProcess.Result imported = here().run("import", row.word());
    assertThat(imported.err()).as("seed %d", SEED).doesNotContain("left out");
    inSync(imported, List.of());
  }

  private void inSync(InProcess.Result result, List<String> entries) {
    for (InProcess.Result one : List.of(result, here().run("plan", "--detailed-exitcode"))) {
      assertThat(one.exit()).as("seed %d: %s%n%s", SEED, one, entries).isEqualTo(ExitCode.DONE);
    }
  }

  /** Tries random values for every field, and keeps those that validate. */
  private String entry(ClusterCollection row, int number, boolean creating) {
    List<String> bases = Objects.requireNonNull(BASES.get(row.word()));
    String base = "{'id': 'x" + number + "', " + bases.get(number % bases.size()) + "}";
    Json.Obj entry = JsonText.read(base.replace('\'', '"')).asObject();
    for (CollectionField field : row.fields().values()) {
      String name = field.name();
      boolean fixed = field.fixed() || name.matches("snapshot-as-volume-chain|server");
      int tries = field.needed() ? Integer.MAX_VALUE : 8;
      if (!entry.has(name) && !name.matches(NEEDS_MORE) && (creating || !fixed)) {
        entry = values.vary(row, entry, field, tries);
      }
    }
    // A job's fleecing needs a storage that exists.
    return JsonText.write(entry).replaceAll("(\"fleecing\":[^:]*storage=)[^,\"]*", "$1local-lvm");
  }

  /** The changes that need no approval run first, which can change what the others cause. */
  private InProcess.Result approved() {
    InProcess.Result result = here().confirmed("apply", "--yes");
    return result.exit() == ExitCode.UNCONFIRMED ? here().confirmed("apply", "--yes") : result;
  }
}
