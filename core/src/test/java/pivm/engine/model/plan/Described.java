package pivm.engine.model.plan;

import java.time.Instant;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.rails.Question;
import pivm.engine.rails.QuestionBinding;
import pivm.proxmox.GuestType;

/** Makes subjects, changes and questions from the words that they are printed with. */
public final class Described {
  private static final Pattern GUEST = Pattern.compile("(lxc|vm) (\\d+) ?(\\S*)");
  private static final Pattern OBJECT =
      Pattern.compile(
          "(cluster|interface|node|storage|image|leftover|plan|pool|backup job|metric server) (.+)");

  private Described() {}

  /** Reads {@code lxc 210 proxy-01} or {@code node pve-1}. */
  public static Subject subject(String text) {
    Matcher guest = GUEST.matcher(text);
    if (guest.matches()) {
      GuestType type = guest.group(1).equals("vm") ? GuestType.QEMU : GuestType.LXC;
      return Subject.guest(type, Integer.parseInt(guest.group(2)), guest.group(3));
    }
    if (text.matches("guest \\d+")) {
      return Subject.guest(Integer.parseInt(text.split(" ")[1]));
    }
    Matcher object = OBJECT.matcher(text);
    return object.matches() ? Subject.of(object.group(1), object.group(2)) : Subject.plain(text);
  }

  /** Reads {@code change vm 203 db-01: cores 2 → 4}. */
  public static ChangeSummary change(String sentence) {
    String[] parts = sentence.split(": ", 2);
    String[] words = parts[0].split(" ", 2);
    return new ChangeSummary(
        subject(words[1]), ChangeAction.of(words[0]), parts.length > 1 ? parts[1] : "");
  }

  public static Question question(
      String id,
      String subject,
      String words,
      SortedSet<String> steps,
      @Nullable QuestionBinding binding,
      String content,
      Instant issued,
      Question.Loss loss) {
    var guests = new TreeSet<Integer>();
    steps.forEach(step -> guests.add(StepId.parse(step).vmid()));
    guests.remove(0);
    boolean listsGuests = subject.startsWith("plan ") || words.endsWith(": " + subject);
    String action = listsGuests ? words.replaceFirst(": [^:]*$", "") : words;
    var target = new Question.Target(subject(subject), action, guests);
    return new Question(
        id, subject, words, steps, binding, content, issued, loss, target, new TreeSet<>());
  }
}
