package pivm.contract;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import pivm.proxmox.ApiCall;

class CallCheckTest {
  @Test
  void aLegalCallHasNoProblems() {
    ApiCall create =
        ApiCall.post("/nodes/pve-01/lxc")
            .with("vmid", 210)
            .with("ostemplate", "local:vztmpl/debian.tar.zst")
            .with("net0", "name=eth0,bridge=vmbr0")
            .with("unprivileged", true);
    assertThat(CallCheck.problems(create)).isEmpty();
    assertThat(CallCheck.problems(ApiCall.get("/nodes/pve-01/qemu/100/pending"))).isEmpty();
    assertThat(
            CallCheck.problems(
                ApiCall.delete("/nodes/pve-01/storage/local/content/local:iso/a.iso")))
        .isEmpty();
  }

  @Test
  void anIllegalCallIsToldInSentences() {
    assertThat(CallCheck.problems(ApiCall.get("/nosuch")))
        .containsExactly("there is no GET /nosuch");
    assertThat(
            CallCheck.problems(
                ApiCall.put("/nodes/pve-01/qemu/100/config")
                    .with("onboot", "yes")
                    .with("nosuch", "1")
                    .with("force", "1")))
        .containsExactlyInAnyOrder(
            "onboot: expected 0 or 1, got 'yes'",
            "nosuch: is not a parameter of PUT /nodes/{node}/qemu/{vmid}/config",
            "force: needs delete as well");
    assertThat(CallCheck.problems(ApiCall.post("/nodes/pve-01/qemu/100/clone").with("newid", 7)))
        .containsExactly("newid: 7 is less than the minimum 100");
    assertThat(CallCheck.problems(ApiCall.post("/nodes/pve-01/qemu/100/clone")))
        .containsExactly("newid: is required");
  }
}
