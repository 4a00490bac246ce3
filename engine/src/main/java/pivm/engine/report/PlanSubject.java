package pivm.engine.report;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inventory.GuestSubject;

/**
 * The object that a line of a plan is about: a guest, an image or a node's network interface.
 *
 * @param type {@code lxc}, {@code vm}, {@code image}; may be empty
 * @param vmid 0 if it isn't a guest
 * @param name the name without type and number; the number for a guest without a name
 * @param node empty if it isn't on a single node
 */
record PlanSubject(String type, int vmid, String name, String node) {
  private static final Pattern OTHER =
      Pattern.compile(
          ResourceKinds.planned().stream()
              .map(kind -> kind.object().noun())
              .collect(
                  Collectors.joining(
                      "|", "(cluster|interface|node|storage|rehearsal|leftover|", ") (.+)")));

  /** The subject of messages about the whole plan. */
  static final PlanSubject ALL = new PlanSubject("", 0, "all changes", "");

  static PlanSubject of(String subject, @Nullable String node) {
    String place = node == null ? "" : node;
    int on = subject.lastIndexOf(" on ");
    boolean placed = on >= 0 && subject.indexOf(' ', on + 4) < 0;
    GuestSubject guest = GuestSubject.parse(placed ? subject.substring(0, on) : subject);
    if (guest != null) {
      return new PlanSubject(
          guest.type().manifestName(),
          guest.vmid(),
          guest.shortName(),
          placed ? subject.substring(on + 4) : place);
    }
    Matcher other = OTHER.matcher(subject);
    return other.matches()
        ? new PlanSubject(
            other.group(1), 0, other.group(2), other.group(2).equals(place) ? "" : place)
        : new PlanSubject("", 0, subject, place);
  }

  boolean isGuest() {
    return vmid > 0;
  }

  /** The types, numbers and nodes, shown after the names: {@code lxc 412-413, pve-4}. */
  static String places(List<PlanSubject> subjects) {
    List<String> nodes = subjects.stream().map(PlanSubject::node).distinct().toList();
    String node = nodes.size() == 1 ? nodes.getFirst() : nodes.size() + " nodes";
    String kindsText = kinds(subjects, nodes.size() == 1);
    return kindsText.isEmpty() || node.isEmpty()
        ? kindsText + node
        : LineWrapper.tied(kindsText + ", " + node);
  }

  private static String kinds(List<PlanSubject> subjects, boolean oneNode) {
    PlanSubject first = subjects.getFirst();
    boolean alike = subjects.stream().allMatch(subject -> subject.type().equals(first.type()));
    if (!first.isGuest()) {
      return subjects.size() == 1 ? first.type() : subjects.size() + " " + first.type() + "s";
    }
    if (subjects.size() == 1) {
      return first.type() + " " + first.vmid();
    }
    int last = subjects.getLast().vmid();
    boolean row = alike && oneNode && last - first.vmid() == subjects.size() - 1;
    return row
        ? first.type() + " " + first.vmid() + "-" + last
        : subjects.size() + " " + (alike ? first.type() : "guests");
  }
}
