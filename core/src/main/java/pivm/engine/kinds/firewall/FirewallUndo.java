package pivm.engine.kinds.firewall;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.UndoRemainder;
import pivm.engine.rails.prediction.PredictedState;

/**
 * Reverts the parts of firewalls that a run has changed. Maintained sets aren't reverted, but
 * follow their members.
 */
public final class FirewallUndo {
  private final Map<FirewallScope, FirewallConfig> before = new LinkedHashMap<>();
  private final Map<FirewallScope, FirewallConfig> after = new HashMap<>();

  /** True for a change in Proxmox. Only its own parts are known, and entries may not have them. */
  private final boolean manual;

  /** True if an interrupted run may have left a mixture. */
  private final boolean mayBeHalfDone;

  /**
   * @param edits one for each owner whose manifest has to be reverted too
   */
  public record Result(
      FirewallRequest request,
      List<UndoRemainder> remains,
      List<ManifestChange.SetFirewalls> edits) {}

  /**
   * Variant for a change in Proxmox.
   *
   * @param begun true if an attempt to undo it hasn't finished
   */
  public FirewallUndo(FirewallScope owner, FirewallConfig old, FirewallConfig made, boolean begun) {
    manual = true;
    mayBeHalfDone = begun;
    before.put(owner, old);
    after.put(owner, made);
  }

  public FirewallUndo(List<FirewallOperation> done) {
    manual = false;
    mayBeHalfDone = true;
    for (FirewallOperation one : done) {
      before.computeIfAbsent(one.scope(), _ -> one.before());
      after.put(one.scope(), one.after());
    }
  }

  public boolean isEmpty() {
    return before.isEmpty();
  }

  /** Returns the owners whose configurations have to be read. */
  public List<FirewallScope> owners() {
    return Stream.concat(Stream.of(FirewallScope.CLUSTER), before.keySet().stream()).toList();
  }

  /**
   * @param rest the undo of everything else
   */
  public Result plan(DesiredFirewall manifests, Inventory inventory, Plan rest) {
    FirewallState state = Objects.requireNonNull(inventory.firewall());
    Inventory then = PredictedState.after(inventory, rest.steps(), Instant.EPOCH);
    var declared = new LinkedHashMap<>(manifests.owners());
    var compared = new LinkedHashMap<FirewallScope, FieldSelection>();
    List<UndoRemainder> remains = new ArrayList<>();
    List<ManifestChange.SetFirewalls> edits = new ArrayList<>();
    before.forEach((owner, old) -> {
      Set<String> parts = parts(owner, old, state, remains);
      FirewallConfig written = written(owner, old, parts, state);
      if (parts.isEmpty()) {
        return;
      }
      declared.put(owner, DeclaredFirewall.of(written, parts));
      compared.put(owner, FieldSelection.ALL);
      DeclaredFirewall entry = manifests.of(owner);
      parts.removeIf(part ->
          !entry.parts().contains(part)
              && !(FirewallParts.isNamed(part) && entry.others() == DesiredGuest.Others.REMOVE));
      if (manual) {
        FirewallConfig made = written(owner, after.getOrDefault(owner, old), parts, state);
        FirewallConfig known =
            new SameSpelling(made, owner.level(), entry.lenient()).of(entry.config());
        parts.removeIf(
            part -> !FirewallParts.lines(known, part).equals(FirewallParts.lines(made, part)));
      }
      List<String> fields =
          new FirewallImport(
                  owner, written, entry, FirewallImport.isFiltered(then.guest(owner.vmid())))
              .fields(parts, _ -> {});
      if (!fields.isEmpty() && !(manual && parts.isEmpty()) && !state.unread().containsKey(owner)) {
        edits.add(new ManifestChange.SetFirewalls(Map.of(owner, fields)));
      }
    });
    return new Result(
        new FirewallRequest(new DesiredFirewall(declared), compared, members()), remains, edits);
  }

  private FirewallConfig written(
      FirewallScope owner, FirewallConfig config, Set<String> parts, FirewallState state) {
    FirewallScope keeper = MaintainedSet.keeper(owner);
    return manual
        ? MaintainedSet.written(
            FirewallParts.taking(state.config(owner), config, parts), owner, state.config(keeper))
        : MaintainedSet.written(config, owner, before.getOrDefault(keeper, state.config(keeper)));
  }

  /** Returns the guests that the run has added to maintained sets, or taken out. */
  private Set<Integer> members() {
    return before.keySet().stream()
        .flatMap(owner ->
            FirewallDiff.between(
                before.getOrDefault(owner, FirewallConfig.EMPTY),
                after.getOrDefault(owner, FirewallConfig.EMPTY),
                ChangeEffect.NONE)
                .stream())
        .flatMap(field -> Stream.of(field.from(), field.to()))
        .map(line -> SetMembers.vmid(FirewallConfig.Entry.parse(String.valueOf(line))))
        .filter(vmid -> vmid != 0)
        .collect(Collectors.toSet());
  }

  private Set<String> parts(
      FirewallScope owner, FirewallConfig old, FirewallState state, List<UndoRemainder> remains) {
    FirewallConfig made = after.getOrDefault(owner, old);
    Set<String> parts = FirewallParts.differing(old, made);
    Stream.of(old, made)
        .flatMap(one -> MaintainedSet.in(one).stream())
        .forEach(set -> parts.remove(set.part()));
    for (String part : List.copyOf(parts)) {
      if (!state.unread().containsKey(owner)
          && hasChangedAgain(
              lines(state.config(owner), part), lines(old, part), lines(made, part))) {
        parts.remove(part);
        remains.add(
            new UndoRemainder(
                FirewallOperation.subject(owner).text(),
                "its " + FirewallParts.words(part) + " changed again since",
                "undo the later change first, or edit the manifest"));
      }
    }
    return parts;
  }

  private boolean hasChangedAgain(Set<String> now, Set<String> old, Set<String> made) {
    return !(mayBeHalfDone ? isBetween(now, old, made) : now.equals(made) || now.equals(old))
        || isReordered(now, old, made);
  }

  /** An interrupted run leaves a mixture of old and new lines, some of them disabled. */
  private static boolean isBetween(Set<String> now, Set<String> old, Set<String> made) {
    return now.stream()
            .allMatch(line ->
                old.contains(line)
                    || made.contains(line)
                    || made.contains(line.replaceFirst("^\\|", "")))
        && old.stream().filter(made::contains).allMatch(now::contains);
  }

  private static Set<String> lines(FirewallConfig config, String part) {
    return new LinkedHashSet<>(FirewallParts.lines(config, part));
  }

  /** Only a run that moves rules and hasn't finished leaves a third order. */
  private static boolean isReordered(Set<String> now, Set<String> old, Set<String> made) {
    return !sameOrder(now, made)
        && !(now.equals(old) && sameOrder(now, old))
        && (now.equals(made) || sameOrder(old, made));
  }

  private static boolean sameOrder(Set<String> one, Set<String> other) {
    return one.stream()
        .filter(other::contains)
        .toList()
        .equals(other.stream().filter(one::contains).toList());
  }
}
