package pivm.engine.model.manifest.row;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import pivm.engine.text.JsonTree;

/** The VMIDs of an entry, including both ends: {@code 401} or {@code "401-410"}. */
public record VmidRange(int first, int last) {
  private static final Pattern ROW = Pattern.compile("(\\d{1,9})\\s*-\\s*(\\d{1,9})");

  /** A larger range is probably a typo. */
  private static final int MOST = 10_000;

  /**
   * Parses one VMID or a range; returns null if the value is neither. The limits aren't checked.
   */
  public static @Nullable VmidRange of(JsonTree value) {
    Long single = value.wholeNumber();
    if (single != null) {
      return single < 0 || single > Integer.MAX_VALUE
          ? null
          : new VmidRange(single.intValue(), single.intValue());
    }
    Matcher row = ROW.matcher(value instanceof JsonTree.Text text ? text.value().strip() : "");
    return row.matches()
        ? new VmidRange(Integer.parseInt(row.group(1)), Integer.parseInt(row.group(2)))
        : null;
  }

  /**
   * Returns the reason why the range is invalid, as a sentence fragment; null if the range is
   * valid.
   */
  public @Nullable String problem() {
    if (last < first) {
      return "starts with the higher number; write " + last + "-" + first;
    }
    long size = (long) last - first + 1;
    return size > MOST
        ? "covers " + size + " VMIDs; one entry can declare at most " + MOST + " guests"
        : null;
  }

  public boolean isRow() {
    return first != last;
  }

  public boolean contains(int vmid) {
    return first <= vmid && vmid <= last;
  }

  public IntStream vmids() {
    return IntStream.rangeClosed(first, last);
  }

  @Override
  public String toString() {
    return isRow() ? first + "-" + last : Integer.toString(first);
  }
}
