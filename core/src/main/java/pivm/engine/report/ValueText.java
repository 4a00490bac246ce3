package pivm.engine.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FirewallDiff;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.Preflight;
import pivm.proxmox.config.CachedPatterns;

/** Summarizes the values of a change: {@code memory 1 → 1.5 GiB, cores 2 → 4}. */
public final class ValueText {
  private static final int LONGEST = 48;
  private static final int LONGEST_VALUE = 400;
  private static final List<String> OF_NEW = List.of("memory", "cores");

  /**
   * @param check the guest's pre-flight check, which contains the sizes of its disks; null if not
   *     available
   */
  public static String of(Change change, @Nullable Preflight check) {
    if (change.action() == ChangeAction.DESTROY && check != null) {
      return LineWrapper.tied(LossText.disks(check, change));
    }
    List<String> words = new ArrayList<>();
    for (FieldChange field : inOrder(change)) {
      if (isShown(change, field) && !FirewallDiff.has(field) && change.pendingOf(field) == null) {
        boolean marked = change.action() != ChangeAction.PENDING && PendingChange.isField(field);
        String text = words(change, field) + (marked ? " (already pending)" : "");
        words.add(
            isAlwaysShown(change, field) && text.length() > LONGEST
                ? text
                : LineWrapper.tied(text));
      }
    }
    int lines = FirewallDiff.text(change.fields()).size();
    if (lines > 0) {
      words.add(
          LineWrapper.tied(
              CountedNouns.of(lines, change.vmid() == null ? "line" : "firewall line")));
    }
    return String.join(", ", words);
  }

  /** Returns the fields whose values {@link #of} leaves out. */
  public static List<FieldChange> omitted(Change change) {
    return change.fields().stream()
        .filter(field ->
            switch (change.action()) {
              case CREATE ->
                  !isShown(change, field) || String.valueOf(field.to()).length() > LONGEST;
              case DESTROY -> field.to() != null;
              default ->
                  isShown(change, field)
                      && field.effect() != ChangeEffect.REPORTED
                      && !field.isCommand()
                      && inFull(field).length() > LONGEST;
            })
        .toList();
  }

  /** No other view of a plan in the terminal has the values of such a change. */
  private static boolean isOfCluster(Change change) {
    return change.vmid() == null && change.node() == null;
  }

  private static String inFull(FieldChange field) {
    return field.path().replaceFirst("\\.size$", "") + " " + PrintableText.line(field.values());
  }

  /** Sorts the settings of a new guest by importance. */
  private static List<FieldChange> inOrder(Change change) {
    return change.action() == ChangeAction.CREATE
        ? change.fields().stream()
            .sorted(Comparator.comparing(field -> !field.path().equals("memory")))
            .toList()
        : change.fields();
  }

  private static boolean isShown(Change change, FieldChange field) {
    if ((Objects.equals(field.from(), field.to()) && !field.changesHidden())
        || (field.isKept() && change.action() != ChangeAction.REPORT)) {
      return false;
    }
    return switch (change.action()) {
      case CREATE -> !change.kind().equals(ObjectKind.GUESTS) || OF_NEW.contains(field.path());
      case START, STOP, RESTART -> !field.path().equals("power");
      default -> true;
    };
  }

  private static String words(Change change, FieldChange field) {
    if (change.action() == ChangeAction.DESTROY) {
      return field.path();
    }
    String from = field.from() == null ? null : PrintableText.line(field.from());
    String to = field.to() == null ? null : PrintableText.line(field.to());
    if (change.action() == ChangeAction.CREATE && to != null) {
      return isOfCluster(change) && to.length() > LONGEST
          ? field.path() + " " + cut(to)
          : created(field, to);
    }
    if (field.isKept()
        && (inFull(field).length() > LONGEST || field.path().equals("description"))) {
      return field.path();
    }
    if (field.effect() == ChangeEffect.REPORTED) {
      return field.path()
          + (from == null ? "" : " " + field.counted(from))
          + (to == null ? "" : ", declared " + field.counted(to));
    }
    if (field.isAppUpdate()) {
      return "run its update command";
    }
    if (field.isUpgrade()) {
      return "upgrade packages";
    }
    if (change.kind().equals(HostOperation.KIND) && to != null) {
      return to;
    }
    if (field.isCommand()
        || field.path().equals("snapshot")
        || (field.path().equals("backup") && to != null && to.startsWith("to "))) {
      return PrintableText.line(field.text());
    }
    if (field.path().equals("state") && "now".equals(from)) {
      return "to " + to;
    }
    String words = inFull(field);
    if (words.length() <= (field.isLongText() || isOfCluster(change) ? 2 * LONGEST : LONGEST)) {
      return words;
    }
    if (field.path().equals(ImageMark.ENV) && field.to() != null) {
      return "env " + differences(variables(field.from()), variables(field.to()));
    }
    if (!isAlwaysShown(change, field) || (to == null && !isOfCluster(change))) {
      return field.path() + (to == null ? " removed" : " changes");
    }
    return field.path()
        + " "
        + differences(
            Objects.requireNonNullElse(from == null ? field.shownFrom() : from, "none"),
            Objects.requireNonNullElse(to, "none"));
  }

  private static String variables(@Nullable String env) {
    return env == null ? "none" : PrintableText.line(env.replace("\0", " | "));
  }

  /**
   * True for the fields of the cluster's objects, and for a guest's devices, image, variables and
   * entrypoint.
   */
  private static boolean isAlwaysShown(Change change, FieldChange field) {
    return isOfCluster(change)
        || Set.of(Origin.Image.FIELD, ImageMark.ENV, ImageMark.ENTRYPOINT).contains(field.path())
        || CachedPatterns.matches("[a-z]+\\d+", field.path());
  }

  /** Shows two long values without the items or parts that they share. */
  private static String differences(String from, String to) {
    String both = from + to;
    String separator = both.contains(" | ") ? " | " : ",";
    List<String> before = List.of(from.split(Pattern.quote(separator), -1));
    List<String> after = List.of(to.split(Pattern.quote(separator), -1));
    if (before.containsAll(after) && !after.containsAll(before)) {
      return "loses "
          + cut(
              String.join(
                  separator, before.stream().filter(item -> !after.contains(item)).toList()));
    }
    return Set.copyOf(before).equals(Set.copyOf(after))
        ? cut(from) + " → " + cut(to)
        : without(before, after, separator) + " → " + without(after, before, separator);
  }

  private static String without(List<String> items, List<String> others, String separator) {
    List<String> own = new ArrayList<>();
    for (String item : items) {
      if (!others.contains(item)) {
        own.add(item);
      } else if (own.isEmpty() || !own.getLast().equals("…")) {
        own.add("…");
      }
    }
    return cut(String.join(separator, own));
  }

  private static String cut(String value) {
    return value.codePointCount(0, value.length()) <= LONGEST_VALUE
        ? value
        : value.substring(0, value.offsetByCodePoints(0, LONGEST_VALUE)) + "…";
  }

  private static String created(FieldChange field, String to) {
    return switch (field.path()) {
      case "memory" -> field.counted(to);
      case "cores" -> to + (to.equals("1") ? " core" : " cores");
      default ->
          to.length() > LONGEST ? field.path() + " …" : field.path() + " " + field.counted(to);
    };
  }

  private ValueText() {}
}
