package pivm.engine.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/** Says a reason once, however many guests it applies to. */
public final class SameReasons {
  /** Fewer objects than this each keep their own sentence. */
  public static final int SEVERAL = 3;

  private static final int MOST_NAMES = 8;
  private static final String OWN_VMID = "\0VMID";
  private static final String OWN_NODE = "\0NODE";
  private static final Pattern VMID =
      Pattern.compile(
          "(/vms/|\\b(?:pivm(?: guest)?|qm|pct) [a-z]+ |\\b(?:lxc|vm|VM|CT|guest) )(\\d+)\\b(?![.-]\\d)");
  private static final Pattern NODE = Pattern.compile("(?<= on )\\w[\\w-]*+(?!\\.\\w)");
  private static final Pattern FOR_MANY =
      Pattern.compile("(?<=pivm guest (?:backup|start|reboot) )" + OWN_VMID);
  private static final Pattern ABOUT_GUEST =
      Pattern.compile("(?s)(?:lxc|vm) (\\d{1,9})(?: [^\\s:]+)?: (.+)");

  /** Replaces an object's own VMID and node with placeholders, so that reasons can be compared. */
  public static String general(String reason, int vmid, String node) {
    String text =
        VMID.matcher(reason)
            .replaceAll(found -> found.group(2).equals("" + vmid) ? "$1" + OWN_VMID : "$0");
    return NODE.matcher(text).replaceAll(found -> found.group().equals(node) ? OWN_NODE : "$0");
  }

  /** Words a {@link #general} reason for all of its objects. A command names them all if it can. */
  public static String forAll(String general, Collection<Integer> vmids, Collection<String> nodes) {
    return FOR_MANY
        .matcher(general)
        .replaceAll(String.join(" ", ranges(vmids)))
        .replace(OWN_VMID, "VMID")
        .replace(OWN_NODE, SpelledNumbers.list(new TreeSet<>(nodes)));
  }

  /**
   * Returns a sentence for each reason: {@code 40 guests (100-139) are left out. For each, it is
   * stopped}.
   *
   * @param one returns the words before the reason of a single guest
   * @param several the words between a number of guests and their reason
   */
  public static List<String> of(
      SortedMap<Integer, String> reasons, IntFunction<String> one, String several) {
    List<String> lines = new ArrayList<>();
    groups(reasons.entrySet(), entry -> general(entry.getValue(), entry.getKey(), ""))
        .forEach(same -> {
          var first = same.getFirst();
          List<Integer> vmids = same.stream().map(Map.Entry::getKey).toList();
          lines.add(
              same.size() == 1
                  ? one.apply(first.getKey()) + ": " + first.getValue()
                  : guests(vmids)
                      + " "
                      + several
                      + ". For each, "
                      + forAll(general(first.getValue(), first.getKey(), ""), vmids, List.of()));
        });
    return lines;
  }

  /**
   * Combines the lines of the form {@code lxc 100 web: REASON}, and leaves all others as they are.
   */
  public static List<String> ofLines(List<String> lines) {
    return groups(
            lines.stream().distinct().map(Remark::of).toList(),
            one -> List.of(one.vmid() == 0, one.general()))
        .stream()
        .map(same -> {
          List<Integer> vmids = same.stream().map(Remark::vmid).toList();
          return same.size() == 1
              ? same.getFirst().line()
              : "each of "
                  + guests(vmids)
                  + ": "
                  + forAll(same.getFirst().general(), vmids, List.of());
        })
        .toList();
  }

  private record Remark(String line, int vmid, String general) {
    static Remark of(String line) {
      Matcher parts = ABOUT_GUEST.matcher(line);
      int vmid = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
      return new Remark(
          line, vmid, vmid == 0 ? line : SameReasons.general(parts.group(2), vmid, ""));
    }
  }

  /** Returns one sentence for each reason why something is unknown. */
  public static List<String> unread(List<UnreadPart> unread) {
    return unread("Not known: ", unread);
  }

  public static List<String> unread(String start, List<UnreadPart> unread) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    unread.forEach(part ->
        byReason.computeIfAbsent(part.reason(), _ -> new ArrayList<>()).add(part.subject()));
    return byReason.entrySet().stream()
        .map(one ->
            start + NameList.some(one.getValue(), 5) + ": " + PrintableText.ended(one.getKey()))
        .toList();
  }

  /** Describes the warnings among the findings, each at the first place where it occurs. */
  public static List<String> warnings(List<Finding> findings) {
    return groups(findings.stream().filter(one -> !one.isError()).toList(), Finding::message)
        .stream()
        .map(same ->
            "warning: "
                + same.getFirst()
                + (same.size() == 1
                    ? ""
                    : " (the same for "
                        + NameList.some(
                                same.stream()
                                    .skip(1)
                                    .map(one ->
                                        one.subject().isEmpty()
                                            ? one.place().toString()
                                            : one.subject())
                                    .toList(),
                                MOST_NAMES)
                            .replace(LineWrapper.TIE, ' ')
                        + ")"))
        .toList();
  }

  /**
   * Puts items with the same reason together, at the position of the first. An item that shares its
   * reason with too few others stays on its own.
   */
  public static <T> List<List<T>> groups(Collection<T> items, Function<T, ?> reason) {
    Map<Object, List<T>> byReason = new HashMap<>();
    items.forEach(
        item -> byReason.computeIfAbsent(reason.apply(item), _ -> new ArrayList<>()).add(item));
    List<List<T>> groups = new ArrayList<>();
    for (T item : items) {
      Object key = reason.apply(item);
      List<T> same = byReason.get(key);
      if (same != null && same.size() < SEVERAL) {
        groups.add(List.of(item));
      } else if (same != null) {
        groups.add(same);
        byReason.remove(key);
      }
    }
    return groups;
  }

  /** {@code 5 guests (100-103, 107)}. */
  public static String guests(Collection<Integer> vmids) {
    return CountedNouns.of(vmids.size(), "guest") + " (" + String.join(", ", ranges(vmids)) + ")";
  }

  private static List<String> ranges(Collection<Integer> vmids) {
    List<String> ranges = new ArrayList<>();
    var all = new TreeSet<>(vmids);
    int first = 0;
    for (int vmid : all) {
      first = all.contains(vmid - 1) ? first : vmid;
      if (!all.contains(vmid + 1)) {
        ranges.add(first == vmid ? "" + vmid : first + "-" + vmid);
      }
    }
    return ranges;
  }

  private SameReasons() {}

  /** Lists the guests that were left out, each with its reason. */
  public static Json.Arr json(SortedMap<Integer, String> left) {
    return Json.array(
        left.entrySet(),
        one -> Json.object().put("vmid", one.getKey()).put("reason", one.getValue()).build());
  }
}
