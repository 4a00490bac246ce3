package pivm.e2e;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Step;
import pivm.engine.plan.result.PlanningResult;
import pivm.proxmox.ApiCall;

/** Creates guests on a cluster and removes them after the test. */
abstract class OnACluster {
  private final List<Integer> made = new ArrayList<>();
  Operator operator;

  abstract Site site();

  @BeforeEach
  void begin(@TempDir Path state) {
    operator = new Operator(site(), state);
  }

  @AfterEach
  void leaveNothingBehind() {
    made.reversed().forEach(vmid -> site().clear(vmid));
  }

  Place place() {
    return site().place();
  }

  int newId() {
    int vmid = site().freeId();
    made.add(vmid);
    return vmid;
  }

  String container(int vmid, String fields) {
    return """
    [{"type": "lxc", "vmid": %d, "hostname": "pivm-e2e-%d", "template": "%s", "node": "%s",
      "net0": "name=eth0,bridge=vmbr0,ip=dhcp" %s}]
    """
        .formatted(vmid, vmid, place().ctTemplate(), site().node(), more(fields));
  }

  String vm(int vmid, String fields) {
    return """
    [{"type": "vm", "vmid": %d, "hostname": "pivm-e2e-%d", "template": "%s:iso/EXISTING",
      "node": "%s" %s}]
    """
        .formatted(vmid, vmid, place().vmStorage(), site().node(), more(fields));
  }

  static String more(String fields) {
    return fields.isBlank() ? "" : ", " + fields.strip();
  }

  /** Creates a VM with an empty disk of 1 GiB directly in Proxmox, like another user would. */
  int blankVm() {
    int vmid = newId();
    site()
        .directly(
            ApiCall.post("/nodes/" + site().node() + "/qemu")
                .with("vmid", vmid)
                .with("name", "pivm-e2e-" + vmid)
                .with("memory", 128)
                .with("scsihw", "virtio-scsi-single")
                .with("scsi0", place().vmStorage() + ":1,format=qcow2")
                .with("net0", "virtio,bridge=vmbr0"));
    return vmid;
  }

  static FieldChange field(PlanningResult planned, String path) {
    return planned.plan().changes().stream()
        .map(Change::fields)
        .flatMap(List::stream)
        .filter(field -> field.path().equals(path))
        .findFirst()
        .orElseThrow(() -> new AssertionError(path + " is not in " + planned.plan().changes()));
  }

  static List<String> operations(PlanningResult planned) {
    return planned.plan().steps().stream()
        .map(Step::id)
        .map(id -> id.substring(id.indexOf('/') + 1))
        .toList();
  }

  String storage(int gib) {
    return "\"storage\": \"" + place().ctStorage() + ":" + gib + "\"";
  }
}
