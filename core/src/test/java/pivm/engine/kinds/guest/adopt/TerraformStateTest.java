package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.proxmox.GuestType;

/** Finds guests in a Terraform state by provider and type, in every supported format. */
class TerraformStateTest {
  private static final String STATE =
      """
      {"version": 4, "resources": [
        {"mode": "managed", "type": "proxmox_virtual_environment_container", "name": "web",
         "module": "module.site", "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [
           {"index_key": 0, "attributes": {"id": "210", "initialization": [{"hostname": "web-0"}]}},
           {"index_key": "b", "attributes": {"id": "211"}},
           {"deposed": "ab12", "attributes": {"id": "212"}}]},
        {"mode": "managed", "type": "proxmox_vm_qemu", "name": "db",
         "provider": "provider[\\"registry.opentofu.org/Telmate/proxmox\\"]",
         "instances": [{"attributes": {"id": "pve-01/qemu/310", "name": "db"}}]},
        {"mode": "managed", "type": "proxmox_virtual_environment_pool", "name": "p",
         "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [{"attributes": {"id": "p"}}]},
        {"mode": "data", "type": "proxmox_virtual_environment_vm", "name": "seen",
         "provider": "provider[\\"registry.terraform.io/bpg/proxmox\\"]",
         "instances": [{"attributes": {"id": "400"}}]},
        {"mode": "managed", "type": "aws_instance", "name": "other",
         "provider": "provider[\\"registry.terraform.io/hashicorp/aws\\"]",
         "instances": [{"attributes": {"id": "500"}}]}]}
      """;

  @Test
  void aStateFileHasEachInstanceWithItsAddress() {
    TerraformState state = TerraformState.read(STATE);
    assertThat(state.guests())
        .containsExactly(
            new TerraformState.Resource(
                "module.site.proxmox_virtual_environment_container.web[0]",
                210,
                GuestType.LXC,
                "web-0"),
            new TerraformState.Resource(
                "module.site.proxmox_virtual_environment_container.web[\"b\"]",
                211,
                GuestType.LXC,
                ""),
            new TerraformState.Resource("proxmox_vm_qemu.db", 310, GuestType.QEMU, "db"));
    assertThat(state.others())
        .isEqualTo(
            Map.of(
                "proxmox_virtual_environment_pool", 1, "proxmox_virtual_environment_container", 1));
    assertThat(state.program()).isEqualTo("tofu");
  }

  @Test
  void whatShowTellsIsReadWithItsModules() {
    String shown =
        """
        {"format_version": "1.0", "values": {"root_module": {"child_modules": [{"resources": [
          {"address": "module.a.proxmox_lxc.x", "mode": "managed", "type": "proxmox_lxc",
           "provider_name": "registry.terraform.io/telmate/proxmox",
           "values": {"id": "pve/lxc/120", "hostname": "x"}}]}]}}}
        """;
    var expected = new TerraformState.Resource("module.a.proxmox_lxc.x", 120, GuestType.LXC, "x");
    assertThat(TerraformState.read(shown).guests()).containsExactly(expected);
    assertThat(
            TerraformState.read("{\"format_version\": \"1.0\", \"prior_state\": " + shown + "}")
                .guests())
        .containsExactly(expected);
    assertThat(TerraformState.read(shown).program()).isEqualTo("terraform");
  }

  @Test
  void whatIsNoStateIsRefusedWithoutShowingIt() {
    assertThatThrownBy(() -> TerraformState.read("secret")).hasMessage("it is not JSON");
    assertThatThrownBy(() -> TerraformState.read("{\"version\": 3, \"resources\": []}"))
        .hasMessage("it is not a Terraform state of version 4");
  }

  @Test
  void anotherGuestUnderTheSameVmidIsNotTaken() {
    var inventory = PlanningWorld.standard().stoppedContainer(210, "hostname: web-0").inventory();
    var state = TerraformState.read(STATE).guests();
    assertThat(state.getFirst().mismatch(inventory.guest(210))).isNull();
    assertThat(state.get(1).mismatch(inventory.guest(210))).isNull();
    assertThat(state.get(2).mismatch(inventory.guest(210)))
        .isEqualTo("the state has vm 310 db, but the cluster has lxc 210 web-0");
    assertThat(state.get(1).mismatch(inventory.guest(211)))
        .isEqualTo("guest 211 doesn't exist, or PIVM can't see it");
  }
}
