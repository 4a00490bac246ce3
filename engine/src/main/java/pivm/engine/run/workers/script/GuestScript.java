package pivm.engine.run.workers.script;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.InsideProbe;
import pivm.engine.text.PackagedText;

/**
 * A script whose subcommands run inside guests. Two scripts are assembled from the same parts: one
 * upgrades a system, and the other sets up a new one.
 */
public final class GuestScript {
  private static final Duration LONGEST = Duration.ofSeconds(60);

  /** Sealing does its work within one call. */
  private static final Duration LONGEST_SEAL = Duration.ofMinutes(5);

  /** Name of the upgrade script in a container's process list. */
  public static final String NAME = "pivm-patch";

  /** Name of the setup script in a guest's process list. */
  public static final String SETUP_NAME = "pivm-setup";

  /**
   * The parts of the upgrade script: common functions, one part for each package manager, the job
   * control, an entry's own command, and the upgrade itself.
   */
  static final List<String> PARTS =
      List.of(
          "common",
          InsideProbe.FACTS,
          "apt",
          "apk",
          "dnf",
          "pacman",
          "zypper",
          "work",
          "command",
          "upgrade",
          "verbs");

  static final List<String> SETUP_PARTS =
      List.of(
          "common",
          InsideProbe.FACTS,
          "apt",
          "apk",
          "dnf",
          "pacman",
          "zypper",
          "work",
          "setup",
          "verbs");

  /** Holds the scripts' texts. They are read on first use, since most commands run no script. */
  private static final class Texts {
    static final String UPGRADE = read(PARTS);
    static final String SETUP = read(SETUP_PARTS);
  }

  public static final GuestScript UPGRADE = new GuestScript(NAME, () -> Texts.UPGRADE, LONGEST);

  /** Sets up a new system. */
  public static final GuestScript SETUP = new GuestScript(SETUP_NAME, () -> Texts.SETUP, LONGEST);

  /** Prepares a system for being cloned. */
  public static final GuestScript SEAL =
      new GuestScript("pivm-seal", () -> read(List.of("seal")), LONGEST_SEAL);

  private final String name;
  private final Supplier<String> text;
  private final Duration limit;

  private GuestScript(String name, Supplier<String> text, Duration limit) {
    this.name = name;
    this.text = text;
    this.limit = limit;
  }

  public String text() {
    return text.get();
  }

  public static String upgradeText() {
    return Texts.UPGRADE;
  }

  /** Concatenates the parts. Each part can use the functions defined in earlier ones. */
  public static String read(List<String> parts) {
    return parts.stream()
        .map(part -> PackagedText.of(GuestScript.class, part + ".sh"))
        .collect(Collectors.joining());
  }

  /** Returns the command that runs a subcommand. */
  public GuestShell.Command command(String... words) {
    return GuestShell.Command.script(name, text(), limit, words);
  }
}
