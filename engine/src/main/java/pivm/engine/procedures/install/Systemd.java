package pivm.engine.procedures.install;

import java.io.IOException;

/** Controls a service manager. */
public interface Systemd {

  /** Reloads the unit files. */
  void reload() throws IOException;

  /**
   * Starts a unit.
   *
   * @throws IOException if this fails, with the service manager's message
   */
  void start(String unit) throws IOException;

  /** Returns true if a unit is started. */
  boolean isActive(String unit) throws IOException;

  /** Stops a unit; does nothing if it isn't running. */
  void stop(String unit) throws IOException;

  /**
   * Returns a substitute for systems without a service manager, such as another root folder or some
   * containers. On such systems, timers only start at the next boot.
   */
  static Systemd none() {
    return new Systemd() {
      @Override
      public void reload() {}

      @Override
      public void start(String unit) {}

      @Override
      public boolean isActive(String unit) {
        return false;
      }

      @Override
      public void stop(String unit) {}
    };
  }
}
