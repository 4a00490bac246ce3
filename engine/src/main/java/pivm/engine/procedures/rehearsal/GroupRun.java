package pivm.engine.procedures.rehearsal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.observe.GuestLocation;
import pivm.engine.report.RehearsalText;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.proxmox.ProxmoxException;

/** Rehearses the guests of one step, and removes their copies whatever the result. */
final class GroupRun {

  /**
   * The prefix of the checkpoint that is written before a copy is created. The copy's VMID is
   * appended to this prefix.
   */
  static final String COPY_MARK_PREFIX = "copy ";

  private final RehearsalWorker parts;
  private final RehearsalOperation.Rehearse rehearsal;
  private final String node;
  private final WorkContext context;
  private final CopyNetwork network;
  private final List<String> messages = new ArrayList<>();
  private boolean failed;
  private boolean unknown;

  /** The dependency that didn't come back up. */
  private @Nullable String missing;

  GroupRun(
      RehearsalWorker parts,
      RehearsalOperation.Rehearse rehearsal,
      String node,
      WorkContext context) {
    this.parts = parts;
    this.rehearsal = rehearsal;
    this.node = node;
    this.context = context;
    this.network = CopyNetwork.of(parts.shell(), node, rehearsal);
  }

  WorkEnd run() throws IOException, InterruptedException {
    List<RehearsalOperation.Member> present = new ArrayList<>();
    for (RehearsalOperation.Member member : rehearsal.members()) {
      context.mark(COPY_MARK_PREFIX + member.copy());
      present.add(member);
      if (!attempt(member) && (member.needed() || context.stopping())) {
        break;
      }
      if (!member.needed()) {
        remove(present.removeLast());
      }
    }
    present.reversed().forEach(this::remove);
    network.drop();
    String message = String.join("; ", messages);
    return failed
        ? WorkEnd.failed(message)
        : unknown ? WorkEnd.skipped(message) : WorkEnd.done(message);
  }

  /** Returns false if the rehearsal gave no result for the guest. */
  private boolean attempt(RehearsalOperation.Member member) throws InterruptedException {
    try {
      rehearse(member);
      return true;
    } catch (ProxmoxException.Unreachable | ProxmoxException.NodeUnreachable away) {
      throw away;
    } catch (CopyRun.NotTried | IOException | ProxmoxException refused) {
      messages.add(member.name() + " was not rehearsed: " + refused.getMessage());
      unknown = true;
      failed |= !context.stopping();
      return false;
    }
  }

  private void rehearse(RehearsalOperation.Member member)
      throws CopyRun.NotTried, IOException, InterruptedException {
    var run = new CopyRun(parts.shell(), context, network, member, node);
    // The other dependencies may not need the guest that failed to come up, so they are still
    // rehearsed and get their own results.
    RehearsalResult result =
        missing == null || member.needed()
            ? run.run(parts.room(), rehearsal.storage())
            : run.failed("it depends on " + missing + ", which didn't come back up", List.of());
    parts.records().add(result);
    failed |= result.failed();
    if (missing == null && member.needed() && result.failed()) {
      missing = member.name();
    }
    RehearsalOperation.Trial trial = member.trial();
    if (trial == null) {
      messages.add(member.name() + " " + RehearsalText.result(result));
    } else {
      result = run.tried(trial, result);
      parts.records().trials().add(result);
      messages.add(member.name() + " " + RehearsalText.trial(result));
      failed |= result.failed();
      unknown |= !result.passed();
    }
    result.output().forEach(context::log);
  }

  private void remove(RehearsalOperation.Member member) {
    String problem =
        new CopyRemoval(context, parts.unlocker())
            .own(new GuestLocation(member.type(), member.copy(), node));
    if (problem != null) {
      messages.add(problem);
      failed = true;
    }
  }
}
