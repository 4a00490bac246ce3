package pivm.engine.rails.consequence;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.boot.BootCheck;
import pivm.engine.model.boot.ResultingGuest;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SnippetTexts;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.Step;
import pivm.proxmox.config.GuestConfig;

/**
 * The problems of a {@link BootCheck} that a plan brings about. They are warnings, because PIVM
 * can't look into a guest. Only keeping an existing VM from booting, taking another guest's
 * address, cutting a running guest off, and a user that can't be created need approval.
 */
public final class BootChanges {
  private static final Consequence.Approval CUT_OFF =
      Consequence.Approval.of("cut {} off the network").about("cut off");

  private static final Consequence.Approval NO_BOOT =
      Consequence.Approval.of("risk that {} no longer boots").about("no boot");

  private final Inventory before;
  private final Inventory after;
  private final DesiredState desired;
  private final BootCheck check;
  private final SortedSet<Integer> changed = new TreeSet<>();
  private final Set<Integer> created = new HashSet<>();

  private final Set<Integer> undone;

  /** The guests whose disks get other contents. */
  private final Set<Integer> replaced = new HashSet<>();

  /**
   * @param undone the guests whose changes the steps take back
   */
  public BootChanges(
      Inventory before,
      Inventory after,
      List<Step> steps,
      DesiredState desired,
      Set<Integer> undone) {
    this.undone = undone;
    this.before = before;
    this.after = after;
    this.desired = desired;
    this.check = new BootCheck(before);
    for (Step step : steps) {
      if (step.onGuest()) {
        changed.add(step.vmid());
      }
      if (step.operation().makesGuest() && !step.restores()) {
        created.add(step.vmid());
      }
      if (step.operation().makesGuest()
          || step.restores()
          || step.operation() instanceof Operation.Rollback) {
        replaced.add(step.vmid());
      }
    }
  }

  public List<Consequence> all() {
    List<Consequence> found = new ArrayList<>();
    for (int vmid : changed) {
      ResultingGuest will = resulting(after.guest(vmid), entries(vmid));
      if (will == null || will.guest().rehearsalCopy()) {
        continue;
      }
      ResultingGuest former = resulting(before.guest(vmid), List.of());
      ResultingGuest was = created.contains(vmid) ? null : former;
      if (was == null || !was.values().equals(will.values())) {
        List<String> problems = check.problems(will);
        List<String> known = was == null || problems.isEmpty() ? List.of() : check.problems(was);
        List<String> breaking =
            former == null || undone.contains(vmid)
                ? List.of()
                : BootCheck.breaking(former, will, !replaced.contains(vmid));
        breaking.forEach(one -> found.add(warning(will, one, NO_BOOT)));
        problems.stream()
            .filter(one -> !known.contains(one) && !breaking.contains(one))
            .forEach(one ->
                found.add(
                    warning(
                        will,
                        one,
                        keepsRunning(was, will) && check.strands(will, one) ? CUT_OFF : null)));
        if (was != null && keepsRunning(was, will)) {
          if (will.hasLostNetworkOf(was)) {
            found.add(warning(will, "it has no network any more", CUT_OFF));
          } else if (will.hasLostGatewayOf(was)) {
            found.add(warning(will, "it loses its default route", CUT_OFF));
          }
        }
      }
      if (was != null) {
        unreached(was, will).forEach(one -> found.add(warning(will, one, null)));
      }
      if (created.contains(vmid)) {
        var approval = Consequence.Approval.of("create {} without a login").about("user");
        BootCheck.impossibleUser(will, origin(vmid))
            .ifPresent(problem -> found.add(warning(will, problem, approval)));
      }
      BootCheck.sharedNetworkFile(will, after)
          .flatMap(file -> sharing(was, will, file))
          .ifPresent(found::add);
    }
    return found;
  }

  /** Returns what stays as it is in a guest, although its setting changes. */
  private static List<String> unreached(ResultingGuest was, ResultingGuest will) {
    GuestConfig config = GuestConfig.of(was.guest().type(), was.values());
    return Stream.concat(was.values().keySet().stream(), will.values().keySet().stream())
        .flatMap(key ->
            Stream.ofNullable(
                EffectTable.row(config, key, was.values().get(key), will.values().get(key))))
        .filter(EffectTable.Row::lasts)
        .map(EffectTable.Row::why)
        .distinct()
        .toList();
  }

  private static boolean keepsRunning(@Nullable ResultingGuest was, ResultingGuest will) {
    return was != null && was.guest().running() && will.guest().running();
  }

  private Optional<Consequence> sharing(
      @Nullable ResultingGuest was, ResultingGuest will, BootCheck.SharedNetworkFile file) {
    var earlier = was == null ? null : BootCheck.sharedNetworkFile(was, before).orElse(null);
    String address = file.address();
    boolean bothRan =
        was != null && earlier != null && was.guest().running() && earlier.other().running();
    if (address != null && will.guest().running() && file.other().running() && !bothRan) {
      return Optional.of(
          warning(
              will,
              file.problem(),
              Consequence.Approval.of(
                      "let {} share the IP address " + address + " with " + file.other().subject())
                  .about("address", address, file.other().vmid())));
    }
    return earlier == null ? Optional.of(warning(will, file.problem(), null)) : Optional.empty();
  }

  private static Consequence warning(
      ResultingGuest about, String problem, Consequence.@Nullable Approval approval) {
    return new Consequence(
        about.guest().asSubject(),
        Consequence.Topic.BOOT,
        Consequence.Direction.WORSE,
        problem,
        0,
        approval,
        null);
  }

  /** Returns the origin of a guest, or of the declared template that it is cloned from. */
  private Origin origin(int vmid) {
    DesiredGuest entry = desired.guest(vmid);
    DesiredGuest source =
        entry != null && entry.origin() instanceof Origin.Clone clone
            ? desired.guest(clone.source())
            : null;
    if (source != null && source.power() == DesiredGuest.Power.TEMPLATE) {
      return source.origin();
    }
    return entry == null ? new Origin.Existing() : entry.origin();
  }

  private List<DesiredGuest> entries(int vmid) {
    List<DesiredGuest> entries = new ArrayList<>();
    DesiredGuest entry = desired.guest(vmid);
    while (entry != null && created.contains(entry.vmid()) && !entries.contains(entry)) {
      entries.add(entry);
      entry = entry.origin() instanceof Origin.Clone clone ? desired.guest(clone.source()) : null;
    }
    return entries;
  }

  private @Nullable ResultingGuest resulting(
      @Nullable ObservedGuest guest, List<DesiredGuest> entries) {
    GuestConfig config = guest == null ? null : guest.config();
    if (guest == null || config == null) {
      return null;
    }
    DesiredGuest entry = desired.guest(guest.vmid());
    return new ResultingGuest(
        guest,
        config.nextValues(),
        entries,
        entry == null ? SnippetTexts.NONE : entry.files().texts());
  }
}
