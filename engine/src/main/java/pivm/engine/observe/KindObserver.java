package pivm.engine.observe;

import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.plan.KindPlanner;
import pivm.engine.model.plan.ObjectKind;

/** Compares the declared resources of one kind, other than guests, with the cluster. */
public interface KindObserver {

  ObjectKind kind();

  /**
   * Reads for {@link #observe} while the guests are still being read, and leaves Proxmox's errors
   * to it.
   */
  default void readAhead(ClusterOutline outline) {}

  /**
   * Reads the current state. Reading must take no more than a few seconds. Anything that can't be
   * read is reported as unknown in the plan.
   *
   * @throws pivm.proxmox.ProxmoxException if the cluster can't be reached or refuses the login
   * @throws InterruptedException if the thread is interrupted
   */
  KindPlanner observe(Inventory inventory) throws InterruptedException;
}
