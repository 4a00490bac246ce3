package pivm.engine.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.NodeInterfaces;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/**
 * Finds guests by name, tag, pool, node or network, and reads only the data that the search terms
 * require.
 */
public record GuestFinder(Proxmox proxmox, Observer observer) {
  private static final int SHOWN = 5;

  /**
   * The result of a search.
   *
   * @param nodes interfaces of nodes with a requested address: {@code pve-1 vmbr0 10.0.0.11}
   * @param unread notes about guests that could not be checked and might match too
   */
  public record Result(List<ObservedGuest> guests, List<String> nodes, List<UnreadPart> unread) {}

  /**
   * Returns the guests that match all search terms.
   *
   * @param words each a {@link NetworkQuery}, a {@link GuestSelector}, or a part of a name or tag
   * @param configs true to read the configurations even if the words don't need them
   */
  public Result find(Inventory listed, List<String> words, boolean configs) {
    List<NetworkQuery> queries =
        words.stream().map(NetworkQuery::of).filter(Objects::nonNull).toList();
    boolean reads = configs || !queries.isEmpty();
    Inventory seen = reads ? observer.withAddresses(listed) : listed;
    List<ObservedGuest> named =
        seen.guests().values().stream()
            .filter(guest ->
                words.stream().allMatch(word -> NetworkQuery.of(word) != null || fits(word, guest)))
            .toList();
    List<UnreadPart> unread = new ArrayList<>();
    if (reads) {
      unread(named, guest -> guest.config() == null, "their configuration can't be read", unread);
    }
    List<Subnet> networks = new ArrayList<>();
    for (NetworkQuery query : queries) {
      if (query instanceof NetworkQuery.Addresses(Subnet network)) {
        networks.add(network);
      }
    }
    SortedMap<Integer, List<String>> reported =
        new AddressReader(proxmox).read(networks.isEmpty() ? List.of() : named);
    if (!networks.isEmpty()) {
      unread(
          named,
          guest ->
              guest.running()
                  && guest.config() != null
                  && !reported.containsKey(guest.vmid())
                  && !isStatic(guest),
          "they are running, but report no address",
          unread);
    }
    List<ObservedGuest> found =
        named.stream()
            .filter(guest ->
                queries.stream()
                    .allMatch(query ->
                        query.selects(
                            NetworkCard.of(guest.config()),
                            reported.getOrDefault(guest.vmid(), List.of()))))
            .toList();
    List<String> nodes =
        networks.size() == 1 && words.size() == 1
            ? nodes(seen, networks.getFirst(), unread)
            : List.of();
    return new Result(found, nodes, unread);
  }

  private static boolean isStatic(ObservedGuest guest) {
    return NetworkCard.of(guest.config()).stream().noneMatch(card -> card.networks().isEmpty());
  }

  private static boolean fits(String word, ObservedGuest guest) {
    GuestSelector selector = GuestSelector.of(word);
    if (selector.selects(guest.vmid(), guest.name(), guest.tags(), guest.pool(), guest.node())) {
      return true;
    }
    String part = word.toLowerCase(Locale.ROOT);
    return word.equalsIgnoreCase(guest.pool())
        || Stream.concat(Stream.of(guest.name()), guest.tags().stream())
            .anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(part));
  }

  private static void unread(
      List<ObservedGuest> guests,
      Predicate<ObservedGuest> which,
      String reason,
      List<UnreadPart> unread) {
    List<String> ids =
        guests.stream().filter(which).map(one -> String.valueOf(one.vmid())).toList();
    if (!ids.isEmpty()) {
      unread.add(new UnreadPart("guests " + SpelledNumbers.first(SHOWN, ids), reason));
    }
  }

  private List<String> nodes(Inventory seen, Subnet network, List<UnreadPart> unread) {
    List<String> found = new ArrayList<>();
    for (Node node : seen.nodes().values()) {
      String subject = "addresses of " + node.name();
      if (!node.online()) {
        unread.add(new UnreadPart(subject, "it is offline"));
        continue;
      }
      List<Json.Obj> cards =
          ClusterAnswers.tolerate(
              proxmox, InterfaceEntry.call(node.name()), subject, unread, Json::objects);
      for (NodeInterfaces.Own own :
          new NodeInterfaces(cards == null ? List.of() : cards).addresses()) {
        if (network.holds(own.address().address())) {
          found.add(node.name() + " " + own.name() + " " + own.address().address());
        }
      }
    }
    return found;
  }

  /**
   * Replaces a {@link NetworkQuery} with the VMIDs of the guests that it matches.
   *
   * @throws PivmException if it matches no guest
   */
  public Stream<String> resolved(String word, Consumer<String> warnings) {

    Result result = find(observer.outline(), List.of(word), false);
    result
        .unread()
        .forEach(part ->
            warnings.accept(
                "warning: incomplete search for "
                    + word
                    + ": "
                    + part.subject()
                    + ", "
                    + part.reason()));
    if (result.guests().isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          "There is no guest " + word + ". Nothing was changed.",
          "To list all guests: pivm guest list --show network");
    }
    return result.guests().stream().map(guest -> String.valueOf(guest.vmid()));
  }
}
