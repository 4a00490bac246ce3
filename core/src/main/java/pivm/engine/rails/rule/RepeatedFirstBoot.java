package pivm.engine.rails.rule;

import java.util.List;
import java.util.Map;
import pivm.engine.model.boot.CloudInitInstance;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Finds the steps that give an existing VM another {@link CloudInitInstance}. */
final class RepeatedFirstBoot {
  private RepeatedFirstBoot() {}

  static List<DestructiveAction> actions(Step step, ProjectedCluster before) {
    if (step.operation() instanceof NetworkOperation.Write write && write.isOfDns()) {
      return ofNode(write.node(), before);
    }
    if (!(step.operation() instanceof Operation.Configure change)
        || change.type() != GuestType.QEMU) {
      return List.of();
    }
    ObservedGuest guest = before.inventory().guest(step.vmid());
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null
        || config == null
        || guest.template()
        || before.request().background().unbooted().contains(step.vmid())
        || before.plan().makesGuest(step.vmid())) {
      return List.of();
    }
    if (!CloudInitInstance.isChangedBy(change, config)) {
      return List.of();
    }
    Map<String, String> to = CloudInitInstance.inputsAfter(change, config);
    return List.of(
        new DestructiveAction(
            DestructiveAction.Kind.FIRST_BOOT,
            "repeat the first boot ("
                + CloudInitInstance.HOW
                + (!to.containsKey(FileRole.META.shown()) ? "" : ", unless its instance-id stays")
                + ")"));
  }

  /** The plan's review has read the VMs' configurations; the check before the step hasn't. */
  private static List<DestructiveAction> ofNode(String node, ProjectedCluster before) {
    List<String> fields =
        before.plan().changes().stream()
            .filter(change -> node.equals(change.node()))
            .flatMap(change -> change.fields().stream())
            .map(FieldChange::path)
            .toList();
    List<String> vms =
        CloudInitInstance.vmsOn(node, before.inventory()).stream()
            .filter(vm ->
                vm.config() != null
                    && CloudInitInstance.followsNode(
                        vm.config(), fields.contains("dns.servers"), fields.contains("dns.search")))
            .map(ObservedGuest::subject)
            .toList();
    return vms.isEmpty()
        ? List.of()
        : List.of(
            new DestructiveAction(
                    DestructiveAction.Kind.FIRST_BOOT,
                    "repeat the first boot of %s (%s) by changing the"
                        .formatted(SpelledNumbers.list(vms), CloudInitInstance.HOW))
                .about(vms.toArray()));
  }
}
