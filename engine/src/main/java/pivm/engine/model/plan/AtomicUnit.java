package pivm.engine.model.plan;

/**
 * Names what is changed completely or not at all: a guest, a node's network, a node's update, or
 * the object of a single step.
 */
public final class AtomicUnit {
  private AtomicUnit() {}

  public static String of(Step step) {
    if (step.onGuest()) {
      return "guest/" + step.vmid();
    }
    return step.operation() instanceof Work work && work.kind().ofNode()
        ? work.kind() + "/" + step.node()
        : step.id();
  }
}
