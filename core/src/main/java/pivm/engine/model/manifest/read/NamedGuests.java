package pivm.engine.model.manifest.read;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.manifest.row.VmidRange;

/**
 * Finds the VMIDs in a manifest without parsing it. This is enough to start reading the cluster;
 * {@link ManifestReader} determines which guests are actually declared.
 */
public final class NamedGuests {
  private static final List<String> FIELDS = List.of("\"vmid\"", "\"template\"");
  private static final Pattern VALUE =
      Pattern.compile("\\s*:\\s*\"?(\\d{3,9})(?:\\s*-\\s*(\\d{3,9}))?[\\s,}\"]");

  private NamedGuests() {}

  /** Returns all VMIDs, including the VMIDs of templates that will be cloned. */
  public static SortedSet<Integer> in(String text) {
    var vmids = new TreeSet<Integer>();
    Matcher value = VALUE.matcher(text);
    for (String field : FIELDS) {
      for (int at = text.indexOf(field); at >= 0; at = text.indexOf(field, at + 1)) {
        if (value.region(at + field.length(), text.length()).lookingAt()) {
          int first = Integer.parseInt(value.group(1));
          var range =
              new VmidRange(
                  first, value.group(2) == null ? first : Integer.parseInt(value.group(2)));
          if (!range.isRow()) {
            vmids.add(first);
          } else if (range.problem() == null) {
            range.vmids().forEach(vmids::add);
          }
        }
      }
    }
    return vmids;
  }
}
