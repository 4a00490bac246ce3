package pivm.engine.run.workers.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.firewall.order.FirewallEdits;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.FirewallOperation.WayBack;
import pivm.engine.observe.GuestLocation;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.firewall.EditSender.Stopped;
import pivm.proxmox.OpenConnections;
import pivm.proxmox.ProxmoxException;

/** One step: sends its edits, tries new connections, and then keeps or reverts the change. */
final class GuardedChange {
  private static final String WORKED = "worked: ";
  private static final String ENABLE = "enable";
  private static final String DIFFERS =
      "it differs from the plan, so somebody else may have changed it during the run";

  private final FirewallOperation work;
  private final String node;
  private final WorkContext context;
  private final EditSender sender;
  private final NodeTimers timers;
  private final FirewallConfig before;
  private final FirewallConfig after;

  /** True if all edits were sent, and nothing is known to differ. */
  private boolean complete;

  GuardedChange(FirewallOperation work, String node, WorkContext context, NodeTimers timers) {
    this.work = work;
    this.node = node;
    this.context = context;
    this.timers = timers;
    sender = new EditSender(context, work.scope(), work.scope().path(work.type(), node));
    before = FirewallDraft.rewritten(work.before());
    after = FirewallDraft.after(before, work.edits());
  }

  /**
   * @param writers limits how many steps read and write at once
   */
  WorkEnd run(Probe.Source probes, Semaphore writers) throws InterruptedException {
    List<Probe> all;
    writers.acquire();
    try {
      all = probes.of(work, context);
    } finally {
      writers.release();
    }
    return all.isEmpty() || work.wayBack() == WayBack.TIMER
        ? change(all, writers)
        : OpenConnections.reserved(() -> change(all, writers));
  }

  private WorkEnd change(List<Probe> probes, Semaphore writers) throws InterruptedException {
    List<Probe> working;
    String stopped;
    writers.acquire();
    try {
      FirewallConfig found = sender.read();
      if (!work.fresh() && !asStored(found).equals(before)) {
        return found.equals(after)
            ? WorkEnd.done(subject() + " is already as planned")
            : WorkEnd.refused(
                subject() + " was changed by somebody else after the plan was made; plan again");
      }
      working = new ArrayList<>(probes);
      working.removeAll(new HashSet<>(new ProbeRunner(context, false).failing(working)));
      if (!working.isEmpty()) {
        context.mark(WORKED + working.stream().map(Probe::name).collect(Collectors.joining("; ")));
      }
      stopped = write(found);
      complete = stopped == null;
      if (work.vmid() != 0 && isGone()) {
        return WorkEnd.failed("guest " + work.vmid() + " was destroyed during the run; plan again");
      }
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      if (!sender.wrote() || work.wayBack() == WayBack.NOT_NEEDED) {
        throw lost;
      }
      return revert(String.valueOf(lost.getMessage()));
    } finally {
      writers.release();
    }
    return finish(sender.wrote() ? working : List.of(), stopped);
  }

  /** Finishes what an interrupted step has left open, without sending its remaining edits. */
  WorkEnd resume(Probe.Source probes, List<String> marks) throws InterruptedException {
    if (!timers.revert() && timers.mayStillFire()) {
      return WorkEnd.unsettled(lastWords());
    }
    timers.forget();
    if (work.vmid() != 0 && isGone()) {
      return WorkEnd.refused("guest " + work.vmid() + " no longer exists");
    }
    tidy();
    FirewallConfig found = sender.read();
    if (work.wayBack() == WayBack.TRIAL_MINUTE && !found.equals(after) && !found.equals(before)) {
      return revert("the run was interrupted");
    }
    if (found.equals(before) && !found.equals(after)) {
      return WorkEnd.refused(subject() + " is as it was before the run");
    }
    Set<String> worked =
        marks.stream()
            .filter(mark -> mark.startsWith(WORKED))
            .flatMap(mark -> Stream.of(mark.substring(WORKED.length()).split("; ")))
            .collect(Collectors.toSet());
    String broken =
        broken(
            worked.isEmpty()
                ? List.of()
                : probes.of(work, context).stream()
                    .filter(one -> worked.contains(one.name()))
                    .toList());
    return broken != null
        ? revert(broken)
        : found.equals(work.after(found))
            ? done()
            : WorkEnd.refused(subject() + " is partly changed; the next plan has the rest");
  }

  /** Spells a configuration as the operation stores it. */
  private static FirewallConfig asStored(FirewallConfig config) {
    return FirewallFile.stored(FirewallFile.lines(config));
  }

  private String subject() {
    return "the " + work.subject();
  }

  private WorkEnd done() {
    return WorkEnd.done(work.subject() + " changed");
  }

  /** Returns why not all edits were sent; null if they were. */
  private @Nullable String write(FirewallConfig found) throws InterruptedException {
    try {
      if (work.wayBack() == WayBack.TIMER) {
        timers.arm(work.scope());
      }
      sender.send(found, edits(found), this::checkpoint);
      // The wait and the probes get the full time.
      timers.renew();
      // By commands, reading all lists can outlast the timers, so it follows their confirmation.
      return work.wayBack() == WayBack.TRIAL_MINUTE
              || work.wayBack() == WayBack.TIMER
              || asStored(sender.read()).equals(work.after(asStored(found)))
          ? null
          : DIFFERS;
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable lost) {
      throw lost;
    } catch (Stopped | ProxmoxException stop) {
      tidy();
      return String.valueOf(stop.getMessage()).strip();
    }
  }

  /** For any {@code enable} above 1, Proxmox stores the time and counts a minute from then. */
  private List<FirewallEdit> edits(FirewallConfig found) {
    if (work.wayBack() == WayBack.TRIAL_MINUTE) {
      var options = new HashMap<>(work.edits().getFirst().options());
      options.put(ENABLE, "2");
      return List.of(FirewallEdit.setting(options));
    }
    return work.fresh() ? FirewallEdits.between(found, work.after(found)) : work.edits();
  }

  private void checkpoint() throws Stopped, InterruptedException {
    if (context.stopping()) {
      throw new Stopped("the run was stopped");
    }
    timers.renewIfDue();
  }

  private void tidy() throws InterruptedException {
    try {
      FirewallConfig found = sender.read();
      sender.send(found, FirewallEdits.tidying(work, found));
    } catch (Stopped | ProxmoxException failed) {
      context.log("a disabled rule may be left until the next run: " + failed.getMessage());
    }
  }

  /** Proxmox writes rules for any VMID, and the next guest with that VMID would get them. */
  private boolean isGone() throws InterruptedException {
    if (context.observer().guest(new GuestLocation(work.type(), work.vmid(), node)) != null) {
      return false;
    }
    try {
      FirewallConfig left = sender.read();
      sender.send(left, FirewallEdits.between(left, FirewallConfig.EMPTY));
    } catch (Stopped | ProxmoxException failed) {
      context.remark("/etc/pve/" + work.scope().file() + " may be left: " + failed.getMessage());
    }
    return true;
  }

  private WorkEnd finish(List<Probe> working, @Nullable String stopped)
      throws InterruptedException {
    String problem = broken(working);
    if (problem == null) {
      problem =
          work.wayBack() == WayBack.TRIAL_MINUTE && stopped == null ? endTrial() : timers.confirm();
    }
    if (problem != null) {
      return revert(problem);
    }
    if (stopped == null) {
      return work.wayBack() == WayBack.TIMER ? checkConfirmed() : done();
    }
    if (sender.wrote()) {
      return notAsPlanned(stopped);
    }
    String unchanged = subject() + " wasn't changed: " + stopped;
    // Unlike somebody else's edit, a node without a timer isn't cured by planning again.
    return timers.failedToStart() ? WorkEnd.failed(unchanged) : WorkEnd.refused(unchanged);
  }

  /** Returns which connections no longer work, after a second try; null if all do. */
  private @Nullable String broken(List<Probe> working) throws InterruptedException {
    var runner = new ProbeRunner(context, !working.isEmpty() && work.wayBack() != WayBack.TIMER);
    if (work.awaited() || !working.isEmpty()) {
      runner.awaitEnforcement();
    }
    List<Probe> failing = runner.failing(runner.failing(working));
    return arePlanned(failing)
        ? null
        : "new connections to "
            + failing.stream().map(Probe::name).collect(Collectors.joining(", "))
            + " failed";
  }

  /** Asking takes calls, so it isn't tried during a lock-out. */
  private boolean arePlanned(List<Probe> failing) throws InterruptedException {
    if (failing.stream().anyMatch(one -> one.planned() == null)) {
      return false;
    }
    try {
      for (Probe one : failing) {
        timers.renewIfDue();
        if (!Objects.requireNonNull(one.planned()).getAsBoolean()) {
          return false;
        }
      }
      return true;
    } catch (Stopped late) {
      return false;
    }
  }

  /** A node that restarts reverts at once, so the first node's confirmation isn't enough. */
  private WorkEnd checkConfirmed() throws InterruptedException {
    FirewallConfig found = asStored(sender.read());
    if (found.equals(after)) {
      return done();
    }
    return found.equals(before)
        ? revert("a node's timer ended before the change was confirmed")
        : notAsPlanned(DIFFERS);
  }

  private WorkEnd notAsPlanned(String why) {
    return WorkEnd.failed(subject() + FirewallOperation.NOT_AS_PLANNED + why + "; plan again");
  }

  private @Nullable String endTrial() throws InterruptedException {
    try {
      FirewallConfig options = sender.read(FirewallEdit.OPTIONS).config();
      if (!options.isOn(ENABLE, false)) {
        return "it was off again before the change could be confirmed";
      }
      sender.send(options, List.of(FirewallEdit.setting(Map.of(ENABLE, "1"))));
      return null;
    } catch (Stopped | ProxmoxException failed) {
      return "the change couldn't be confirmed: " + failed.getMessage();
    }
  }

  private WorkEnd revert(String why) throws InterruptedException {
    String cause = why + " after " + subject() + " was changed";
    try {
      if (!timers.areRunning()) {
        sendBack();
      } else if (!timers.revert()) {
        return WorkEnd.unsettled(cause + ". " + lastWords());
      }
    } catch (Stopped changed) {
      return WorkEnd.failed(
          cause + ". It wasn't reverted, because " + changed.getMessage() + ". " + lastWords());
    } catch (ProxmoxException cutOff) {
      return WorkEnd.unsettled(
          cause + ". It couldn't be reverted: " + cutOff.getMessage() + ". " + lastWords());
    }
    new ProbeRunner(context, work.wayBack() != WayBack.TIMER).awaitEnforcement();
    return WorkEnd.failed(subject() + " was reverted: " + why);
  }

  /** Avoids reading the whole configuration, which takes more connections than may be open. */
  private void sendBack() throws Stopped, InterruptedException {
    if (work.wayBack() == WayBack.TRIAL_MINUTE) {
      var old = new HashMap<>(work.edits().getFirst().options());
      old.replaceAll((name, _) -> before.options().getOrDefault(name, ""));
      sender.send(sender.read(FirewallEdit.OPTIONS).config(), List.of(FirewallEdit.setting(old)));
      return;
    }
    FirewallConfig found = complete ? after : sender.read();
    List<FirewallEdit> edits = FirewallEdits.back(before, work.edits(), found);
    if (edits == null) {
      throw EditSender.changedMeanwhile();
    }
    sender.send(found, edits);
  }

  private String lastWords() {
    return switch (work.wayBack()) {
      case TRIAL_MINUTE -> "The firewall turns itself off within 70 seconds; then run pivm resume";
      case TIMER -> "A timer on each node reverts the change within a minute; then run pivm resume";
      case NONE, NOT_NEEDED ->
          "To get back in, log in at a node's console, set enable: 0 under [OPTIONS] in /etc/pve/"
              + work.scope().file()
              + ", correct the manifest and run pivm apply. If the file is read-only, first run pve-firewall stop on each node, and pve-firewall start afterwards";
    };
  }
}
