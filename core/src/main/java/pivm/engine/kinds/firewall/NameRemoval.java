package pivm.engine.kinds.firewall;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.reach.ConnectionWords;

/**
 * Keeps aliases, IP sets and groups while any line uses them. Proxmox would remove them, and then
 * skip the rules, even a DROP.
 */
record NameRemoval(Map<FirewallScope, OwnerDraft> drafts, FirewallState state, Inventory then) {

  /** True if one of the cluster's objects may go, so that all firewalls have to be read. */
  static boolean mayConcernOthers(OwnerDraft cluster, Collection<OwnerDraft> drafts) {
    Set<String> used =
        drafts.stream()
            .filter(one -> one.owner.vmid() == 0)
            .flatMap(one -> NameUse.in(one.owner, one.after).stream())
            .map(NameUse::named)
            .collect(Collectors.toSet());
    return !removed(cluster).isEmpty()
        || MaintainedSet.in(cluster.after).stream().anyMatch(set -> !used.contains(set.part()));
  }

  static Set<String> removed(OwnerDraft draft) {
    Set<String> parts = FirewallParts.of(draft.before);
    parts.removeAll(FirewallParts.of(draft.after));
    parts.removeIf(part -> !FirewallParts.isNamed(part));
    return parts;
  }

  void dropUnusedSets(Set<FirewallScope> keepers) {
    for (OwnerDraft draft : drafts.values()) {
      List<MaintainedSet> sets = MaintainedSet.in(draft.before);
      if (keepers.contains(draft.owner) && !sets.isEmpty() && unread(draft).isEmpty()) {
        Set<String> used = users(draft).keySet();
        sets.stream()
            .map(MaintainedSet::part)
            .filter(part -> !used.contains(part))
            .forEach(draft::remove);
      }
    }
  }

  /** The cluster comes last, because an owner that is blocked keeps its old rules. */
  void blockUsed() {
    drafts.values().stream()
        .sorted(Comparator.comparing(one -> one.owner.equals(FirewallScope.CLUSTER)))
        .filter(one -> one.obstacles.isEmpty() && !removed(one).isEmpty())
        .forEach(this::blockUsed);
  }

  private void blockUsed(OwnerDraft draft) {
    Map<String, Set<String>> users = users(draft);
    Set<String> unread = unread(draft);
    for (String part : removed(draft)) {
      String start = "the " + FirewallParts.words(part) + " can't be removed ";
      if (users.containsKey(part)) {
        draft.obstacles.add(
            start
                + "while it is used by "
                + ConnectionWords.some(users.get(part))
                + "; remove those lines too, or keep it");
      } else if (!unread.isEmpty()) {
        draft.obstacles.add(
            start
                + "until PIVM can read the rules of "
                + ConnectionWords.some(unread)
                + ", which may use it");
      }
    }
  }

  private Set<String> unread(OwnerDraft keeper) {
    var owners = new TreeSet<String>();
    if (keeper.owner.vmid() == 0) {
      Stream.concat(state.unread().keySet().stream(), state.partial().stream())
          .filter(owner -> stays(owner) && !drafts.containsKey(owner))
          .forEach(owner -> owners.add(owner.toString()));
      if (!then.rights().seesAllGuests()) {
        owners.add("all guests (VM.Audit on /vms)");
      }
      if (state.sdn().sets() == null
          && then.nodes().keySet().stream().anyMatch(state::usesNftables)) {
        owners.add("all vnets (SDN.Audit on /sdn)");
      }
    }
    return owners;
  }

  private boolean stays(FirewallScope owner) {
    return owner.vmid() == 0 || then.guest(owner.vmid()) != null;
  }

  /** Returns the lines that would still use each of a keeper's present objects. */
  private Map<String, Set<String>> users(OwnerDraft keeper) {
    Stream<FirewallScope> owners =
        keeper.owner.vmid() != 0
            ? Stream.of(keeper.owner)
            : Stream.concat(state.configs().keySet().stream(), drafts.keySet().stream())
                .distinct()
                .filter(this::stays);
    return owners
        .flatMap(owner -> NameUse.in(owner, after(owner)).stream())
        .filter(use ->
            use.keeper(this::after) != null
                ? keeper.owner.equals(use.keeper(this::after))
                : use.keeper(one -> one.equals(keeper.owner) ? keeper.before : after(one)) != null)
        .collect(
            Collectors.groupingBy(
                NameUse::named,
                Collectors.mapping(
                    use -> use.owner() + " (" + FirewallParts.place(use.list(), use.index()) + ")",
                    Collectors.toCollection(TreeSet::new))));
  }

  private FirewallConfig after(FirewallScope owner) {
    return DraftReview.after(owner, drafts, state);
  }
}
