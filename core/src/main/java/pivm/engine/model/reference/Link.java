package pivm.engine.model.reference;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.WordList;

/**
 * Says that a field names objects of some kind. The order of steps, "in use", the edits that follow
 * a removal, and a form's choices come from a kind's links.
 *
 * @param field a field, a part of one ({@code fleecing.storage}), or {@link #ID}
 * @param kind the named objects' kind, as in their {@link pivm.engine.model.inventory.Address}
 * @param required true if writing the name of a missing object is blocked
 */
public record Link(String field, String kind, OnRemoval onRemoval, boolean required, Names names) {
  /** The field of a link that is a part of its object's id. */
  public static final String ID = "id";

  /** What happens if a plan removes the named object. */
  public enum OnRemoval {
    /** The removal is blocked. */
    BLOCKS,
    /** Proxmox deletes the object that names it. */
    TAKES_ALONG,
    /** Proxmox takes the name out of the field. */
    UNLISTS,
    /** The name stays, and the plan says so. */
    WARNS
  }

  /** Finds the names in an object. */
  public interface Names {
    Collection<String> in(String id, Map<String, String> values);
  }

  /** The usual link: a field lists objects that must exist, and that can't be removed meanwhile. */
  public static Link to(String kind, String field) {
    String[] path = field.split("\\.", 2);
    return new Link(
        field,
        kind,
        OnRemoval.BLOCKS,
        true,
        (_, values) ->
            path.length == 1
                ? WordList.split(values.get(field))
                : part(values.get(path[0]), path[1]));
  }

  /** No plan removes a node. */
  public static Link toNodes(String field) {
    return to(Address.NODES, field).onRemoval(OnRemoval.WARNS);
  }

  /** A link that Proxmox doesn't check, so that a plan only says when it comes to dangle. */
  public static Link loose(String kind, String field) {
    return to(kind, field).optional().onRemoval(OnRemoval.WARNS);
  }

  /** Returns the values of one part of a property string, or of several such lines. */
  public static List<String> part(@Nullable String text, String name) {
    return WordList.split(text).stream()
        .filter(one -> one.startsWith(name + "="))
        .map(one -> one.substring(name.length() + 1))
        .toList();
  }

  public Link onRemoval(OnRemoval other) {
    return new Link(field, kind, other, required, names);
  }

  /** The named object may be missing, or the kind's own rules check that. */
  public Link optional() {
    return new Link(field, kind, onRemoval, false, names);
  }

  /** Replaces the way in which the names are found. */
  public Link by(Names other) {
    return new Link(field, kind, onRemoval, required, other);
  }

  /**
   * Takes a name out of each word that was found; out of the id, for the field {@link #ID}.
   *
   * @param name returns an empty text if the word has none
   */
  public Link each(UnaryOperator<String> name) {
    return by((id, values) ->
        (field.equals(ID) ? List.of(id) : names.in(id, values))
            .stream().map(name).filter(one -> !one.isEmpty()).toList());
  }

  /** Variant for a name that is the first group of a pattern. */
  public Link each(String pattern) {
    return each(word -> {
      Matcher name = CachedPatterns.of(pattern).matcher(word);
      return name.matches() ? name.group(1) : "";
    });
  }

  /** Limits the link to some objects. */
  public Link when(Predicate<Map<String, String>> counts) {
    return by((id, values) -> counts.test(values) ? names.in(id, values) : List.of());
  }

  /** True if the named object is created before the one that names it, and removed after it. */
  public boolean orders() {
    return required || onRemoval == OnRemoval.BLOCKS;
  }

  /** True if Proxmox itself ends the link when the named object is removed. */
  public boolean endsByItself() {
    return onRemoval == OnRemoval.TAKES_ALONG || onRemoval == OnRemoval.UNLISTS;
  }
}
