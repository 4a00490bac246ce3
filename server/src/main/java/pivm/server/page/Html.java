package pivm.server.page;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import pivm.engine.report.PrintableText;

/**
 * An HTML fragment. Values inserted into a template are escaped, so that names, commit messages and
 * user input are never interpreted as markup.
 */
public record Html(String markup) {
  public static final Html NONE = new Html("");
  private static final String HOLE = "{}";

  /**
   * Replaces each {@code {}} of a template with the next part.
   *
   * @param template a constant, never built from input. The build checks this, and the number of
   *     parts
   * @param parts HTML is inserted unchanged, everything else is escaped
   */
  public static Html of(String template, Object... parts) {
    var markup = new StringBuilder(template.length() + 32 * parts.length);
    int from = 0;
    for (Object part : parts) {
      int hole = template.indexOf(HOLE, from);
      if (hole < 0) {
        throw new IllegalArgumentException("more arguments than placeholders in  " + template);
      }
      markup.append(template, from, hole).append(text(part));
      from = hole + HOLE.length();
    }
    if (template.indexOf(HOLE, from) >= 0) {
      throw new IllegalArgumentException("more placeholders than arguments in  " + template);
    }
    return new Html(markup.append(template, from, template.length()).toString());
  }

  private static String text(Object part) {
    return part instanceof Html(String markup) ? markup : PrintableText.html(String.valueOf(part));
  }

  public static Html all(Collection<Html> pieces) {
    var markup = new StringBuilder();
    pieces.forEach(piece -> markup.append(piece.markup()));
    return new Html(markup.toString());
  }

  public static Html all(Html... pieces) {
    return all(List.of(pieces));
  }

  /** Returns the HTML if the condition is true; otherwise returns an empty fragment. */
  public static Html when(boolean condition, Html piece) {
    return condition ? piece : NONE;
  }

  /** Fills a template as {@link #of} does, but only if the condition is true. */
  public static Html onlyIf(boolean condition, String template, Object... parts) {
    return condition ? of(template, parts) : NONE;
  }

  /** Puts a text or a fragment into a template, which is left out if that part is empty. */
  public static Html ifAny(String template, Object part) {
    return onlyIf(!part.equals("") && !part.equals(NONE), template, part);
  }

  /** Renders the items one after the other. */
  public static <T> Html each(Collection<T> items, Function<? super T, Html> render) {
    return all(items.stream().map(render).toList());
  }

  /** Renders a map's entries one after the other. */
  public static <K, V> Html each(Map<K, V> items, BiFunction<? super K, ? super V, Html> render) {
    return each(items.entrySet(), item -> render.apply(item.getKey(), item.getValue()));
  }

  /** Repeats a template for each value. */
  public static Html repeat(String template, Collection<?> values) {
    return each(values, value -> of(template, value));
  }
}
