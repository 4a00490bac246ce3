package pivm.server.manager;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.firewall.FirewallFacts;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.server.service.ActionForm.Choice;
import pivm.server.service.FirewallView;

/** The firewall's rules that a user may see, and what a new one can name. */
record VisibleRules(Inventory read, AccessRights rights) {
  static boolean mayChange(AccessRights rights, FirewallScope owner) {
    return sees(rights, owner)
        && rights.has(path(owner), owner.vmid() == 0 ? "Sys.Modify" : "VM.Config.Network");
  }

  private static boolean sees(AccessRights rights, FirewallScope owner) {
    return owner.level() != FirewallScope.Level.VNET
        && new Visibility(rights).lacksFor(owner) == null;
  }

  private static String path(FirewallScope owner) {
    return owner.equals(FirewallScope.CLUSTER)
        ? "/"
        : (owner.vmid() == 0 ? "/nodes/" : "/vms/") + owner.id();
  }

  private FirewallState state() {
    return Objects.requireNonNull(read.firewall());
  }

  private Stream<FirewallScope> owners() {
    return Stream.concat(
            FirewallFacts.sharedOwners(read).stream(),
            read.guests().keySet().stream().map(FirewallScope::guest))
        .filter(owner -> sees(rights, owner));
  }

  private Choice choice(FirewallScope owner) {
    ObservedGuest guest = read.guest(owner.vmid());
    return guest != null
        ? new Choice(owner.id(), guest.vmid() + " " + guest.name())
        : new Choice(
            owner.word(), owner.equals(FirewallScope.CLUSTER) ? "all nodes" : "node " + owner.id());
  }

  boolean mayAdd() {
    return owners().anyMatch(owner -> mayChange(rights, owner));
  }

  /** Leaves out the nodes and guests that have no rules, unless a guest's firewall is on. */
  List<FirewallView.Rules> rules() {
    List<FirewallView.Rules> lists = new ArrayList<>();
    for (FirewallScope owner :
        owners().filter(one -> !state().unread().containsKey(one)).toList()) {
      FirewallConfig config = FirewallImport.of(owner, read, DeclaredFirewall.NONE).config();
      boolean on = config.isOn("enable", owner.level() == FirewallScope.Level.NODE);
      boolean cluster = owner.equals(FirewallScope.CLUSTER);
      if (cluster || !config.rules().isEmpty() || (on && owner.vmid() != 0)) {
        lists.add(
            new FirewallView.Rules(
                choice(owner).value(),
                cluster ? "The cluster and all nodes" : choice(owner).text(),
                on,
                FirewallParts.lines(config, FirewallParts.RULES),
                mayChange(rights, owner)));
      }
    }
    return lists;
  }

  FirewallView.RuleChoices choices() {
    List<Choice> senders = new ArrayList<>();
    if (sees(rights, FirewallScope.CLUSTER)) {
      state().nodes().values().stream()
          .flatMap(node -> node.interfaces().stream())
          .map(one -> one.address().network().toString())
          .distinct()
          .sorted()
          .forEach(network -> senders.add(new Choice(network, "local network " + network)));
      state()
          .cluster()
          .aliases()
          .values()
          .forEach(alias ->
              senders.add(new Choice("dc/" + alias.name(), alias.name() + ", " + alias.cidr())));
      state().cluster().ipsets().keySet().stream()
          .filter(set -> !set.startsWith("pivm_"))
          .forEach(set -> senders.add(new Choice("+dc/" + set, "IP set " + set)));
    }
    if (new Visibility(rights).seesAllGuests()) {
      read.guests().values().stream()
          .filter(one -> !one.template() && !one.name().isEmpty())
          .forEach(one -> senders.add(new Choice("@" + one.name(), "guest " + one.name())));
      read.guests().values().stream()
          .flatMap(one -> one.tags().stream())
          .distinct()
          .sorted()
          .forEach(tag -> senders.add(new Choice("@tag:" + tag, "guests with the tag " + tag)));
    }
    return new FirewallView.RuleChoices(
        senders,
        owners().filter(owner -> mayChange(rights, owner)).map(this::choice).toList(),
        rules().stream()
            .filter(one -> one.owner().equals(choice(FirewallScope.CLUSTER).value()) && !one.on())
            .findFirst()
            .orElse(null));
  }
}
