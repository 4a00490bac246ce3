package pivm.engine.answers;

import pivm.engine.answers.viewer.Visibility;
import pivm.engine.plan.ClusterSession;

/**
 * A question about a cluster. Its answer is a record whose values are already interpreted, and
 * which holds only what the viewer may see. Front ends choose the words and the layout.
 */
public interface Query<R> {
  R answer(ClusterSession cluster, Visibility viewer) throws InterruptedException;

  /** A question whose answer waits for no other thread. */
  interface Brief<R> extends Query<R> {
    @Override
    R answer(ClusterSession cluster, Visibility viewer);
  }
}
