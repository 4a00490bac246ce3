package pivm.engine.kinds.datacenter.mapping;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;

/** Finds the VMs and steps that use an object, by a test of their configuration. */
record VmUsage(Predicate<GuestConfig> test) {

  private boolean uses(@Nullable GuestConfig config) {
    return config != null && test.test(config);
  }

  /** True if a step needs the object as it is declared. */
  boolean needs(Operation step, Inventory inventory) {
    return switch (step) {
      case Operation.Create create ->
          uses(GuestConfig.of(create.type(), Setting.values(create.parameters())));
      case Operation.Configure configure ->
          uses(GuestConfig.of(configure.type(), Setting.values(configure.set())));
      case Operation.Call call when call instanceof Operation.Migrate || call.power().boots() -> {
        ObservedGuest guest = inventory.guest(step.vmid());
        yield guest != null && uses(guest.config());
      }
      default -> false;
    };
  }

  /** False only if all VMs can be read, and none of them uses the object or is going to. */
  boolean mayExist(ObjectFacts facts) {
    List<ObservedGuest> vms = vms(facts);
    if (!facts.inventory().rights().seesAllGuests()
        || !vms.stream().allMatch(vm -> facts.inventory().online(vm.node()))
        || !facts.steps(step -> step.makesGuest() || needs(step, facts.inventory())).isEmpty()) {
      return true;
    }
    try {
      return facts.reader().each(vms, vm -> uses(facts.reader().config(vm))).contains(true);
    } catch (ProxmoxException unread) {
      return true;
    }
  }

  /** Lets a removal wait for the VMs that give the object up, and blocks it if any keeps it. */
  void reviewRemoval(ObjectFacts facts, ObjectReview review) {
    if (!facts.inventory().rights().seesAllGuests()) {
      review.unread("the guests that may use it", "that requires VM.Audit on /vms");
    }
    List<ObservedGuest> vms = vms(facts);
    var users =
        new TreeSet<>(
            facts
                .reader()
                .each(vms, guest -> uses(facts.reader().config(guest)) ? guest.vmid() : 0));
    users.forEach(vmid ->
        review.waitFor(
            facts.steps(vmid, one -> one instanceof Operation.Configure || one.destroysGuest())));
    facts.steps().forEach(step -> users.add(step.vmid()));
    for (int vmid : users) {
      ObservedGuest guest = facts.guest(vmid);
      if (guest != null && uses(facts.config(vmid))) {
        review.block(guest.subject() + " uses it");
      }
    }
  }

  private static List<ObservedGuest> vms(ObjectFacts facts) {
    return facts.inventory().guests().values().stream()
        .filter(guest -> guest.type() == GuestType.QEMU)
        .toList();
  }
}
