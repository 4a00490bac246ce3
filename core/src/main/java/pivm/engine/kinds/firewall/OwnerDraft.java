package pivm.engine.kinds.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallConfig.Entry;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ComparedObject;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ManualChanges;
import pivm.engine.model.plan.ObjectValues;
import pivm.engine.model.plan.Sides;

/** The firewall that one owner is to get, while it is worked out. */
final class OwnerDraft {
  final FirewallScope owner;
  final Subject subject;

  /** What the owner has, or will have once the plan has created it. */
  final FirewallConfig before;

  final boolean fresh;
  final List<FieldChange> undeclared = new ArrayList<>();
  final List<FieldChange> kept = new ArrayList<>();
  final List<String> overwritten = new ArrayList<>();
  final Set<String> notes = new LinkedHashSet<>();
  final Set<String> obstacles = new LinkedHashSet<>();

  /** The guests whose entries in maintained sets change. */
  final Set<Integer> followed = new TreeSet<>();

  /** The declared parts, if the guest will bring along a firewall that can't be read beforehand. */
  final Set<String> only = new TreeSet<>();

  /** The text of its file, if a change drops some of the lines. */
  @Nullable String handWritten;

  FirewallConfig after;
  ComparedObject compared = ComparedObject.NONE;

  OwnerDraft(FirewallScope owner, Subject subject, FirewallConfig before, boolean fresh) {
    this.owner = owner;
    this.subject = subject;
    this.before = before;
    this.fresh = fresh;
    after = before;
  }

  boolean changes() {
    return fresh || !FirewallParts.differing(before, after).isEmpty();
  }

  /**
   * Takes over the requested parts.
   *
   * @param keeper has the owner's maintained sets
   * @return the sets that those parts name
   */
  List<MaintainedSet> declare(
      DeclaredFirewall declared, FieldSelection requested, FirewallConfig keeper, Sides sides) {
    FirewallConfig wanted =
        new SameSpelling(before, owner.level(), declared.lenient())
            .of(MaintainedSet.stored(declared.config(), owner));
    Set<String> parts = new HashSet<>();
    for (String part : declared.parts()) {
      if (requested.has(DeclaredFirewall.path(part))) {
        parts.add(part);
      } else if (differs(wanted, part)) {
        kept.add(ManualChanges.kept(DeclaredFirewall.path(part), "(edited)", "otherwise"));
      }
    }
    if (!requested.isAll()) {
      Map<String, String> actual =
          DeclaredFirewall.of(
                  new SameSpelling(declared.config(), owner.level(), false)
                      .of(MaintainedSet.written(before, owner, keeper)),
                  parts)
              .values();
      requested.manual(declared.values(), actual).stream()
          .filter(path ->
              parts.contains(FirewallParts.name(path))
                  && !path.contains(FirewallParts.OPTIONS)
                  && differs(wanted, FirewallParts.name(path)))
          .forEach(overwritten::add);
    }
    Set<String> removed = others(declared, requested);
    parts.addAll(removed);
    compared = sides.compare(() -> values(declared, wanted, removed, keeper), requested);
    parts.removeIf(part -> compared.keeps(DeclaredFirewall.path(part)));
    FirewallConfig taken = FirewallParts.taking(after, wanted, parts);
    // Keeping the same object spares later comparisons.
    after = taken.equals(after) ? after : taken;
    return MaintainedSet.namedIn(
        FirewallParts.taking(FirewallConfig.EMPTY, declared.config(), parts));
  }

  private ObjectValues values(
      DeclaredFirewall declared,
      FirewallConfig wanted,
      Set<String> removed,
      FirewallConfig keeper) {
    String key =
        owner.vmid() == 0
            ? Base.key(FirewallOperation.KIND.word(), owner.word())
            : Base.key(owner.vmid()) + "/" + DeclaredFirewall.FIELD;
    if (fresh) {
      // It counts as a new entry once its owner exists.
      return new ObjectValues(key, subject, null, null);
    }
    Set<String> present = FirewallParts.of(before);
    MaintainedSet.in(before).forEach(set -> present.remove(set.part()));
    var actual = new HashMap<String, String>();
    present.forEach(part ->
        actual.put(DeclaredFirewall.path(part), FirewallParts.lines(before, part).toString()));
    var values = new ObjectValues(key, subject, declared.values(), actual);
    Stream.concat(declared.parts().stream().filter(part -> differs(wanted, part)), removed.stream())
        .forEach(part ->
            values.differs(
                new FieldChange(
                    DeclaredFirewall.path(part),
                    text(MaintainedSet.written(before, owner, keeper), part),
                    text(declared.config(), part))));
    undeclared.forEach(values::differs);
    return values;
  }

  private static @Nullable String text(FirewallConfig config, String part) {
    List<String> lines = FirewallParts.lines(config, part);
    return lines.isEmpty() ? null : String.join("\n", lines).strip();
  }

  private boolean differs(FirewallConfig other, String part) {
    return !FirewallParts.lines(before, part).equals(FirewallParts.lines(other, part));
  }

  /** Returns the undeclared objects to remove. */
  private Set<String> others(DeclaredFirewall declared, FieldSelection requested) {
    Set<String> others = FirewallParts.of(before);
    others.removeIf(part ->
        !FirewallParts.isNamed(part)
            || declared.parts().contains(part)
            || !(requested.has(DeclaredFirewall.path(part))
                || requested.has(DeclaredFirewall.path("others"))));
    MaintainedSet.in(before).forEach(set -> others.remove(set.part()));
    if (declared.others() == DesiredGuest.Others.REPORT) {
      others.forEach(part ->
          undeclared.add(
              new FieldChange(
                  DeclaredFirewall.path(part),
                  "exists",
                  null,
                  ChangeEffect.REPORTED,
                  "not declared")));
    }
    return declared.others() == DesiredGuest.Others.REMOVE ? others : Set.of();
  }

  /** Replaces those entries of a set whose members, by VMID, are due. */
  void fill(MaintainedSet set, SetMembers members, IntPredicate due) {
    FirewallConfig.IpSet stored = before.ipsets().get(set.name());
    if (stored != null && MaintainedSet.in(before, set.name()) == null) {
      obstacles.add(
          set.word()
              + " needs the IP set "
              + set.name()
              + ", but one without PIVM's comment has that name; rename it in Proxmox, or give it the comment '"
              + set.with(List.of()).comment()
              + "'");
      return;
    }
    List<Entry> old = stored == null ? List.of() : stored.entries();
    Set<Entry> current = new LinkedHashSet<>(members.entries(set, old));
    Set<String> addresses = current.stream().map(Entry::cidr).collect(Collectors.toSet());
    Set<String> present = old.stream().map(Entry::cidr).collect(Collectors.toSet());
    var entries = new TreeMap<String, Entry>();
    // An address that two members share stays, under the name of the one that still has it.
    current.stream()
        .filter(one -> due.test(SetMembers.vmid(one)) || present.contains(one.cidr()))
        .forEach(one -> entries.putIfAbsent(one.cidr(), one));
    old.stream()
        .filter(one -> !due.test(SetMembers.vmid(one)) || current.contains(one))
        .forEach(one -> entries.put(one.cidr(), one));
    Stream.concat(
            old.stream().filter(one -> !addresses.contains(one.cidr())),
            entries.values().stream().filter(one -> !present.contains(one.cidr())))
        .forEach(one -> followed.add(SetMembers.vmid(one)));
    var sets = new HashMap<>(after.ipsets());
    sets.put(
        set.name(),
        new SameSpelling(before, owner.level(), false)
            .set(set.name(), set.with(List.copyOf(entries.values()))));
    after = after.withIpsets(sets);
  }

  void remove(String part) {
    after = FirewallParts.taking(after, FirewallConfig.EMPTY, Set.of(part));
  }
}
