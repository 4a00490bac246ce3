package pivm.engine.model.reach;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.proxmox.config.Subnet;

/** Looks up the names in a question, and explains what is wrong with them. */
public final class NamedParties {
  private NamedParties() {}

  /**
   * @throws PivmException if the word names nothing, or is the name of several hosts
   */
  static Party find(String word, ClusterNetwork network) {
    Party party = Party.of(word, network);
    if (party.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          whyEmpty(party.word(), network),
          "Name a guest, tag:NAME, pool:NAME, a node, an address or network, an alias, a +set, or internet.");
    }
    List<String> namesakes =
        party.hosts().stream()
            .map(Host::subject)
            .filter(one -> one.name().equalsIgnoreCase(party.word()))
            .map(Subject::text)
            .toList();
    if (namesakes.size() > 1) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          word
              + " is the name of "
              + String.join(" and ", namesakes)
              + ". Use a VMID or an address.");
    }
    return party;
  }

  private static String whyEmpty(String word, ClusterNetwork network) {
    var names = new TreeSet<>(List.of(Party.INTERNET, "nodes", "guests"));
    for (ObservedGuest guest : network.inventory().guests().values()) {
      if (word.equalsIgnoreCase(guest.name()) || word.equals(Integer.toString(guest.vmid()))) {
        return guest.subject()
            + " is "
            + (guest.template() ? "a template" : "a rehearsal's copy")
            + ", and has no connections.";
      }
      names.add(guest.name());
      guest.tags().forEach(tag -> names.add("tag:" + tag));
    }
    names.addAll(network.inventory().nodes().keySet());
    names.addAll(network.state().cluster().aliases().keySet());
    network.state().cluster().ipsets().keySet().forEach(set -> names.add("+" + set));
    if (names.contains(word.replace("dc/", "")) && word.startsWith("+")) {
      return "The IP set " + word + " is empty.";
    }
    String hint =
        word.matches("\\d{1,5}")
            ? "; a port comes after both ends."
            : NearestName.hint(word, names);
    return (seesAll(network) ? "Nothing" : "Nothing that you may see")
        + " matches "
        + word
        + (hint.isEmpty() ? "." : hint);
  }

  static boolean seesAll(ClusterNetwork network) {
    return network.inventory().rights().seesAllGuests();
  }

  /**
   * Returns the addresses that a question gives to cards, by MAC address.
   *
   * @throws PivmException unless each fits exactly one card without a static address
   */
  public static Map<String, List<Subnet>> addresses(
      ReachQuestion question, ClusterNetwork network) {
    var byMac = new HashMap<String, List<Subnet>>();
    for (String given : question.addresses()) {
      String text = given.substring(given.indexOf('=') + 1).strip();
      Subnet address =
          Subnet.parse(text.contains("/") ? text : text + (text.contains(":") ? "/128" : "/32"));
      if (address == null || !given.contains("=")) {
        throw new PivmException(
            ExitCode.WRONG_USAGE,
            "'" + given + "' isn't a guest with its address, such as web-1=10.0.0.5.");
      }
      byMac
          .computeIfAbsent(
              Objects.toString(card(given, address, network).mac()), _ -> new ArrayList<>())
          .add(address);
    }
    return byMac;
  }

  /** Returns the guest in {@code GUEST:CARD=ADDRESS}. */
  public static String guestOf(String given) {
    return given.replaceFirst("(:net\\d+)?=.*", "").strip();
  }

  private static NetworkCard card(String given, Subnet address, ClusterNetwork network) {
    String guest = guestOf(given);
    List<NetworkCard> cards =
        find(guest, network).hosts().stream()
            .flatMap(host -> host.endpoints().stream())
            .flatMap(one -> Stream.ofNullable(one.settings()))
            .distinct()
            .filter(card ->
                card.automatic().contains(address.isV6() ? "ip6" : "ip")
                    && (!given.contains(":net") || given.contains(":" + card.key() + "=")))
            .toList();
    if (cards.size() != 1) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          given
              + (cards.isEmpty()
                  ? " fits no connected card without a static address."
                  : " fits several cards. Name one guest and its card: GUEST:"
                      + cards.getFirst().key()
                      + "="
                      + address.address()));
    }
    return cards.getFirst();
  }
}
