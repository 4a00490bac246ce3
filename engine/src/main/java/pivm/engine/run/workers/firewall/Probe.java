package pivm.engine.run.workers.firewall;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.run.work.WorkContext;

/**
 * A new connection that is tried before and after a firewall changes.
 *
 * @param name journals store it: {@code port 22 of pve-1}
 * @param planned true if the plan said that it closes; only asked if it fails. Null if no plan may
 *     close it
 * @param connects false if it asks Proxmox about other machines' connections
 */
public record Probe(
    String name, Callable<Boolean> works, @Nullable BooleanSupplier planned, boolean connects) {
  public Probe(String name, Callable<Boolean> works, @Nullable BooleanSupplier planned) {
    this(name, works, planned, true);
  }

  /** Finds the connections that an operation may close. */
  public interface Source {
    List<Probe> of(FirewallOperation operation, WorkContext context);
  }

  public static Probe vital(String name, Callable<Boolean> works) {
    return new Probe(name, works, null);
  }
}
