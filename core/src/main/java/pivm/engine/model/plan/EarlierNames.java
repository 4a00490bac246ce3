package pivm.engine.model.plan;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.proxmox.GuestType;

/**
 * Recovers addresses from the sentences and step ids in the journals and answers of earlier
 * releases, which stored nothing else. No other class takes such texts apart.
 */
public final class EarlierNames {
  private static final Pattern CHANGE = Pattern.compile("([a-z]+) (.+?)(?:: (.*))?");
  private static final Pattern GUEST = Pattern.compile("(lxc|vm) (\\d{1,9})(?: (\\S+))?");
  private static final Pattern UNTYPED = Pattern.compile("guest (\\d{1,9})");
  private static final Pattern OTHER =
      Pattern.compile(
          "(cluster|interface|node|storage|image|leftover|plan|pool|backup job|metric server) (.+)");
  private static final Pattern STEP = Pattern.compile("(?:(\\d{1,9})|([^/]*))(?:/(.*))?");
  private static final Pattern FIELD = Pattern.compile("(\\S+)(?: .* → (.*))?");
  private static final String REHEARSAL = "rehearsal ";

  private EarlierNames() {}

  /** Reads {@code change vm 203 db-01: cores 2 → 4}. The first releases stored no values. */
  public static ChangeSummary change(String sentence) {
    Matcher parts = CHANGE.matcher(sentence);
    return parts.matches()
        ? new ChangeSummary(
            subject(parts.group(2)),
            ChangeAction.of(parts.group(1)),
            parts.group(3) == null ? "" : parts.group(3))
        : new ChangeSummary(Subject.plain(sentence), ChangeAction.CHANGE, "");
  }

  /**
   * Returns the new value of each field in a change; it is empty if it was too long to be stored.
   */
  public static Map<String, String> values(ChangeSummary change) {
    var values = new LinkedHashMap<String, String>();
    for (String part : change.values().split(", ", -1)) {
      Matcher field = FIELD.matcher(part);
      if (field.matches()) {
        values.put(field.group(1), Objects.toString(field.group(2), ""));
      }
    }
    return values;
  }

  /** Reads {@code lxc 210 proxy-01} or {@code node pve-1}. */
  public static Subject subject(String text) {
    Matcher guest = GUEST.matcher(text);
    if (guest.matches()) {
      return Subject.guest(
          guest.group(1).equals("vm") ? GuestType.QEMU : GuestType.LXC,
          Integer.parseInt(guest.group(2)),
          guest.group(3) == null ? "" : guest.group(3));
    }
    Matcher untyped = UNTYPED.matcher(text);
    if (untyped.matches()) {
      return Subject.guest(Integer.parseInt(untyped.group(1)));
    }
    if (text.startsWith(REHEARSAL)) {
      return Subject.of("rehearsal", text.substring(REHEARSAL.length())).at(Address.NONE);
    }
    Matcher other = OTHER.matcher(text);
    return other.matches() ? Subject.of(other.group(1), other.group(2)) : Subject.plain(text);
  }

  public static boolean isVm(Subject guest) {
    return guest.text().startsWith("vm ");
  }

  /** Reads {@code 210/create}. For a step on anything but a guest, only its first word is known. */
  public static StepId step(String id) {
    Matcher parts = STEP.matcher(id);
    if (!parts.matches()) {
      return new StepId(id, Address.NONE, id);
    }
    String name = parts.group(3) == null ? id : parts.group(3);
    return parts.group(1) == null
        ? new StepId(id, Address.of(parts.group(2), ""), name)
        : new StepId(id, Address.guest(Integer.parseInt(parts.group(1))), action(name));
  }

  /** The steps that protect a guest had several names. */
  private static String action(String name) {
    return name.startsWith("snapshot") || name.startsWith("interim")
        ? "snapshot"
        : name.startsWith("backup") ? "backup" : name;
  }

  /** Returns a question without the guests that were appended to it. */
  public static String action(String question, Subject about) {
    boolean listsGuests =
        about.address().kind().equals(Address.PLANS) || question.endsWith(": " + about.text());
    int end = listsGuests ? question.lastIndexOf(": ") : -1;
    return end < 0 ? question : question.substring(0, end);
  }
}
