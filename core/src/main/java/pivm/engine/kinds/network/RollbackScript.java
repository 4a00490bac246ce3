package pivm.engine.kinds.network;

import java.util.List;
import java.util.stream.Stream;
import pivm.engine.text.PackagedText;
import pivm.engine.text.Worded;

/** The variants of the script behind {@link NetworkRollback}, by what they restore. */
public enum RollbackScript implements Worded {
  NETWORK,
  FIREWALL,
  SYSTEM;

  public String text() {
    String common = read("back.sh");
    return this == NETWORK
        ? common
        : common
            .replace("\nwhat=network\n", "\nwhat=" + word() + "\n")
            .replace("# A variant's own functions go here.\n", read("back-" + word() + ".sh"));
  }

  private static String read(String name) {
    return PackagedText.of(RollbackScript.class, name);
  }

  /**
   * The command that installs the script (from standard input), saves the file and starts the
   * timer.
   */
  public List<String> arm(int seconds, String id, String... more) {
    return Stream.concat(
            Stream.of(
                "sh", "-c", installing(""), "pivm-" + word(), "arm", Integer.toString(seconds), id),
            Stream.of(more))
        .toList();
  }

  String installing(String root) {
    return "umask 077; mkdir -p DIR && cat >DIR/back.sh.part && mv -f DIR/back.sh.part DIR/back.sh && exec sh DIR/back.sh \"$@\""
        .replace("DIR", root + "/var/lib/pivm/" + word() + "-back");
  }

  /**
   * Returns the command that runs any subcommand other than {@code arm}. The command reads the
   * script from standard input.
   */
  public List<String> command(String... words) {
    return Stream.concat(
            this == NETWORK
                ? Stream.of("sh", "-s", "--")
                : Stream.of("sh", "-c", "exec sh -s -- \"$@\"", "pivm-" + word()),
            Stream.of(words))
        .toList();
  }
}
