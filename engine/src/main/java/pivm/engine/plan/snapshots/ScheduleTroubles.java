package pivm.engine.plan.snapshots;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.PageAddress;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.ClusterHealth.Cause;
import pivm.engine.model.inventory.ClusterHealth.Risk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.SnapshotSchedule;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.reach.ConnectionWords;
import pivm.engine.model.settings.UnitKeys;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.plan.snapshots.RoundNotes.Note;
import pivm.engine.plan.snapshots.RoundNotes.Result;
import pivm.engine.procedures.install.InstalledTimers;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ScheduledSnapshot;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.engine.rails.backup.SnapshotRotation;

/**
 * Finds the guests that can't have scheduled snapshots, or don't get them. The snapshots themselves
 * are the evidence, since the timer may be on another machine. While the schedules work, that costs
 * no call.
 */
public final class ScheduleTroubles {
  /** Covers the pause between two rounds, and a long run or backup on another machine. */
  private static final Duration GRACE = Duration.ofHours(3);

  /** The most guests whose snapshots are listed. */
  private static final int MOST_LISTED = 25;

  private record Finding(Cause cause, String message, String next) {}

  private final PipelineContext context;
  private final Workspace workspace;
  private final SortedMap<Integer, DesiredGuest> entries;
  private final Inventory seen;
  private final Instant now;
  private final Map<Finding, List<ObservedGuest>> found = new LinkedHashMap<>();
  private final List<String> unchecked = new ArrayList<>();
  private @Nullable Boolean runsHere;

  private ScheduleTroubles(
      PipelineContext context, Workspace workspace, DesiredState declared, Inventory seen) {
    this.context = context;
    this.workspace = workspace;
    this.entries = SnapshotRound.scheduled(declared);
    this.seen = seen;
    this.now = context.time().now();
  }

  /**
   * Guests with the same trouble share one risk.
   *
   * @param unread gets the guests that may be overdue, but whose snapshots weren't read
   */
  public static List<Risk> risks(
      PipelineContext context,
      Workspace workspace,
      DesiredState declared,
      Inventory seen,
      Consumer<UnreadPart> unread) {
    var troubles = new ScheduleTroubles(context, workspace, declared, seen);
    List<Risk> risks = troubles.risks();
    if (!troubles.unchecked.isEmpty()) {
      unread.accept(
          new UnreadPart(
              "scheduled snapshots", "not read for " + ConnectionWords.some(troubles.unchecked)));
    }
    return risks;
  }

  /** Returns the same as sentences for a plan, which may also be about to create the guests. */
  public static List<String> remarks(
      PipelineContext context, Workspace workspace, DesiredState declared, Inventory seen) {
    var troubles = new ScheduleTroubles(context, workspace, declared, seen);
    if (!troubles.entries.isEmpty()
        && troubles.entries.keySet().stream().allMatch(vmid -> seen.guest(vmid) == null)) {
      return troubles.runsHere() ? List.of() : List.of(troubles.nothingRuns());
    }
    return troubles.risks().stream()
        .map(risk ->
            risk.subject()
                + ": "
                + risk.message()
                + (risk.next().isEmpty() ? "" : "; to do without: " + risk.next()))
        .toList();
  }

  private List<Risk> risks() {
    if (entries.isEmpty()) {
      return List.of();
    }
    var notes = new RoundNotes(context.store());
    ZoneId zone = SnapshotRound.knownZone(context.store());
    List<ObservedGuest> suspects = new ArrayList<>();
    for (int vmid : entries.keySet()) {
      ObservedGuest guest = seen.guest(vmid);
      if (guest == null || guest.template() || !seen.online(guest.node())) {
        continue;
      }
      Note note = notes.of(vmid);
      Instant shown = RoundNotes.shownBy(guest);
      boolean current = shown != null && !rotation(guest, zone).isDue(shown, now);
      SnapshotAbility ability =
          current || guest.config() == null ? null : SnapshotAbility.forSchedule(guest, seen);
      if (note.result() == Result.FROZEN && guest.running()) {
        add(guest, Cause.SNAPSHOTS_STOPPED, note.why(), "");
      } else if (ability != null && !ability.possible()) {
        add(
            guest,
            Cause.SNAPSHOTS_NOT_TAKEN,
            "can't have scheduled snapshots: " + ability.reason(),
            "pivm guest set " + vmid + " " + SnapshotSchedule.FIELD + "=off");
      } else if (!current
          && guest.lock() == null
          && isLate(guest, shown, note, zone)
          && isLate(guest, note.latest(), note, zone)) {
        suspects.add(guest);
      }
    }
    if (!suspects.isEmpty()) {
      judge(unexcused(suspects), notes, zone);
    }
    List<Risk> risks = new ArrayList<>();
    found.forEach((finding, guests) ->
        risks.add(
            new Risk(
                guests.size() == 1
                    ? guests.getFirst().subject()
                    : ConnectionWords.some(guests.stream().map(ObservedGuest::subject).toList()),
                null,
                finding.cause(),
                null,
                finding.message(),
                guests.stream().map(ObservedGuest::vmid).toList(),
                null,
                finding.next())));
    return List.copyOf(risks);
  }

  /** Leaves out held guests, and those of nodes that are making a backup. */
  private List<ObservedGuest> unexcused(List<ObservedGuest> suspects) {
    SortedMap<Integer, Hold> holds = context.books().holds(seen);
    Set<String> backingUp =
        seen.guests().values().stream()
            .filter(one -> "backup".equals(one.lock()))
            .map(ObservedGuest::node)
            .collect(Collectors.toSet());
    return suspects.stream()
        .filter(guest -> {
          Hold hold = holds.get(guest.vmid());
          return !backingUp.contains(guest.node())
              && (hold == null || !hold.isActive(entry(guest), now));
        })
        .toList();
  }

  /** Another snapshot may hide the latest scheduled one from a configuration. */
  private void judge(List<ObservedGuest> suspects, RoundNotes notes, ZoneId zone) {
    var asked = new TreeSet<Integer>();
    suspects.stream()
        .filter(guest -> !RoundNotes.hasNone(guest))
        .limit(MOST_LISTED)
        .forEach(guest -> asked.add(guest.vmid()));
    Inventory listed =
        asked.isEmpty() ? seen : context.observer().details(seen, PlanningNeeds.snapshotsOf(asked));
    for (ObservedGuest guest : suspects) {
      List<Snapshot> all =
          RoundNotes.hasNone(guest)
              ? List.of()
              : Objects.requireNonNull(listed.guest(guest.vmid())).snapshots();
      if (all == null) {
        unchecked.add(guest.subject());
        continue;
      }
      List<ScheduledSnapshot> own = ScheduledSnapshot.completeAmong(guest.vmid(), all);
      Note note = notes.of(guest.vmid());
      if (own.isEmpty() && note.why().isEmpty()) {
        if (!runsHere()) {
          add(guest, Cause.SNAPSHOTS_NOT_TAKEN, "no scheduled snapshot yet; " + nothingRuns(), "");
        }
      } else if (isLate(guest, own.isEmpty() ? null : own.getLast().taken(), note, zone)) {
        add(
            guest,
            Cause.SNAPSHOTS_STOPPED,
            "scheduled snapshots are overdue: " + why(guest, note),
            "");
      }
    }
  }

  private String why(ObservedGuest guest, Note note) {
    SnapshotAbility room =
        SnapshotAbility.roomForSchedule(guest, seen, workspace.settings().healthLimits());
    if (!room.possible()) {
      return room.reason();
    }
    if (!note.why().isEmpty()) {
      return note.why();
    }
    return runsHere() ? "see why with pivm doctor" : nothingRuns();
  }

  /** A node that has just booted, or a guest that was busy, needs a round first. */
  private boolean isLate(ObservedGuest guest, @Nullable Instant latest, Note note, ZoneId zone) {
    if (latest == null) {
      return true;
    }
    return Stream.of(
            rotation(guest, zone).dueAfter(latest).plus(GRACE),
            note.result() == Result.EXCUSED ? note.at().plus(Duration.ofHours(1)) : Instant.EPOCH,
            afterBoot(guest))
        .allMatch(now::isAfter);
  }

  private Instant afterBoot(ObservedGuest guest) {
    long uptime = Objects.requireNonNull(seen.node(guest.node())).uptime();
    return uptime == 0 ? Instant.EPOCH : now.minusSeconds(uptime).plus(Duration.ofMinutes(30));
  }

  /** True if a timer, a server or a git agent is known to make rounds with these manifests. */
  private boolean runsHere() {
    if (runsHere == null) {
      var timers = new InstalledTimers(workspace);
      runsHere =
          (timers.isOn(UnitKeys.IAC) && timers.workIn(workspace.selectedManifests()))
              || !PageAddress.of(workspace).isEmpty()
              || context.books().source().read() != null;
    }
    return runsHere;
  }

  private String nothingRuns() {
    var timers = new InstalledTimers(workspace);
    String timer = timers.name(UnitKeys.IAC);
    return "nothing on this machine runs "
        + SnapshotSchedule.FIELD
        + (timers.workIn(workspace.selectedManifests())
            ? "; as root: systemctl enable --now " + timer
            : ", which needs " + timer + ", pivm serve or the git agent");
  }

  private SnapshotRotation rotation(ObservedGuest guest, ZoneId zone) {
    return new SnapshotRotation(entry(guest).keepSnapshots(), zone);
  }

  private DesiredGuest entry(ObservedGuest guest) {
    return Objects.requireNonNull(entries.get(guest.vmid()));
  }

  private void add(ObservedGuest guest, Cause cause, String message, String next) {
    found.computeIfAbsent(new Finding(cause, message, next), _ -> new ArrayList<>()).add(guest);
  }
}
