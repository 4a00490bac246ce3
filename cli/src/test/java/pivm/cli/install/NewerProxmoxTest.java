package pivm.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.procedures.install.SetupRecord;
import pivm.engine.procedures.install.TokenPart;
import pivm.proxmox.ApiCall;
import pivm.simulator.state.Guest;

/** What Proxmox VE 9.3 refuses or returns, unlike earlier releases. */
class NewerProxmoxTest extends LoginFixture {
  @BeforeEach
  void upgrade() {
    simulation.cluster().change(all -> all.nodes().forEach(node -> node.version("9.3.1")));
  }

  private void option(String name, String value) {
    simulation.cluster().change(all -> all.options().put(name, value));
  }

  private List<Integer> vmids() {
    return simulation.cluster().with(all -> all.guests().stream().map(Guest::vmid).toList());
  }

  private void addNotes() {
    done(script(login() + " --folder proxmox"));
    done(script("guest add notes --vmid 150 --image debian-13 --apply --yes"));
  }

  /** Runs a command, and again with the approvals that it asks for. */
  private InProcess.Result approved(String line) {
    InProcess.Result asked = script(line + " --yes");
    Matcher id = Pattern.compile("--confirm[ =]([\\w,-]+)").matcher(asked.out() + asked.err());
    return id.find() ? script(line + " --yes --confirm " + id.group(1)) : asked;
  }

  @Test
  void theBackupFromBeforeARecreationIsRestoredOverTheGuestWithItsNewUid() {
    addNotes();
    Matcher revert =
        Pattern.compile("pivm (guest restore 150 --backup \\S+)")
            .matcher(done(approved("guest recreate notes")));
    assertThat(revert.find()).isTrue();
    done(approved(revert.group(1)));
  }

  @Test
  void aGuestIsNotDestroyedForARecreationIfItsVmidCannotBeUsedAgain() {
    addNotes();
    for (String policy : List.of("unique=1,enforce=1", "lower=200,enforce=1")) {
      option("next-id", policy);
      InProcess.Result result = approved("guest recreate notes --skip-blocked");
      assertThat(vmids()).as("%s", result).contains(150);
      assertThat(result.out() + result.err()).contains("enforce");
    }
    option("next-id", "unique=1");
    done(approved("guest recreate notes"));
  }

  @Test
  void aRemovedGuestComesBackUnderAVmidThatWasNeverUsed() {
    addNotes();
    done(script("guest backup notes --yes"));
    option("next-id", "lower=150,unique=1,enforce=1");
    done(approved("guest remove notes"));
    InProcess.Result refused = script("guest restore 150 --yes");
    assertThat(refused.exit()).isNotEqualTo(ExitCode.DONE);
    assertThat(refused.out() + refused.err()).contains("--as next");
    done(approved("guest restore 150 --as next"));
    assertThat(vmids()).contains(151);
    assertThat(script("next-id").out().strip()).isEqualTo("152");
  }

  @Test
  void aLoginMeetsTheTokenPolicyAndSaysWhenItEnds() {
    option("token-policy", "max-lifetime=8640000,require-privilege-separation=1");
    assertThat(done(script(login() + " --folder proxmox"))).contains("expires on");
    assertThat(tokens()).hasSize(1);
    done(script("plan"));
  }

  @Test
  void aTokenThatProxmoxLetsExpireIsNotKeptQuiet() {
    option("token-policy", "max-lifetime=8640000,default-to-max-lifetime=1");
    assertThat(done(script(login()))).contains("expires on");
    assertThat(tokens()).hasSize(2);
  }

  @Test
  void aNodesNewTokenMeetsThePolicyAndHasItsUsersRoles() throws IOException {
    addAnna("PVEAuditor");
    var part =
        new TokenPart(
            root(),
            "anna@pve",
            "node",
            home.resolve("token"),
            "token",
            SetupRecord.unwritten(),
            true);
    part.make();
    option("token-policy", "require-expiry=1,require-privilege-separation=1");
    assertThat(part.inspect().words()).contains("expires on");
    part.make();
    assertThat(
            root()
                .call(ApiCall.get("/access/permissions").with("userid", "anna@pve!node"))
                .toString())
        .contains("VM.Audit");
  }

  @Test
  void aStorageForOnlyContainersVolumesTakesThemAndIsImported() throws IOException {
    simulation
        .cluster()
        .change(all ->
            all.storages()
                .define("tank", "zfspool", Map.of("pool", "tank", "content", "ct-vol"), 1L << 40));
    done(script(login() + " --folder proxmox"));
    done(script("guest add notes --image debian-13 --storage tank --apply --yes"));
    done(script("import storages"));
    assertThat(manifests()).contains("ct-vol");
  }

  @Test
  void severalSearchDomainsAreImportedAndOnlySentToNodesThatReturnThem() throws IOException {
    simulation
        .cluster()
        .change(
            all -> all.nodes().forEach(node -> node.dns().put("search", "a.example b.example")));
    done(script(login() + " --folder proxmox"));
    done(script("import node-dns"));
    assertThat(manifests()).contains("a.example b.example");
    simulation
        .cluster()
        .change(all ->
            all.nodes()
                .forEach(node -> {
                  node.version("9.2.11");
                  node.dns().put("search", "a.example");
                }));
    InProcess.Result plan = script("apply --revert --dry-run");
    assertThat(plan.out() + plan.err()).contains("9.2.35");
  }

  @Test
  void aRollbackThatStartsAVmIsBlockedWithoutTheRightToStartIt() {
    done(script(login() + " --limited --folder proxmox"));

    root()
        .call(
            ApiCall.post("/nodes/pve-1/qemu/100/snapshot")
                .with("snapname", "warm")
                .with("vmstate", true));
    simulation.cluster().advance(Duration.ofMinutes(10));
    done(approved("guest shutdown 100"));
    String privileges =
        root().call(ApiCall.get("/access/roles/PIVM")).asObject().members().keySet().stream()
            .filter(one -> !one.equals("VM.PowerMgmt"))
            .collect(Collectors.joining(","));
    root().call(ApiCall.put("/access/roles/PIVM").with("privs", privileges));
    InProcess.Result plan = script("rollback 100 --to warm --dry-run");
    assertThat(plan.out() + plan.err()).contains("VM.PowerMgmt");
  }

  private String manifests() throws IOException {
    var all = new StringBuilder();
    try (Stream<Path> files = Files.walk(home.resolve("proxmox"))) {
      for (Path file :
          files
              .filter(one -> one.toString().endsWith(".json") && !one.toString().contains("schema"))
              .toList()) {
        all.append(Files.readString(file));
      }
    }
    return all.toString();
  }
}
