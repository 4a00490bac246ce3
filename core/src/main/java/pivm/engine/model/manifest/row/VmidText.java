package pivm.engine.model.manifest.row;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.JsonTree;

/**
 * Expands VMID placeholders in strings: {@code web-{vmid-400}} is {@code web-3} for guest 403, and
 * {@code web-{vmid-400:02}} is {@code web-03}. Two opening braces before {@code vmid} stand for one
 * literal brace.
 */
public final class VmidText {
  /**
   * Matches {@code vmid} with any number of opening braces. Other braces have no special meaning.
   */
  private static final Pattern MARK = Pattern.compile("(\\{+)vmid(?![A-Za-z0-9_])([^{}]*\\}?)");

  private static final Pattern REST =
      Pattern.compile("\\s*(?:([+-])\\s*(\\d{1,9}))?\\s*(?::0([1-9]))?\\s*\\}");

  /** A listener that is notified of each placeholder and of any errors in placeholders. */
  public interface Listener {

    /** Called when a string contains a placeholder and therefore differs from guest to guest. */
    void filled(int offset);

    void error(int offset, String message);
  }

  private final int vmid;
  private final Listener listener;

  public VmidText(int vmid, Listener listener) {
    this.vmid = vmid;
    this.listener = listener;
  }

  /** Replaces the placeholders in a value. A value without placeholders is returned unchanged. */
  public JsonTree fill(JsonTree value) {
    if (!mayHavePlaceholder(value)) {
      return value;
    }
    return switch (value) {
      case JsonTree.Text text -> text(text);
      case JsonTree.Obj object -> {
        List<JsonTree.Member> filled = new ArrayList<>(object.members());
        filled.replaceAll(member -> member.comment() ? member : member.with(fill(member.value())));
        yield new JsonTree.Obj(object.start(), object.end(), filled);
      }
      case JsonTree.Arr list ->
          new JsonTree.Arr(
              list.start(), list.end(), list.elements().stream().map(this::fill).toList());
      case JsonTree.Num _, JsonTree.Flag _, JsonTree.Null _ -> value;
    };
  }

  private static boolean mayHavePlaceholder(JsonTree value) {
    if (value instanceof JsonTree.Obj object) {
      for (JsonTree.Member member : object.members()) {
        if (mayHavePlaceholder(member.value())) {
          return true;
        }
      }
    }
    return value instanceof JsonTree.Text text
        ? text.value().contains("{vmid")
        : value instanceof JsonTree.Arr;
  }

  private JsonTree text(JsonTree.Text text) {
    listener.filled(text.start());
    String filled =
        MARK.matcher(text.value())
            .replaceAll(mark -> Matcher.quoteReplacement(one(text, mark.group(), mark.group(1))));
    return new JsonTree.Text(text.start(), text.end(), filled);
  }

  private String one(JsonTree.Text text, String mark, String braces) {
    if (braces.length() > 1) {
      return mark.substring(1);
    }
    Matcher rest = REST.matcher(mark.substring("{vmid".length()));
    if (!rest.matches()) {
      listener.error(
          text.start(),
          "'" + mark + "' can't be read; write {vmid}, {vmid-400}, {vmid+10} or {vmid-400:02}");
      return mark;
    }
    int number = rest.group(2) == null ? 0 : Integer.parseInt(rest.group(2));
    int result = "-".equals(rest.group(1)) ? vmid - number : vmid + number;
    if (result < 0) {
      listener.error(
          text.start(), mark + " gives a negative number (" + result + ") for guest " + vmid);
    }
    return padded(result, rest.group(3));
  }

  private static String padded(int number, @Nullable String width) {
    String digits = Integer.toString(number);
    int missing = width == null ? 0 : Integer.parseInt(width) - digits.length();
    return "0".repeat(Math.max(0, missing)) + digits;
  }

  /** Escapes a text, so that nothing in it is read as a placeholder. */
  public static String escape(String text) {
    return text.contains("{vmid")
        ? MARK.matcher(text).replaceAll(mark -> Matcher.quoteReplacement("{" + mark.group()))
        : text;
  }
}
