package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.Work;
import pivm.engine.model.operation.WorkDescription;
import pivm.engine.model.plan.Advice;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.FormerGuestRecord;
import pivm.engine.rails.ProjectedCluster;
import pivm.engine.rails.ProjectedGuest;
import pivm.engine.rails.Rail;
import pivm.engine.rails.RailRule;
import pivm.engine.rails.Verdict;
import pivm.engine.rails.VerdictDetail;
import pivm.engine.rails.backup.BackupName;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;

/**
 * Rail 1: a step can't create a guest that already exists, or change a guest that doesn't exist.
 */
public final class ExistenceRail implements RailRule {

  /**
   * Finds the VMID in the name of a guest's volume, even if the name is prefixed with a base image
   * and a folder.
   */
  private static final Pattern OWNER =
      Pattern.compile("(?:^|[:/])(?:vm|subvol|base|basevol)-(\\d+)-[^/]*$");

  @Override
  public List<Verdict> check(Step step, ProjectedCluster before) {
    return switch (step.operation()) {
      case Operation.Create create when create.overwrites() -> present(step, before);
      case Operation.Create create ->
          List.of(
              free(
                  step,
                  step.node(),
                  ProjectedCluster.name(create.type(), create.parameters(), ""),
                  before));
      case Operation.Clone clone -> List.of(clone(step, clone, before));
      case Work work when work.has(WorkDescription.Trait.WITHOUT_GUEST) -> List.of();
      default -> present(step, before);
    };
  }

  private static Verdict clone(Step step, Operation.Clone clone, ProjectedCluster before) {
    ProjectedGuest source = before.guest(clone.source());
    if (source == null) {
      return blocked(step, "the clone's source, guest " + clone.source() + ", does not exist");
    }
    if (source.type() != clone.type()) {
      return blocked(
              step, source.subject() + " can't be cloned as a " + clone.type().manifestName())
          .advising("use a guest of the same type");
    }
    return free(
        step, clone.target() == null ? source.node() : clone.target(), clone.name(), before);
  }

  /** Returns the guest type that a step expects. */
  static GuestType type(Operation operation) {
    return switch (operation) {
      case Operation.Call call -> call.type();
      case Work work -> work.type();
    };
  }

  private static List<Verdict> present(Step step, ProjectedCluster before) {
    ProjectedGuest guest = before.guest(step.vmid());
    if (guest == null) {
      return List.of(
          before.blocked(Rail.EXISTENCE, step, "no longer exists").advising("plan again"));
    }
    return guest.type() == type(step.operation())
        ? List.of()
        : List.of(
            Rail.EXISTENCE.blocks(
                step,
                guest.subject(),
                "is not the type of guest that the plan expects, so it is left unchanged"));
  }

  private static Verdict free(Step step, String node, String name, ProjectedCluster before) {
    ProjectedGuest taken = before.guest(step.vmid());
    if (taken != null) {
      String adopt = "pivm import " + step.vmid();
      return blocked(
              step,
              step.vmid()
                  + " already exists: "
                  + taken.subject()
                  + " on "
                  + taken.node()
                  + (taken.template() ? ", a template" : ""))
          .advising(Advice.inline(". Use another VMID, or " + adopt, adopt));
    }
    String allowed = before.inventory().hosting().refusedVmids().get(step.vmid());
    if (allowed != null) {
      boolean restores = step.operation() instanceof Operation.Create create && create.restores();
      return blocked(
              step, "Proxmox won't create " + step.vmid() + ": the datacenter's next-id " + allowed)
          .advising(
              (restores
                      ? "restore it as a new guest with --as next"
                      : "make a new guest with a VMID from pivm next-id")
                  + ", or turn off enforce in that option");
    }
    String claim = before.inventory().cluster().claims().get(step.vmid());
    if (claim != null && !returnsToItsJobs(step, before)) {
      return blocked(step, step.vmid() + " is not free: " + claim + " refers to it")
          .advising("remove that reference or choose another id");
    }
    for (ProjectedGuest other : before.guests()) {
      if (!name.isEmpty()
          && other.name().equalsIgnoreCase(name)
          && !mayShareName(step, node, other, before)) {
        return blocked(
                step,
                "the name "
                    + name.toLowerCase(Locale.ROOT)
                    + " is in use by "
                    + other.subject()
                    + " on "
                    + other.node())
            .advising("choose another name for " + step.vmid());
      }
    }
    return storages(step, node, before);
  }

  private static boolean mayShareName(
      Step step, String node, ProjectedGuest other, ProjectedCluster before) {
    DesiredGuest entry = before.request().entry(step.vmid());
    DesiredGuest others = before.request().entry(other.vmid());
    boolean template =
        other.template() || (others != null && others.power() == DesiredGuest.Power.TEMPLATE);
    return entry != null && entry.mayShareName(node, template, other.node());
  }

  /**
   * A guest that is restored from its own backup, or that takes the place of one that PIVM
   * destroyed for it, is still the same guest, so jobs and HA may refer to its VMID.
   */
  private static boolean returnsToItsJobs(Step step, ProjectedCluster before) {
    int vmid = step.vmid();
    FormerGuestRecord former =
        before.request().background().former().getOrDefault(vmid, FormerGuestRecord.UNKNOWN);
    return (former.destroyed() != null && before.request().named().contains(vmid))
        || before.plan().destroysGuest(vmid)
        || (step.operation() instanceof Operation.Create create
            && create.restores()
            && Objects.equals(BackupName.owner(create.backup()), vmid));
  }

  private static Verdict storages(Step step, String node, ProjectedCluster before) {
    int checked = 0;
    List<String> unchecked = new ArrayList<>();
    for (Storage storage : before.inventory().storages().values()) {
      if (!storage.onNode(node) || !storage.holdsGuests()) {
        continue;
      }
      SortedMap<String, Storage.Volume> volumes = volumes(storage, node);
      if (volumes == null || !before.inventory().rights().reachesDisks(storage.id(), step.vmid())) {
        unchecked.add(storage.id());
      } else {
        checked++;
      }
      String left = volumes == null ? null : leftOver(volumes, step.vmid());
      if (left != null && !before.wasDestroyed(step.vmid())) {
        String recreate = "pivm guest recreate " + step.vmid();
        String remove = "pivm guest remove " + step.vmid();
        String message = "not free: " + left + " is left over on " + storage.id();
        return before.request().named().contains(step.vmid())
            ? allowed(step, message + "; the volume stays there and isn't used", false)
            : Rail.DECISION
                .blocks(step, step.vmid() + " is " + message)
                .advising(
                    Advice.of(
                        "inspect it, then remove it (pvesm free "
                            + left
                            + "), create the guest and keep the volume ("
                            + recreate
                            + "), or remove the guest from the manifest ("
                            + remove
                            + ")",
                        recreate,
                        remove));
      }
    }
    return allowed(
        step,
        "free on "
            + CountedNouns.of(before.inventory().nodes().size(), "node")
            + " and "
            + CountedNouns.of(checked, "storage")
            + (unchecked.isEmpty() ? "" : "; not checked on " + SpelledNumbers.list(unchecked)),
        unchecked.isEmpty());
  }

  private static Verdict allowed(Step step, String state, boolean unused) {
    return Rail.EXISTENCE
        .allows(step, step.vmid() + " is " + state)
        .with(new VerdictDetail.NewVmid(state, unused));
  }

  private static @Nullable SortedMap<String, Storage.Volume> volumes(Storage storage, String node) {
    SortedMap<String, Storage.Volume> own = storage.volumes().get(node);
    return own == null && storage.shared() && !storage.volumes().isEmpty()
        ? storage.volumes().values().iterator().next()
        : own;
  }

  private static @Nullable String leftOver(SortedMap<String, Storage.Volume> volumes, int vmid) {
    for (String id : volumes.keySet()) {
      Matcher owner = OWNER.matcher(id);
      if (owner.find() && owner.group(1).equals(Integer.toString(vmid))) {
        return id;
      }
    }
    return null;
  }

  private static Verdict blocked(Step step, String message) {
    return Rail.EXISTENCE.blocks(step, message);
  }
}
