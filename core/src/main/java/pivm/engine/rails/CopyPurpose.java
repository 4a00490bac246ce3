package pivm.engine.rails;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.Step;

/** What followed a safety copy. */
public enum CopyPurpose {
  CHANGE("a change", "the change"),
  /** A change of software, which may also convert the guest's data. */
  UPDATE("the update", "the update"),
  /** One command in the guest, or a series of them. */
  COMMAND("a command", "the command"),
  /** An update that changed no package. */
  EMPTY_UPDATE("the empty update", "the check for updates"),
  /** An update that has changed the guest, and has failed or has found it still broken. */
  FAILED_UPDATE("the failed update", "the failed update"),

  /** Earlier releases wrote the same words before changes and before updates. */
  UNKNOWN("the changes", "the change or update");

  private final String words;
  private final String event;

  CopyPurpose(String words, String event) {
    this.words = words;
    this.event = event;
  }

  public static CopyPurpose of(List<Step> changes) {
    if (changes.stream().anyMatch(Step::isCommand)) {
      return COMMAND;
    }
    return changes.stream().anyMatch(CopyPurpose::installs) ? UPDATE : CHANGE;
  }

  /** True if a step may change any of its guest's files. */
  public static boolean worksInside(Step step) {
    return installs(step) || step.isCommand();
  }

  private static boolean installs(Step step) {
    return step.operation() instanceof PatchOperation.Upgrading
        || step.operation() instanceof SetupOperation
        || step.operation() instanceof ContainerImageOperation.ReplaceRoot;
  }

  /** Reads the {@link #words} of a copy. */
  public static CopyPurpose parse(@Nullable String words) {
    return Stream.of(values()).filter(one -> one.words.equals(words)).findFirst().orElse(UNKNOWN);
  }

  /** Returns a regular expression for the words of all purposes. */
  public static String anyWords() {
    return Stream.of(values()).map(CopyPurpose::words).collect(Collectors.joining("|"));
  }

  /** These are stored with the copy; don't change them. */
  public String words() {
    return words;
  }

  /** The words for messages. */
  public String event() {
    return event;
  }

  public boolean isUpdate() {
    return this == UPDATE || this == FAILED_UPDATE;
  }

  public boolean mayBeUpdate() {
    return isUpdate() || this == UNKNOWN;
  }
}
