package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.ExitCode;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Certificate;

/** ACME accounts and plugins, and the certificates that nodes order with them. */
class CertificatesTest extends CollectionsFixture {
  private static final String ACCOUNT =
      "'accounts': [{'id': 'default', 'contact': 'a@example.org', 'tos_url': 'https://example.org'}], ";

  private void domains(String top, String domains) throws IOException {
    declare("certificates", top, "{'id': 'pve-2', 'domains': " + domains + "}");
  }

  private void registered(String name) {
    simulation
        .cluster()
        .change(cluster -> cluster.settings().table("/cluster/acme/account").put(name, new Doc()));
  }

  private List<String> names() {
    return simulation
        .cluster()
        .with(cluster -> {
          var custom = cluster.node("pve-2").certificate();
          return custom == null ? List.<String>of() : custom.names();
        });
  }

  @Test
  void rootRegistersAndOrdersInOnePlanAndWhatIsInUseStays() throws IOException {
    SafeFile.write(folder.resolve("dns"), "CF_Token=hunter2\r\nCF_Zone_ID=7\r\n");
    domains(
        ACCOUNT
            + "'plugins': [{'id': 'cf', 'type': 'dns', 'api': 'cf', 'data': {'secret': 'file:dns'}}], ",
        "['B.example.org', 'plugin=cf,domain=a.example.org']");
    assertThat(pivm("plan")).contains("Only root@pam").doesNotContain("declare it", "--via");

    InProcess root = here().with(InProcess.onNode(simulation, folder));
    InProcess.Result applied = root.confirmed("apply", "--yes");
    assertThat(applied.exit()).as(applied.toString()).isEqualTo(ExitCode.DONE);
    assertThat(names()).containsOnly("a.example.org", "b.example.org");
    assertThat(root.run("plan", "--detailed-exitcode").exit()).isEqualTo(ExitCode.DONE);

    declare(
        "acme-accounts",
        "'plugins': [{'id': 'cf', 'state': 'absent'}], ",
        "{'id': 'default', 'state': 'absent'}");
    assertThat(root.run("plan").out().replaceAll("\\s+", " "))
        .contains("default", "cf", "certificate pve-2 uses it")
        .doesNotContain("for good");
  }

  @Test
  void aTokenOrdersWhenTheCertificateIsMissingOrItsNamesDiffer() throws IOException {
    domains("", "'a.example.org'");
    assertThat(pivm("plan"))
        .contains("There is no ACME account default, and this plan doesn't create it; only root");
    registered("default");
    assertThat(pivm("apply", "--yes")).contains("--confirm");
    applied(here().confirmed("apply", "--yes"));

    simulation.cluster().change(cluster -> cluster.node("pve-2").certificate(null));
    applied(here().confirmed("apply", "--keep", "--yes"));
    domains("", "'b.example.org;a.example.org'");
    applied(here().confirmed("apply", "--yes"));
    assertThat(names()).containsOnly("a.example.org", "b.example.org");
    applied(here().confirmed("undo", "--yes"));
    assertThat(names()).containsOnly("a.example.org");

    domains("", "null");
    applied(here().confirmed("apply", "--yes"));
    assertThat(names()).isEmpty();
  }

  @Test
  void failingOrdersStopBeforeTheRateLimit() throws IOException {
    registered("default");
    domains("", "'a.invalid'");
    for (int i = 0; i < 3; i++) {
      assertThat(here().confirmed("apply", "--yes").toString()).contains("validating challenge");
    }
    assertThat(pivm("plan")).contains("3 orders have failed");
  }

  @Test
  void theCertificateThatPivmPinsIsNotReplaced() throws IOException {
    registered("default");
    domains("", "'a.example.org'");
    String pinned = simulation.cluster().with(cluster -> cluster.node("pve-2").fingerprint());
    assertThat(pivm("plan", "--fingerprint", simulation.fingerprint() + "," + pinned))
        .contains("would lock itself out");
  }

  @Test
  void namesThatProxmoxRefusesDoNotValidate() throws IOException {
    domains("", "'*.example.org'");
    assertThat(pivm("validate")).contains("no wildcard");
    domains("", "['a.example.org', 'A.example.org,plugin=cf']");
    assertThat(pivm("validate")).contains("the same name twice");
  }

  @Test
  void anUndoThatLosesItsNodeIsNotCalledVerified() throws IOException {
    registered("default");
    domains("", "'a.example.org'");
    applied(here().confirmed("apply", "--yes"));
    var away = new AtomicBoolean();
    simulation
        .cluster()
        .intercept((request, answer) -> {
          away.compareAndSet(false, request.path().endsWith("/certificates/custom"));
          return away.get() && request.path().startsWith("/nodes/pve-2/c")
              ? SimResponse.empty(500, "certificate verify failed")
              : answer.apply(request);
        });

    assertThat(here().confirmed("undo", "--yes").out())
        .contains("failed")
        .doesNotContain("Verified");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOrdersLogHidesThePluginsData(boolean resumed) throws Exception {
    registered("default");
    SafeFile.write(folder.resolve("dns"), "CF_Token=challenge\nCF_Key=Triggering\n");
    domains(
        "'plugins': [{'id': 'cf', 'type': 'dns', 'api': 'cf', 'data': {'secret': 'file:dns'}}], ",
        "'a.invalid,plugin=cf'");
    if (resumed) {
      Thread killed = Thread.ofPlatform().unstarted(() -> here().confirmed("apply", "--yes"));
      simulation
          .cluster()
          .intercept((request, answer) -> {
            if (request.path().contains("acmenewcert") && killed.isAlive()) {
              killed.interrupt();
              return SimResponse.empty(596, "Connection timed out");
            }
            return answer.apply(request);
          });
      killed.start();
      killed.join();
    }
    var said =
        new StringBuilder(resumed ? pivm("resume") : here().confirmed("apply", "--yes").toString());
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        said.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    assertThat(said).contains("validating (hidden)").doesNotContain("challenge", "Triggering");
  }

  @Test
  void aFailedOrderWithAnotherAccountStaysADifference() throws Exception {
    registered("default");
    registered("real");
    Certificate old = Certificate.issued(List.of("a.invalid"));
    simulation.cluster().change(cluster -> cluster.node("pve-2").certificate(old));
    domains("", "'a.invalid'");
    applied(here().confirmed("apply", "--yes"));
    domains("", "'a.invalid', 'account': 'real'");
    assertThat(here().confirmed("apply", "--yes").toString()).contains("validating challenge");
    assertThat(pivm("plan")).contains("default → real");
  }

  @Test
  void aTokenImportsEverythingButTheAccounts() {
    registered("default");
    InProcess.Result imported = here().run("import", "--all");
    assertThat(imported.err()).contains("left out: ACME accounts");
    applied(imported);
    assertThat(here().run("import", "acme-accounts").exit()).isEqualTo(ExitCode.PARTLY_DONE);
  }

  @Test
  void anUndoSaysThatAnOrderedCertificateStays() throws IOException {
    registered("default");
    domains("", "'a.example.org', 'ordered': false");
    applied(here().confirmed("apply", "--yes"));
    domains("", "'a.example.org', 'ordered': true");
    applied(here().confirmed("apply", "--yes"));
    assertThat(pivm("undo", "--yes")).contains("Can't be undone", "the ordered certificate stays");
  }

  @Test
  void anAccountThatOnlyRootCanReadFailsATokensApplyOnlyIfItIsMissing() throws IOException {
    registered("other");
    declare("certificates", ACCOUNT, "");
    assertThat(here().run("apply", "--yes").exit()).isEqualTo(ExitCode.PARTLY_DONE);
    registered("default");
    for (String pools : List.of("", "{'id': 'shop'}")) {
      declare("pools", pools);
      InProcess.Result result = here().run("apply", "--yes");
      assertThat(result.exit()).as(result.toString()).isEqualTo(ExitCode.DONE);
      assertThat(result.out()).contains("Not checked").doesNotContain("no differences");
    }
  }
}
