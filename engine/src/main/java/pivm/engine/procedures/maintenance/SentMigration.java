package pivm.engine.procedures.maintenance;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import pivm.engine.procedures.node.NodeUpdate.Guest;
import pivm.engine.run.lock.WorkThreads;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/**
 * A migration in progress. The API returns a task immediately, but a command run on a node only
 * returns when the migration has finished, and may not report a task. The call is therefore sent
 * from a separate thread.
 *
 * @param partners the guests that HA moves along
 */
record SentMigration(
    Guest guest, String target, List<Integer> partners, ApiCall call, FutureTask<Json> answer) {
  private static final int ANSWER_SECONDS = 3;

  static SentMigration send(Proxmox proxmox, Guest guest, String target, List<Integer> partners) {
    ApiCall plain = ApiCall.post(guest.path() + "/migrate").with("target", target);
    ApiCall call =
        guest.vm()
            ? plain.with("online", true).with("with-local-disks", true)
            : plain.with("restart", true);
    var answer = new FutureTask<>(() -> proxmox.call(call));
    WorkThreads.start("migrate " + guest.vmid(), answer);
    try {
      answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException later) {
      // The result is retrieved in task().
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return new SentMigration(guest, target, partners, call, answer);
  }

  /**
   * Returns false if the task's state is unknown. That case is handled later, when PIVM waits for
   * the task.
   */
  boolean runs(Proxmox proxmox) {
    if (!answer.isDone()) {
      return true;
    }
    try {
      Upid task = task();
      return task != null
          && "running"
              .equals(
                  proxmox
                      .call(
                          ApiCall.get(
                              "/nodes/" + task.node() + "/tasks/" + task.text() + "/status"))
                      .asObject()
                      .text("status"));
    } catch (ProxmoxException unknown) {
      return false;
    }
  }

  /**
   * Waits for the answer.
   *
   * @return null if a command has already run the task to completion
   * @throws ProxmoxException if the call has failed
   */
  @Nullable Upid task() {
    try {
      return Upid.parse(answer.get().asText());
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ProxmoxException.Unreachable(
          call, "interrupted while " + guest.subject() + " was being migrated", true, interrupted);
    }
  }
}
