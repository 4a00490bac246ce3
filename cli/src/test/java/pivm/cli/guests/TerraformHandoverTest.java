package pivm.cli.guests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.simulator.Simulation;

/** {@code pivm import --terraform}. */
class TerraformHandoverTest {

  /** The format of bpg/proxmox 0.9x and Telmate/proxmox 3, without irrelevant attributes. */
  private static final String STATE =
      """
      {"version": 4, "terraform_version": "1.14.0", "serial": 7, "lineage": "a", "outputs": {},
       "resources": [
        {"mode": "data", "type": "proxmox_virtual_environment_vm", "name": "seen",
         "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [{"attributes": {"id": "105", "vm_id": 105}}]},
        {"mode": "managed", "type": "proxmox_virtual_environment_container", "name": "web",
         "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [
          {"index_key": 0, "schema_version": 0, "attributes": {"id": "100", "vm_id": 100,
           "node_name": "pve-1", "initialization": [
            {"hostname": "ct100", "user_account": [{"password": "hunter2"}]}]}},
          {"index_key": 1, "schema_version": 0, "attributes": {"id": "102", "vm_id": 102,
           "node_name": "pve-3", "initialization": [{"hostname": "other"}]}}]},
        {"module": "module.db[\\"a\\"]", "mode": "managed",
         "type": "proxmox_virtual_environment_vm", "name": "db",
         "provider": "module.db.provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [{"attributes": {"id": "101", "vm_id": 101, "name": "vm101"}}]},
        {"mode": "managed", "type": "proxmox_vm_qemu", "name": "old",
         "provider": "provider[\\"registry.terraform.io/telmate/proxmox\\"]",
         "instances": [{"attributes": {"id": "pve-1/qemu/103", "name": "vm103"}}]},
        {"mode": "managed", "type": "proxmox_virtual_environment_file", "name": "snippet",
         "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [{"attributes": {"id": "local:snippets/a.yaml"}}]}]}
      """;

  @TempDir Path folder;
  private Simulation simulation;

  @BeforeEach
  void start() throws IOException {
    simulation = Simulation.start(Simulation.Options.standard().withSpeed(100));
  }

  @AfterEach
  void end() {
    simulation.close();
  }

  private InProcess.Result run(String... words) {
    return InProcess.in(folder)
        .with(
            InProcess.over(
                simulation,
                "PIVM_SETUP_STATE_DIR",
                folder.resolve("state").toString(),
                "PIVM_ACTOR",
                "human"))
        .run(words);
  }

  private InProcess.Result handOver(String state) throws IOException {
    Files.writeString(folder.resolve("terraform.tfstate"), state);
    return run("import", "--terraform", "terraform.tfstate");
  }

  @Test
  void guestsOfAStateAreDeclaredAsTheyAreAndTerraformIsToForgetThem() throws IOException {
    run("import", "103");
    run("guest", "set", "103", "memory=1024");

    InProcess.Result taken = handOver(STATE);

    assertThat(taken.exit()).as(taken.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(taken.out().lines().filter(line -> line.startsWith("terraform")))
        .containsExactly(
            "terraform state rm 'proxmox_virtual_environment_container.web[0]'",
            "terraform state rm 'module.db[\"a\"].proxmox_virtual_environment_vm.db'",
            "terraform state rm proxmox_vm_qemu.old");
    assertThat(taken.err())
        .contains("web[1]: the state has lxc 102 other, but the cluster has lxc 102 ct102")
        .contains("no differences", "Still managed by Terraform: proxmox_virtual_environment_file")
        .doesNotContain("hunter2");
    InProcess.Result plan = run("plan", "--detailed-exitcode");
    assertThat(plan.exit()).as(plan.toString()).isEqualTo(ExitCode.DONE);
    assertThat(run("plan").out()).contains("All 3 managed guests are in sync");
  }

  /** The state above in the format of {@code terraform show -json}. */
  private static final String SHOWN =
      """
      {"format_version": "1.0", "terraform_version": "1.14.0", "values": {"root_module": {
        "resources": [
         {"address": "proxmox_virtual_environment_container.web[0]", "mode": "managed",
          "type": "proxmox_virtual_environment_container", "name": "web", "index": 0,
          "provider_name": "registry.terraform.io/bpg/proxmox", "schema_version": 0,
          "values": {"id": "100", "vm_id": 100, "initialization": [{"hostname": "ct100"}]}},
         {"address": "proxmox_lxc.old", "mode": "managed", "type": "proxmox_lxc", "name": "old",
          "provider_name": "registry.terraform.io/telmate/proxmox",
          "values": {"id": "pve-3/lxc/102", "hostname": "ct102"}},
         {"address": "proxmox_lxc.old", "mode": "managed", "type": "proxmox_lxc", "name": "old",
          "provider_name": "registry.terraform.io/telmate/proxmox", "deposed_key": "ab12",
          "values": {"id": "pve-3/lxc/104", "hostname": "ct104"}}],
        "child_modules": [{"address": "module.db[\\"a\\"]", "child_modules": [
         {"address": "module.db[\\"a\\"].module.vm", "resources": [
          {"address": "module.db[\\"a\\"].module.vm.proxmox_virtual_environment_vm.db[\\"x\\"]",
           "mode": "managed", "type": "proxmox_virtual_environment_vm", "name": "db",
           "index": "x", "provider_name": "registry.terraform.io/bpg/proxmox",
           "values": {"id": "101", "name": "vm101"}}]}]}]}}}
      """;

  @ParameterizedTest
  @ValueSource(strings = {"%s", "{\"format_version\": \"1.2\", \"prior_state\": %s}"})
  void whatShowTellsIsTakenToo(String frame) throws IOException {
    InProcess.Result taken = handOver(frame.formatted(SHOWN));
    assertThat(taken.exit()).as(taken.toString()).isEqualTo(ExitCode.DONE);
    assertThat(taken.out().lines().filter(line -> line.startsWith("terraform")))
        .containsExactly(
            "terraform state rm 'proxmox_virtual_environment_container.web[0]'",
            "terraform state rm proxmox_lxc.old",
            "terraform state rm"
                + " 'module.db[\"a\"].module.vm.proxmox_virtual_environment_vm.db[\"x\"]'");
  }

  @Test
  void aProgramGetsOneObject() throws IOException {
    run("import", "103");
    Files.writeString(folder.resolve("terraform.tfstate"), STATE);
    InProcess.Result taken = run("import", "--terraform", "terraform.tfstate", "--json");
    assertThat(taken.exit()).as(taken.toString()).isEqualTo(ExitCode.PARTLY_DONE);
    Json.Obj report = JsonText.read(taken.out()).asObject();
    assertThat(JsonText.write(report.get("imported"))).isEqualTo("[100,101]");
    assertThat(report.get("updated").objects())
        .singleElement()
        .satisfies(one -> assertThat(one.integer("vmid")).isEqualTo(103));
    Json.Obj terraform = report.get("terraform").asObject();
    assertThat(terraform.get("forget").objects())
        .extracting(one -> one.integer("vmid"), one -> one.text("command"))
        .contains(tuple(103L, "terraform state rm proxmox_vm_qemu.old"))
        .hasSize(3);
    assertThat(terraform.get("left").objects())
        .singleElement()
        .satisfies(one -> assertThat(one.text("address")).endsWith("web[1]"));
    assertThat(terraform.get("differs").elements()).isEmpty();
    assertThat(terraform.get("others").asObject().integer("proxmox_virtual_environment_file"))
        .isEqualTo(1);
  }

  @Test
  void theStateOfAnotherClusterTakesNothing() throws IOException {
    InProcess.Result other = handOver(STATE.replaceAll("(ct|vm)(\\d{3})\"", "elsewhere$2\""));
    assertThat(other.exit()).as(other.toString()).isEqualTo(ExitCode.FAILED);
    assertThat(other.err()).contains("None of the guests in the state file are on this cluster");
    assertThat(folder.resolve("compute")).doesNotExist();
  }

  @Test
  void whatIsNoStateIsNotShown() throws IOException {
    for (String text :
        new String[] {"{\"password\": hunter2", "[\"hunter2\"]", "{\"version\": 3}"}) {
      InProcess.Result refused = handOver(text);
      assertThat(refused.exit()).isEqualTo(ExitCode.FAILED);
      assertThat(refused.err())
          .contains("terraform.tfstate can't be used")
          .doesNotContain("hunter2", "> terraform.tfstate");
    }
  }
}
