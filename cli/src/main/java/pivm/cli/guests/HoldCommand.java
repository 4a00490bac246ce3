package pivm.cli.guests;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.plan.FollowedCluster;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.orders.ClusterManager;
import pivm.engine.plan.books.ClusterBooks;
import pivm.engine.plan.books.Reach;
import pivm.engine.rails.Actor;
import pivm.engine.rails.Hold;
import pivm.engine.report.NameList;
import pivm.proxmox.TimeSource;

/** {@code pivm guest hold} and {@code pivm guest release}. */
public final class HoldCommand implements Command {
  private final boolean hold;
  private final FollowedCluster followed;

  HoldCommand(boolean hold, FollowedCluster followed) {
    this.hold = hold;
    this.followed = followed;
  }

  @Override
  public void declare(CommandOptions options) {
    options
        .parameters("GUEST", 1, Integer.MAX_VALUE, "VMIDs, ranges, names, tag:NAME, or all")
        .dryRun()
        .connection()
        .manifest();
    if (hold) {
      options.value("--for", "TIME", "release it automatically after this time, such as 4h or 2d");
    }
  }

  @Override
  public ExitCode run(CommandCall call) throws InterruptedException {
    if (!hold) {
      Actors.needPerson(call, "release a guest from its hold");
    }
    try (ClusterManager manager = followed.manager(call)) {
      SortedSet<Integer> guests = guests(call, manager);
      call.stopIfDryRun(
          (hold ? "hold " : "release ")
              + (guests.isEmpty()
                  ? "nothing"
                  : NameList.of(guests.stream().map(String::valueOf).toList())));
      return hold ? hold(call, manager, guests) : release(call, manager.books(), guests);
    }
  }

  private static ExitCode release(CommandCall call, ClusterBooks books, SortedSet<Integer> guests) {
    ClusterBooks.Release release =
        books.releaseIf(one -> isAll(call) || guests.contains(one.vmid()));
    SortedSet<Integer> told = isAll(call) ? release.found() : guests;
    if (told.isEmpty()) {
      call.output()
          .line(
              release.reach().isComplete()
                  ? "No guest is held."
                  : "No guest has a hold that this machine can see.");
    }
    told.forEach(vmid -> call.output().line(release.sentence(vmid, "Guest " + vmid)));
    books.explain(release.reach(), "the release");
    return release.stillHeld().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }

  private static boolean isAll(CommandCall call) {
    return call.parsed().parameters().equals(List.of("all"));
  }

  private SortedSet<Integer> guests(CommandCall call, ClusterManager manager) {
    if (!isAll(call)) {
      return manager.guests(call.parsed().parameters());
    }
    if (!hold) {
      return new TreeSet<>(manager.books().holds().keySet());
    }
    var all = new TreeSet<Integer>();
    manager.declared().guests().guests().forEach(guest -> all.add(guest.vmid()));
    return all;
  }

  private static ExitCode hold(
      CommandCall call, ClusterManager manager, SortedSet<Integer> guests) {
    if (guests.isEmpty()) {
      call.output().line("No guest is declared.");
      return ExitCode.DONE;
    }
    Actor actor = Actors.of(call.shell());
    Instant now = TimeSource.system().now();
    Duration time = call.parsed().time("--for");
    Instant until = time == null ? null : now.plus(time);
    Map<Integer, Hold> known = manager.books().holds();
    List<Hold> holds = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (int vmid : guests) {
      DesiredGuest entry = manager.declared().guests().guest(vmid);
      Hold before = known.get(vmid);
      if (before != null
          && (entry == null ? before.hasExpired(now) : !before.isActive(entry, now))) {
        before = null;
      }
      // Another machine's manifests may declare a guest that these don't.
      if (entry == null && manager.connection().observer().guest(vmid) == null) {
        lines.add("Guest " + vmid + " doesn't exist, and is not in any manifest.");
        if (guests.size() == 1) {
          throw new PivmException(ExitCode.FAILED, lines, null);
        }
      } else if (before != null && actor instanceof Actor.Assistant) {
        lines.add(
            "Guest %d already has a hold, which only a person can change: %s."
                .formatted(vmid, before.reason()));
      } else if (before != null
          && guests.size() > 1
          && until != null
          && !before.hasExpired(until)) {
        lines.add("Guest " + vmid + " already has a longer hold: " + before.reason() + ".");
      } else {
        holds.add(
            new Hold(
                vmid,
                now,
                Hold.Cause.HELD,
                "held by " + actor.label(),
                entry == null ? Hold.ANY_ENTRY : Hold.entry(entry),
                until));
        lines.add(sentence(call, holds.getLast()));
      }
    }
    Reach reach = manager.books().hold(holds);
    lines.forEach(call.output()::line);
    manager.books().explain(reach, "the hold");
    return ExitCode.DONE;
  }

  private static String sentence(CommandCall call, Hold hold) {
    String end =
        hold.until() != null
            ? call.output().dates().moment(hold.until()) + ". To release it earlier"
            : hold.isForAnyEntry() ? "you release it" : "its entry changes. To release it earlier";
    return "Guest %d is held until %s: pivm guest release %1$d".formatted(hold.vmid(), end);
  }
}
