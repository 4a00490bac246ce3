package pivm.engine.run;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.AccessSteps;
import pivm.engine.run.lock.LockedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.FileUpload;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;

/**
 * A step's connection, which only passes writes below {@code /access} on to the sender that is
 * allowed for that step.
 *
 * @param sender null to refuse them
 */
record AccessWrites(Proxmox proxmox, @Nullable Proxmox sender) implements Proxmox {

  /** A re-created guest only gets the entries back that it had, so that takes no person. */
  static Proxmox of(Step step, RunContext run) {
    Proxmox usual = run.connection().proxmox();
    Proxmox sender = run.guard().accessSender(step);
    return step.operation() instanceof ReattachOperation
        ? usual
        : new AccessWrites(usual, sender == null ? null : LockedProxmox.under(run.lock(), sender));
  }

  private Proxmox route(ApiCall call) {
    if (!AccessSteps.isWrite(call)) {
      return proxmox;
    }
    if (sender == null) {
      throw new ProxmoxException.Forbidden(
          call, "only a person's own login may send this change to access", false);
    }
    return sender;
  }

  @Override
  public Response answer(ApiCall call) {
    return route(call).answer(call);
  }

  @Override
  public Response answer(ApiCall call, Consumer<String> lines) {
    return route(call).answer(call, lines);
  }

  @Override
  public Response upload(ApiCall call, FileUpload file) {
    return route(call).upload(call, file);
  }

  @Override
  public void close() {
    proxmox.close();
  }
}
