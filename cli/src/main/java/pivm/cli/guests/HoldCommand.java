package pivm.cli.guests;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;
import pivm.engine.answers.records.HoldsQuery;
import pivm.engine.orders.Manager;
import pivm.engine.orders.records.HoldGuests;
import pivm.engine.orders.records.ReleaseGuests;
import pivm.engine.rails.Hold;
import pivm.engine.report.NameList;
import pivm.proxmox.TimeSource;

/** {@code pivm guest hold} and {@code pivm guest release}. */
public record HoldCommand(boolean hold) implements Command {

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
    try (Manager manager = call.followed().manager()) {
      SortedSet<Integer> guests = guests(call, manager);
      call.stopIfDryRun(
          (hold ? "hold " : "release ")
              + (guests.isEmpty()
                  ? "nothing"
                  : NameList.of(guests.stream().map(String::valueOf).toList())));
      return hold ? hold(call, manager, guests) : release(call, manager, guests);
    }
  }

  private static ExitCode release(CommandCall call, Manager manager, SortedSet<Integer> guests) {
    var release = manager.carryOut(new ReleaseGuests(isAll(call) ? null : guests));
    SortedSet<Integer> told = isAll(call) ? release.found() : guests;
    if (told.isEmpty()) {
      call.output()
          .line(
              release.reach().isComplete()
                  ? "No guest is held."
                  : "No guest has a hold that this machine can see.");
    }
    told.forEach(vmid -> call.output().line(release.sentence(vmid, "Guest " + vmid)));

    return release.stillHeld().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }

  private static boolean isAll(CommandCall call) {
    return call.parsed().parameters().equals(List.of("all"));
  }

  private SortedSet<Integer> guests(CommandCall call, Manager manager) throws InterruptedException {
    if (!isAll(call)) {
      return manager.guests(call.parsed().parameters());
    }
    if (!hold) {
      return new TreeSet<>(manager.ask(new HoldsQuery()).keySet());
    }
    var all = new TreeSet<Integer>();
    manager.declared().guests().guests().forEach(guest -> all.add(guest.vmid()));
    return all;
  }

  private static ExitCode hold(CommandCall call, Manager manager, SortedSet<Integer> guests) {
    if (guests.isEmpty()) {
      call.output().line("No guest is declared.");
      return ExitCode.DONE;
    }

    Instant now = TimeSource.system().now();
    Duration time = call.parsed().time("--for");
    Instant until = time == null ? null : now.plus(time);
    HoldGuests.Result result =
        manager.carryOut(
            new HoldGuests(
                guests, manager.declared().guests(), call.caller().actor().label(), now, until));
    for (int vmid : guests) {
      Hold held = result.held().get(vmid);
      call.output()
          .line(
              held == null
                  ? Objects.requireNonNull(result.left().get(vmid))
                  : sentence(call, held));
    }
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
