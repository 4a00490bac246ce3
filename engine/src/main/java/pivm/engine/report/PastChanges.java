package pivm.engine.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.plan.ChangeAction;

/** Summarizes the changes of a past run: {@code db-01 restarted, web-01 to web-34: cores 2 → 4}. */
public final class PastChanges {
  private static final int MOST_NAMES = 4;

  /**
   * The format of {@code Change.sentence}. Earlier versions of PIVM didn't include the values in
   * the sentence.
   */
  private static final Pattern SENTENCE = Pattern.compile("([a-z]+) (.+?)(?:: (.*))?");

  private record Effect(ChangeAction action, String values) {}

  /**
   * Returns the summary.
   *
   * @param sentences one for each changed object
   */
  public static String of(List<String> sentences) {
    SequencedMap<Effect, List<String>> alike = new LinkedHashMap<>();
    for (String sentence : sentences) {
      Matcher parts = SENTENCE.matcher(sentence);
      if (parts.matches()) {
        String values = parts.group(3) == null ? "" : parts.group(3);
        ChangeAction action = ChangeAction.of(parts.group(1));
        boolean createsOrDestroys = action == ChangeAction.CREATE || action == ChangeAction.DESTROY;
        alike
            .computeIfAbsent(
                new Effect(action, createsOrDestroys ? "" : values), _ -> new ArrayList<>())
            .add(PlanSubject.of(parts.group(2), null).name());
      }
    }
    List<String> words = new ArrayList<>();
    alike.forEach((effect, names) -> words.add(words(effect, NameList.some(names, MOST_NAMES))));
    return String.join("; ", words).replace(LineWrapper.TIE, ' ');
  }

  /** Returns the VMID that a change refers to; 0 if the change isn't about a guest. */
  public static int vmid(String sentence) {
    Matcher parts = SENTENCE.matcher(sentence);
    return parts.matches() ? PlanSubject.of(parts.group(2), null).vmid() : 0;
  }

  /** True if the change is about the given guest. */
  public static boolean concerns(String sentence, String guest) {
    Matcher parts = SENTENCE.matcher(sentence);
    if (!parts.matches()) {
      return false;
    }
    PlanSubject subject = PlanSubject.of(parts.group(2), null);
    return subject.isGuest() && (subject.name().equals(guest) || guest.equals("" + subject.vmid()));
  }

  private static String words(Effect effect, String names) {
    String word = past(effect.action());
    return effect.action() == ChangeAction.CHANGE && !effect.values().isEmpty()
        ? names + ": " + effect.values()
        : names + " " + word + (effect.values().isEmpty() ? "" : ": " + effect.values());
  }

  private static String past(ChangeAction action) {
    return switch (action) {
      case CREATE -> "created";
      case DESTROY -> "destroyed";
      case START -> "started";
      case STOP -> "stopped";
      case RESTART -> "restarted";
      case MIGRATE -> "moved";
      case TEMPLATE -> "made a template";
      case CHANGE, PENDING, REPORT, GONE -> "changed";
    };
  }

  private PastChanges() {}
}
