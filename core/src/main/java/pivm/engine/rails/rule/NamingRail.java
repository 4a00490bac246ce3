package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Actor;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.WordList;

/**
 * Rail 5: guests created by AI assistants have a name and a tag that identify them. Human users can
 * give their guests any name.
 */
public final class NamingRail implements RailRule {

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    if (!(before.request().actor() instanceof Actor.Assistant)) {
      return List.of();
    }
    return switch (step.operation()) {
      // A guest that is restored from its own backup keeps its name.
      case Operation.Create create
          when create.restores()
              && ProjectedCluster.name(create.type(), create.parameters(), "").isEmpty() ->
          List.of();
      case Operation.Create create ->
          checkNewGuest(
              step,
              ProjectedCluster.name(create.type(), create.parameters(), ""),
              create.parameters().containsKey("tags")
                  ? tags(create.parameters().get("tags"))
                  : laterTags(step, before),
              before);
      case Operation.Clone clone ->
          checkNewGuest(step, clone.name(), laterTags(step, before), before);
      case Operation.Configure configure -> changed(step, configure, before);
      default -> List.of();
    };
  }

  private static List<Verdict> checkNewGuest(
      Step step, String name, SortedSet<String> tags, ProjectedCluster before) {
    List<Verdict> verdicts = new ArrayList<>();
    if (!AutoName.isRight(name, step.vmid())) {
      verdicts.add(wrongName(step, name));
    } else if (before.inventory().cluster().forbiddenTags()) {
      verdicts.add(
          blocked(
                  step,
                  name
                      + " must have the tag "
                      + AutoName.TAG
                      + ", which the datacenter's user-tag-access setting forbids")
              .advising("allow the tag in that setting"));
    } else if (!tags.contains(AutoName.TAG)) {
      verdicts.add(
          blocked(step, name + " must have the tag " + AutoName.TAG)
              .advising("add it to the entry's tags"));
    } else {
      verdicts.add(
          Rail.NAMING.allows(step, name + " is named and tagged as created by an assistant"));
    }
    return verdicts;
  }

  private static List<Verdict> changed(
      Step step, Operation.Configure configure, ProjectedCluster before) {
    if (!isAuto(step.vmid(), before)) {
      return List.of();
    }
    List<Verdict> verdicts = new ArrayList<>();
    String key = configure.type() == GuestType.QEMU ? "name" : "hostname";
    if (configure.set().get(key) instanceof Setting.Value(String name)
        && !AutoName.isRight(name, step.vmid())) {
      verdicts.add(wrongName(step, name));
    }
    boolean untags =
        configure.delete().contains("tags")
            || (configure.set().containsKey("tags")
                && !tags(configure.set().get("tags")).contains(AutoName.TAG));
    if (untags) {
      verdicts.add(
          before
              .blocked(Rail.NAMING, step, "must keep the tag " + AutoName.TAG)
              .advising("don't remove it"));
    }
    return List.copyOf(verdicts);
  }

  /** True if an assistant created the guest, in this run or earlier. */
  private static boolean isAuto(int vmid, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(vmid);
    ObservedGuest observed = before.inventory().guest(vmid);
    return (guest != null && guest.ours())
        || (observed != null && observed.tags().contains(AutoName.TAG));
  }

  private static Verdict wrongName(Step step, String name) {
    return blocked(
            step,
            "guests created by assistants are named auto-[service]-[vmid]: '"
                + name
                + "' must be "
                + AutoName.closest(name, step.vmid()))
        .advising(AutoName.byPerson(step.vmid()));
  }

  /** Returns the tags that later steps of the plan give to a new guest. */
  private static SortedSet<String> laterTags(Step step, ProjectedCluster before) {
    SortedSet<String> tags = new TreeSet<>();
    for (Step later : before.plan().steps()) {
      if (later.vmid() == step.vmid()
          && later.operation() instanceof Operation.Configure configure
          && configure.set().containsKey("tags")) {
        tags = tags(configure.set().get("tags"));
      }
    }
    return tags;
  }

  private static SortedSet<String> tags(@Nullable Setting setting) {
    return setting instanceof Setting.Value(String text) ? WordList.tags(text) : new TreeSet<>();
  }

  private static Verdict blocked(Step step, String message) {
    return Rail.NAMING.blocks(step, message);
  }
}
