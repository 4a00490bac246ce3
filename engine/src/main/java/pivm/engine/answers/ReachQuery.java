package pivm.engine.answers;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.reach.ClusterNetwork;
import pivm.engine.model.reach.Host;
import pivm.engine.model.reach.NamedParties;
import pivm.engine.model.reach.Party;
import pivm.engine.model.reach.ReachAnswer;
import pivm.engine.model.reach.ReachFinder;
import pivm.engine.model.reach.ReachQuestion;
import pivm.engine.observe.AddressReader;
import pivm.engine.observe.FirewallReader;
import pivm.engine.observe.Observer;
import pivm.engine.observe.ParallelReads;
import pivm.engine.plan.ClusterSession;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;

/**
 * Reads what a question about connections needs, and answers it from the part that the reader may
 * see.
 */
public record ReachQuery(Inventory listed, ReachQuestion question) implements Query<ReachAnswer> {
  /**
   * @throws PivmException if the question names something unknown or ambiguous
   */
  @Override
  public ReachAnswer answer(ClusterSession cluster, Visibility viewer) {
    return new Steps(cluster.connection(), this, viewer).answer();
  }

  /** All rules and addresses, from which {@link VisibleNetwork} answers each viewer. */
  public record Everything(Inventory seen) implements Query<Inventory> {
    @Override
    public Inventory answer(ClusterSession cluster, Visibility viewer) {
      viewer.requireEverything();
      return FirewallReader.everything(
          cluster.connection().proxmox(), cluster.connection().observer(), seen);
    }
  }

  private static final class Steps {
    /**
     * Up to this many guests, even rules that are switched off are read, in order to mention them.
     */
    private static final int FEW = 16;

    private final Proxmox proxmox;
    private final Observer observer;
    private final Visibility reader;
    private final ReachQuestion question;
    private Inventory seen;

    Steps(ClusterConnection connection, ReachQuery query, Visibility reader) {
      this.proxmox = connection.proxmox();
      this.observer = connection.observer();
      this.reader = reader;
      this.question = query.question;
      seen = InventoryQuery.seenBy(query.listed, reader);
    }

    ReachAnswer answer() {
      seen = FirewallReader.whole(proxmox, observer, seen, List.of(FirewallScope.CLUSTER));
      ClusterNetwork listed = network();
      if (question.ends().stream()
          .anyMatch(word -> !word.contains("+") && Party.of(word, listed).isEmpty())) {
        // Until its node reports, a guest is listed under the name that its VMID had before.
        seen = FirewallReader.withAddresses(proxmox, observer, seen, _ -> true);
      }
      readAddresses();
      ClusterNetwork network = network();
      List<Subject> ends = hosts(question.ends(), network);
      if (ends.size() <= FEW) {
        seen =
            FirewallReader.whole(
                proxmox,
                observer,
                seen,
                ends.stream()
                    .map(one ->
                        one.address().isGuest()
                            ? FirewallScope.guest(one.address().vmid())
                            : FirewallScope.node(one.name()))
                    .toList());
      }
      Set<Subject> named = Set.copyOf(ends);
      FirewallState state = state();
      seen =
          FirewallReader.completed(
              proxmox,
              observer,
              seen,
              guest ->
                  question.to() == null
                      || named.contains(guest.asSubject())
                      || (named.contains(Subject.node(guest.node()))
                          && state.usesNftables(guest.node())));
      seen = FirewallReader.withBridgePorts(proxmox, observer, seen);
      ReachAnswer answer = ReachFinder.answer(question, network());
      if (!answer.hasUnknown()
          || question.to() == null
          || network.hosts().stream()
              .filter(host -> named.contains(host.subject()))
              .flatMap(host -> host.endpoints().stream())
              .allMatch(one -> one.address() != null)) {
        return answer;
      }
      // The addresses in the rules may turn out to be those of other guests.
      seen = FirewallReader.withAddresses(proxmox, observer, seen, _ -> true);
      return ReachFinder.answer(question, network());
    }

    /** Only the guests' configurations tell whom an address belongs to. */
    private void readAddresses() {
      ClusterNetwork listed = network();
      boolean all =
          question.to() == null
              || question.ends().stream()
                  .anyMatch(word -> {
                    Party party = Party.of(word, listed);
                    return word.contains("+")
                        || (!party.isInternet() && !party.outside().isEmpty());
                  });
      Set<Subject> named =
          Set.copyOf(
              hosts(
                  Stream.concat(
                          question.ends().stream(),
                          question.addresses().stream().map(NamedParties::guestOf))
                      .toList(),
                  listed));
      Predicate<ObservedGuest> wanted = guest -> all || named.contains(guest.asSubject());
      seen = FirewallReader.withAddresses(proxmox, observer, seen, wanted);
      if (question.askGuests()) {
        var reported = new HashMap<String, List<Subnet>>();
        ParallelReads.map(
                seen.guests().values().stream()
                    .filter(wanted)
                    .filter(guest ->
                        guest.running()
                            && NetworkCard.of(guest.config()).stream()
                                .anyMatch(card -> !card.automatic().isEmpty()))
                    .toList(),
                new AddressReader(proxmox)::byCard)
            .forEach(reported::putAll);
        seen = seen.withFirewall(state().withLeases(reported));
      }
      if (!question.addresses().isEmpty()) {
        seen = seen.withFirewall(state().withLeases(NamedParties.addresses(question, network())));
      }
    }

    private static List<Subject> hosts(List<String> words, ClusterNetwork network) {
      return words.stream()
          .flatMap(word -> Party.of(word, network).hosts().stream())
          .map(Host::subject)
          .toList();
    }

    private FirewallState state() {
      return Objects.requireNonNull(seen.firewall());
    }

    private ClusterNetwork network() {
      return VisibleNetwork.of(seen, reader);
    }
  }
}
