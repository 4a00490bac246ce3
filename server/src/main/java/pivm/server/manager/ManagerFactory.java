package pivm.server.manager;

import java.io.IOException;
import java.io.UncheckedIOException;
import pivm.engine.orders.Manager;
import pivm.engine.rails.Actor;
import pivm.server.service.LoggedInUser;

/** Opens the cluster's manager for the acting user, with the current manifests. */
@FunctionalInterface
public interface ManagerFactory {
  Manager open(Actor actor) throws InterruptedException;

  /** One use of a manager. */
  interface Use<R> {
    R of(Manager manager) throws IOException, InterruptedException;
  }

  /** Uses a manager in a logged-in user's name. */
  default <R> R as(LoggedInUser visitor, Use<R> use) {
    try (Manager manager = open(new Actor.Human(visitor.user()))) {
      return use.of(manager);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }
}
