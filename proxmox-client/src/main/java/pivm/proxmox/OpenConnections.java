package pivm.proxmox;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * Lets writes use a connection that is already open, for when a firewall refuses new ones. The
 * server may close it at that very moment, so the caller has to cope with lost calls.
 */
public final class OpenConnections {
  private static final ScopedValue<Boolean> PREFERRED = ScopedValue.newInstance();

  private static final ScopedValue<Reservation> RESERVATION = ScopedValue.newInstance();

  /** Identifies a piece of work that has a connection to itself. */
  public static final class Reservation {
    private final List<Runnable> releases = new ArrayList<>();

    private Reservation() {}

    public void atEnd(Runnable release) {
      releases.add(release);
    }
  }

  private OpenConnections() {}

  /**
   * Sends this thread's calls over a connection of its own. Other threads can't occupy it, and
   * their failures don't move the work to another node.
   */
  public static <T, X extends Throwable> T reserved(ScopedValue.CallableOp<T, X> work) throws X {
    var reservation = new Reservation();
    try {
      return ScopedValue.where(PREFERRED, true).where(RESERVATION, reservation).call(work);
    } finally {
      reservation.releases.forEach(Runnable::run);
    }
  }

  /** Returns null outside {@link #reserved}. */
  public static @Nullable Reservation reservation() {
    return RESERVATION.isBound() ? RESERVATION.get() : null;
  }

  public static Json call(Proxmox proxmox, ApiCall call) {
    return ScopedValue.where(PREFERRED, true).call(() -> proxmox.call(call));
  }

  public static boolean arePreferred() {
    return PREFERRED.isBound();
  }
}
