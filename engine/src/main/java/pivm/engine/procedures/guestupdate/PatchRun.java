package pivm.engine.procedures.guestupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.observe.GuestLocation;
import pivm.engine.procedures.guestupdate.PatchRecords.Entry;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.script.GuestScript;
import pivm.engine.run.workers.script.GuestSession;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.NodeShell;

/** The state shared by all steps of a run. Thread-safe. */
final class PatchRun {
  private final NodeShell shell;
  private final PatchRecords records;
  private final Instant start;

  /** The results of this run, by VMID. */
  private final Map<Integer, PatchResult> results = new ConcurrentHashMap<>();

  private final Map<Integer, String> names = new ConcurrentHashMap<>();
  private final Map<Integer, Instant> begins = new ConcurrentHashMap<>();

  /**
   * @param start start time of the run, to distinguish its snapshots from older ones
   */
  PatchRun(NodeShell shell, PatchRecords records, Instant start) {
    this.shell = shell;
    this.records = records;
    this.start = start;
  }

  Instant start() {
    return start;
  }

  GuestSession guest(WorkContext context, PatchOperation work, String node) {
    return new GuestSession(
        GuestScript.UPGRADE, shell, context, new GuestLocation(work.type(), work.vmid(), node));
  }

  /**
   * Returns the result that this run has recorded for the guest; null if the guest hasn't been
   * patched yet.
   */
  @Nullable PatchResult result(int vmid) {
    return results.get(vmid);
  }

  /**
   * Stores a guest's result and replaces any earlier result for that guest from the same run.
   *
   * @param since start time of the work. For a restart, this is the start of the preceding upgrade
   */
  void keep(PatchResult result, GuestSession guest, Instant since, WorkContext context) {
    int vmid = guest.vmid();
    results.put(vmid, result);
    Instant now = context.now();
    Duration took = Duration.between(begins.computeIfAbsent(vmid, _ -> since), now);
    String failed =
        records.add(
            new Entry(guest.type(), vmid, name(vmid, context), guest.node(), now, took, result),
            guest.log());
    if (failed != null) {
      context.remark(failed);
    }
  }

  /** A result is kept even if the guest's name can't be read. */
  private String name(int vmid, WorkContext context) {
    try {
      if (!names.containsKey(vmid)) {
        context.observer().listed().forEach(guest -> names.put(guest.vmid(), guest.name()));
      }
      return names.getOrDefault(vmid, "");
    } catch (ProxmoxException unread) {
      return "";
    }
  }

  /**
   * @param next what a failure's message ends with
   */
  static WorkEnd end(PatchResult result, String next) {
    return switch (result.outcome()) {
      case UNSUPPORTED, REFUSED -> WorkEnd.refused(result.summary());
      case LOCKED -> WorkEnd.skipped(result.summary() + "; run again later");
      default ->
          result.good() ? WorkEnd.done(result.summary()) : WorkEnd.failed(result.summary() + next);
    };
  }
}
