package pivm.engine.rails;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.plan.ScheduledSteps;

/**
 * The names and descriptions of the snapshots that PIVM takes. They are a stored format.
 *
 * <p>A new snapshot is called {@link #NAME}. Proxmox can't rename snapshots, so it gets a number
 * instead ({@code pre_automation_backup_2}) while an older snapshot has to keep that name. A guest
 * that has another guest's volume adds its VMID, so that the names differ in that volume.
 */
public final class OwnSnapshot {
  /** Ends the name of a step that removes a snapshot because it would prevent a move. */
  public static final String BEFORE_MOVE = "-before-move";

  public static final String NAME = "pre_automation_backup";

  /** Protects the guest for the moment in which {@link #NAME} is replaced. */
  public static final String INTERIM = NAME + "_new";

  /**
   * The prefix of the snapshot's description. The prefix is needed because a user may have created
   * a snapshot with the same name.
   */
  public static final String MARK = "PIVM ";

  private static final Pattern NAMES = Pattern.compile(NAME + "(?:_new|_\\d+(?:_\\d+)?)?");
  private static final Pattern DESCRIPTION =
      Pattern.compile(
          MARK + "before (.+?) of plan (\\w+)(?: \\((.*)\\))?(?:, run ([\\w-]+))?\\s*",
          Pattern.DOTALL);

  private static final Pattern UNEDITED =
      Pattern.compile(
          "(?:"
              + MARK
              + ")?before (?:"
              + CopyPurpose.anyWords()
              + ") of plan [0-9a-f]+(?: \\([\\w:@.!-]{1,40}\\))?(?:, run [0-9a-fTZ-]+)?\\s*");

  /**
   * The contents of a snapshot's description.
   *
   * @param plan the id of the plan that took the snapshot; empty if unknown
   * @param actor the label of whoever ran the plan; empty if unknown
   * @param run the id of the run that took the snapshot; empty if unknown
   */
  public record Label(CopyPurpose purpose, String plan, String actor, String run) {

    public static Label of(String description) {
      Matcher parts = DESCRIPTION.matcher(description);
      if (!parts.matches()) {
        return new Label(CopyPurpose.UNKNOWN, "", "", "");
      }
      String actor = Objects.requireNonNullElse(parts.group(3), "");
      String run = Objects.requireNonNullElse(parts.group(4), "");
      CopyPurpose purpose = CopyPurpose.parse(parts.group(1));
      return new Label(
          purpose == CopyPurpose.UNKNOWN ? purposeOf(actor) : purpose, parts.group(2), actor, run);
    }

    /** Each timer only does one kind of work. */
    private static CopyPurpose purposeOf(String actor) {
      return switch (actor.replaceFirst("\\.(timer|service)$", "")) {
        case "timer:pivm-containers", "timer:pivm-vms" -> CopyPurpose.UPDATE;
        case "timer:pivm-guests" -> CopyPurpose.CHANGE;
        default -> CopyPurpose.UNKNOWN;
      };
    }

    public String description() {
      return MARK
          + "before "
          + purpose.words()
          + " of plan "
          + plan
          + " ("
          + actor
          + ")"
          + (run.isEmpty() ? "" : ", run " + run);
    }

    public Label with(CopyPurpose other) {
      return new Label(other, plan, actor, run);
    }

    public Label inRun(String id) {
      return new Label(purpose, plan, actor, id);
    }
  }

  public static boolean is(Snapshot snapshot) {
    return is(snapshot.name(), snapshot.description());
  }

  /** True for a safety snapshot, and for one that this guest's schedule has taken. */
  public static boolean isOrScheduled(int vmid, Snapshot snapshot) {
    return is(snapshot) || ScheduledSnapshot.is(vmid, snapshot);
  }

  public static boolean is(String name, String description) {
    return isName(name) && description.startsWith(MARK);
  }

  /**
   * True if PIVM uses this name for its snapshots. A snapshot with this name may nevertheless have
   * been created by a user.
   */
  public static boolean isName(String name) {
    return NAMES.matcher(name).matches();
  }

  /** True for the names of safety snapshots that outlast the run. */
  public static boolean isLastingName(String name) {
    return isName(name) && !name.equals(INTERIM);
  }

  /** Names the snapshot from which a running container is cloned to a VMID. */
  public static String forClone(int vmid) {
    return "clone_to_" + vmid;
  }

  /** True for a snapshot that PIVM has only taken to clone from it. */
  public static boolean isForClone(Snapshot snapshot) {
    return isForClone(snapshot.name(), snapshot.description());
  }

  public static boolean isForClone(String name, String description) {
    return name.matches("clone_to_\\d+") && description.startsWith(MARK);
  }

  /** The name of the step that deletes the safety snapshot with this name. */
  public static String removalStep(String name) {
    return name.equals(INTERIM)
        ? "interim-remove"
        : "snapshot-remove" + name.substring(NAME.length()).replace('_', '-');
  }

  /** The name of the step that deletes a snapshot of any origin; each has its own. */
  public static String removalStep(int vmid, Snapshot snapshot) {
    ScheduledSnapshot scheduled = ScheduledSnapshot.of(vmid, snapshot);
    if (scheduled != null) {
      return ScheduledSteps.REMOVE + "-" + scheduled.taken().getEpochSecond();
    }
    return is(snapshot) ? removalStep(snapshot.name()) : "delete-snapshot-" + snapshot.name();
  }

  private OwnSnapshot() {}

  /** True if a description contains nothing but what PIVM writes. */
  public static boolean isUnedited(String description) {
    return UNEDITED.matcher(description).matches();
  }
}
