package pivm.engine.model.reference;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.Place;

/**
 * One object's use of another's name.
 *
 * @param place where a user finds it: a file with its line, or an undeclared object
 */
public record Reference(Address from, String place, Link link, String name) {
  /** Returns what an entry names. */
  public static Stream<Reference> in(
      Address from, Place place, List<Link> links, Map<String, String> values) {
    return in(from, place.file() + ":" + place.line(), links, values);
  }

  /** Variant for any other place. */
  public static Stream<Reference> in(
      Address from, String place, List<Link> links, Map<String, String> values) {
    return links.stream()
        .flatMap(link ->
            link.names().in(from.id(), values).stream()
                .map(name -> new Reference(from, place, link, name)));
  }

  /**
   * Returns what the words of a rule, a promise or a setting name: {@code @web-1}, {@code
   * pool:shop}. A tag or a pattern names no object.
   */
  public static Stream<Reference> selecting(
      Address from, String place, String field, Stream<String> words) {
    return words
        .flatMap(word ->
            switch (GuestSelector.of(word.replaceFirst("^@", ""))) {
              case GuestSelector.Vmid(int vmid) -> Stream.of(Address.guest(vmid));
              case GuestSelector.Name(String name) -> Stream.of(Address.of(Address.GUESTS, name));
              case GuestSelector.Pool(String pool) -> Stream.of(Address.of("pools", pool));
              case GuestSelector.Node(String node) -> Stream.of(Address.of(Address.NODES, node));
              case GuestSelector.Range _, GuestSelector.Tag _ -> Stream.<Address>empty();
            })
        .map(to -> new Reference(from, place, Link.loose(to.kind(), field), to.id()));
  }

  /** The named object. Only guests' names are compared in any letter case. */
  public Address to() {
    return Address.of(
        link.kind(), link.kind().equals(Address.GUESTS) ? name.toLowerCase(Locale.ROOT) : name);
  }
}
