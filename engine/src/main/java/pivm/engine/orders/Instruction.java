package pivm.engine.orders;

import java.io.IOException;

/** An order that needs no plan, since it only changes PIVM's own records or the manifests. */
public interface Instruction<R> {
  R carryOut(ClusterManager manager) throws IOException, InterruptedException;

  /** One that writes no manifest and waits for nothing. */
  interface Brief<R> extends Instruction<R> {
    @Override
    R carryOut(ClusterManager manager);
  }
}
