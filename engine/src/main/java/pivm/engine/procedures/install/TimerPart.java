package pivm.engine.procedures.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * The link that enables a timer or service, placed in the folder of the unit's systemd target. The
 * unit starts at the next boot, or when it is started explicitly.
 *
 * @param units the folder of unit files
 * @param name the unit's name: {@code pivm-drift.timer}
 */
public record TimerPart(Path units, String name, Systemd systemd) implements InstallPart {

  @Override
  public String type() {
    return "timer";
  }

  @Override
  public boolean respectsRemoval() {
    return true;
  }

  /** Returns true if a job's timer is enabled. */
  public static boolean isOn(InstallLayout layout, ScheduledJob job) {
    return new TimerPart(layout.at(InstallLayout.UNITS), job.timer(), Systemd.none()).isOn();
  }

  /** Returns true if the unit is enabled. */
  public boolean isOn() {
    return Files.exists(link(), LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns true if the unit is known to be disabled; false if that can't be determined. */
  boolean isOff() {
    return Files.notExists(link(), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public Inspection inspect() {
    return Inspection.of(isOn() ? State.THERE : State.MISSING);
  }

  private Path link() {
    return wants().resolve(name);
  }

  private Path wants() {
    return units.resolve(name.endsWith(".timer") ? InstallLayout.WANTS : InstallLayout.SERVICES);
  }

  @Override
  public void make() throws IOException {
    Files.createDirectories(wants());
    Files.createSymbolicLink(link(), Path.of(InstallLayout.UNITS).resolve(name));
  }

  @Override
  public String remove() throws IOException {
    Files.deleteIfExists(link());
    systemd.stop(name);
    return "";
  }
}
