package pivm.engine.procedures.guestupdate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;

/**
 * The result of a container's upgrade.
 *
 * @param system name of the operating system: {@code Debian GNU/Linux 13 (trixie)}
 * @param manager the guest's package manager
 * @param before number of packages before the upgrade; null if not known
 * @param after number of packages after the upgrade; null if not known
 * @param kept packages that were held back despite a newer version
 * @param dead package sources that could not be read, each with the reason; the remaining sources
 *     were used
 * @param security packages or patches with security fixes; null if the package manager doesn't
 *     report them
 * @param reboot why a restart is needed; null if it isn't
 * @param restarted why the guest was restarted after the upgrade; null if it wasn't
 * @param services services that ran before the upgrade, and Docker's containers as {@code
 *     docker:NAME}, followed by {@code :manual} if they have no restart policy
 * @param down services that were running before the upgrade but have stopped since
 * @param stillDown services that an earlier update has left down, and that are still meant to run
 * @param command the entry's update command, if it was started
 * @param message a sentence without the final full stop
 */
public record PatchResult(
    Outcome outcome,
    String message,
    String system,
    String manager,
    @Nullable Integer before,
    @Nullable Integer after,
    List<Changed> packages,
    List<String> kept,
    List<String> dead,
    @Nullable List<String> security,
    @Nullable String reboot,
    @Nullable String restarted,
    List<String> services,
    List<String> down,
    List<String> stillDown,
    @Nullable String command) {

  private static final String DEAD = "deadSources";
  private static final RecordCodec CODEC =
      RecordCodec.COMMON
          .withNames(Map.of("dead", DEAD))
          .with(RecordCodec.Adapter.word(Outcome.class, Outcome::word));

  public PatchResult {
    packages = List.copyOf(packages);
    kept = List.copyOf(kept);
    dead = List.copyOf(dead);
    security = security == null ? null : List.copyOf(security);
    services = List.copyOf(services);
    down = List.copyOf(down);
    stillDown = List.copyOf(stillDown);
  }

  /**
   * A changed package.
   *
   * @param from null if newly installed
   * @param to null if removed
   */
  public record Changed(String name, @Nullable String from, @Nullable String to) {}

  /** The outcome of an upgrade. The names are the ones that the upgrade script uses. */
  public enum Outcome {
    UPGRADED,
    CURRENT,
    /** The guest was only restarted, to complete an earlier upgrade. */
    RESTARTED,
    UNSUPPORTED,
    NO_NETWORK,
    NO_DNS,
    NO_SPACE,
    LOCKED,
    BROKEN,
    UNHEALTHY,
    REFUSED,
    FAILED;

    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Outcome of(String word) {
      for (Outcome one : values()) {
        if (one.word().equals(word)) {
          return one;
        }
      }
      return FAILED;
    }
  }

  /** True if the upgrade succeeded and all services are running. */
  public boolean good() {
    return isInstalled() && down.isEmpty() && stillDown.isEmpty();
  }

  /** True if it failed, unless only containers are down that a rollback wouldn't start either. */
  boolean rollbackMayHelp() {
    return !isInstalled() || !down.stream().allMatch(PatchResult::isStartedByHand);
  }

  /** True if it has failed after a change that a rollback would take back. */
  boolean needsRollback() {
    return rollbackMayHelp() && touched();
  }

  boolean isInstalled() {
    return outcome == Outcome.UPGRADED
        || outcome == Outcome.CURRENT
        || outcome == Outcome.RESTARTED;
  }

  private static boolean isStartedByHand(String service) {
    return service.matches("docker:.+:manual");
  }

  /** True if packages or applications were changed or may have been. */
  boolean touched() {
    return !packages.isEmpty()
        || command != null
        || outcome == Outcome.UPGRADED
        || (after == null && outcome == Outcome.FAILED);
  }

  /**
   * True if there was nothing to upgrade, or the upgrade failed before it changed a package. A
   * broken package manager may have been partly repaired.
   */
  boolean changedNothing() {
    return !touched() && outcome != Outcome.RESTARTED && outcome != Outcome.BROKEN;
  }

  /** Returns the result for a failure that occurred before the script could report anything. */
  public static PatchResult failed(String message) {
    return parse(List.of()).with(Outcome.FAILED, message);
  }

  /** Returns the result of an upgrade that had no room to begin. */
  static PatchResult noSpace(String message) {
    return failed(message).with(Outcome.NO_SPACE, message);
  }

  /** Returns the preliminary result of a restart that completes an earlier upgrade. */
  static PatchResult restarting(String reason, List<String> services) {
    var known = new Parser();
    known.reboot = reason;
    known.services.addAll(services);
    return known.result().with(Outcome.RESTARTED, "restarted for " + reason);
  }

  PatchResult with(Outcome other, String words) {
    return new PatchResult(
        other, words, system, manager, before, after, packages, kept, dead, security, reboot,
        restarted, services, down, stillDown, command);
  }

  PatchResult afterRestart(List<String> missing) {
    return new PatchResult(
        outcome, message, system, manager, before, after, packages, kept, dead, security, null,
        reboot, services, missing, stillDown, command);
  }

  /** Parses the lines of a result. */
  public static PatchResult parse(List<String> lines) {
    var read = new Parser();
    lines.forEach(read::line);
    return read.result();
  }

  private static final class Parser {
    private Outcome outcome = Outcome.FAILED;
    private String message = "it ended without a result";
    private String system = "";
    private String manager = "";
    private @Nullable Integer before;
    private @Nullable Integer after;
    private final List<Changed> packages = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<String> dead = new ArrayList<>();
    private final List<String> security = new ArrayList<>();
    private boolean securityKnown;
    private @Nullable String reboot;
    private @Nullable String command;
    private final List<String> services = new ArrayList<>();
    private final List<String> down = new ArrayList<>();
    private final List<String> stillDown = new ArrayList<>();

    void line(String line) {
      int space = line.indexOf(' ');
      String word = space < 0 ? line : line.substring(0, space);
      String rest = space < 0 ? "" : line.substring(space + 1).strip();
      switch (word) {
        case "outcome" -> outcome = Outcome.of(rest);
        case "message" -> message = rest;
        case "name" -> system = rest;
        case "manager" -> manager = rest;
        case "before" -> before = number(rest);
        case "after" -> after = number(rest);
        case "package" -> changed(rest.split(" "));
        case "kept" -> kept.add(rest);
        case "dead" -> dead.add(rest);
        case "security" -> security.add(rest);
        case "security-known" -> securityKnown = true;
        case "reboot" -> reboot = rest.isEmpty() ? "a system request" : rest;
        case "command" -> command = rest;
        case "service" -> services.add(rest);
        case "down" -> down.addAll(List.of(rest.split(" +")));
        case "still-down" -> stillDown.addAll(List.of(rest.split(" +")));
        default -> {}
      }
    }

    private static @Nullable Integer number(String text) {
      return text.matches("\\d{1,9}") ? (Integer) Integer.parseInt(text) : null;
    }

    private void changed(String[] words) {
      if (words.length == 3) {
        packages.add(new Changed(words[0], version(words[1]), version(words[2])));
      }
    }

    private static @Nullable String version(String word) {
      return word.equals("-") ? null : word;
    }

    PatchResult result() {
      return new PatchResult(
          outcome,
          message,
          system,
          manager,
          before,
          after,
          packages,
          kept,
          dead,
          securityKnown ? security : null,
          reboot,
          null,
          services,
          down,
          stillDown,
          command);
    }
  }

  /** Returns the text that summaries show for a pending restart. */
  public static String needed(String reason) {
    return "a restart is needed (" + reason + ")";
  }

  private String current() {
    if (!kept.isEmpty()) {
      return "nothing could be upgraded";
    }
    if (manager.equals("none")) {
      return "PIVM can't update its packages";
    }
    String upToDate = command == null ? "already up to date" : "no package was due";
    return dead.isEmpty() ? upToDate : "the other package sources have no updates";
  }

  /** Says what was done and what that has broken, for a message that goes on with a rollback. */
  String cause() {
    List<String> parts = done();
    if (!down.isEmpty()) {
      parts.add(downSince());
    }
    return String.join("; ", parts);
  }

  private String downSince() {
    return "down since: " + String.join(", ", down);
  }

  private List<String> done() {
    var parts = new ArrayList<String>();
    switch (outcome) {
      case CURRENT -> parts.add(current());
      case UPGRADED -> {
        parts.add(CountedNouns.of(packages.size(), "package") + " changed");
        if (security != null && !security.isEmpty()) {
          parts.add(CountedNouns.of(security.size(), "security fix", "security fixes"));
        }
      }
      default -> parts.add(message);
    }
    if (command != null && isInstalled()) {
      parts.add("its update command ran");
    }
    return parts;
  }

  /** Summarizes the result in one sentence, without the container's name. */
  public String summary() {
    List<String> parts = done();
    if (!kept.isEmpty()) {
      parts.add(
          CountedNouns.of(kept.size(), "newer package")
              + " kept back by dependencies or a hold ("
              + String.join(", ", kept)
              + ")");
    }
    if (!dead.isEmpty()) {
      parts.add(
          CountedNouns.of(dead.size(), "package source")
              + " could not be read, so some updates may have been missed ("
              + String.join("; ", dead)
              + ")");
    }
    if (reboot != null) {
      parts.add(needed(reboot));
    }
    if (!down.isEmpty() && !message.contains(downSince())) {
      parts.add(downSince());
    }
    if (!stillDown.isEmpty()) {
      parts.add(
          "still down since an earlier update: "
              + String.join(", ", stillDown)
              + " (updates count as failed until that runs again or is removed)");
    }
    if (down.stream().anyMatch(PatchResult::isStartedByHand)) {
      parts.add(
          "Docker doesn't restart those marked manual, so start them, and give them the restart policy unless-stopped");
    }
    return String.join("; ", parts);
  }

  /** The result as JSON. */
  public Json.Obj form() {
    Json.Obj form = CODEC.write(this);
    form = stillDown.isEmpty() ? form.without("stillDown") : form;
    return dead.isEmpty() ? form.without(DEAD) : form;
  }
}
