package pivm.simulator.inside;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.Guest;
import pivm.simulator.state.GuestFile;
import pivm.simulator.state.LookScript;
import pivm.simulator.state.UpgradeScript;

/** PIVM's scripts, which get the answer that a real system would give. */
final class GuestScripts {
  private final GuestProcess process;
  private final Guest guest;
  private final ContainerSystem system;

  GuestScripts(GuestProcess process) {
    this.process = process;
    this.guest = process.guest();
    this.system = guest.system();
  }

  /**
   * Returns the script of {@code sh -c TEXT NAME WORDS…}; null if it isn't one of PIVM's.
   *
   * @see GuestProcess#WAITS
   */
  @Nullable IntSupplier of(String name, String text, List<String> words) {
    return switch (name) {
      case "pivm-patch" -> () -> polls(words) ? GuestProcess.WAITS : upgrade(words);
      case "pivm-setup" -> () -> polls(words) ? GuestProcess.WAITS : setup().run(words);
      case "pivm-seal" -> () -> print(setup().seal() + "\n");
      case "pivm-inside" -> () -> print(inside(words) + "\n");

      case LookScript.NAME -> () -> print(new LookScript(process.cluster(), guest).run(words));
      case "pivm-try-upgrade" -> this::tryUpgrade;
      case "pivm-health" -> () -> system.isHealthy() && !guest.isUnhealthy() ? 0 : 1;
      case "pivm-partitions" -> () -> print(partitions());
      case "pivm-grow" -> () -> grow(text);
      case "pivm-stop" -> () -> stop(Long.parseLong(words.getFirst()));
      case "pivm-file" -> () -> new FileScript(process).run(words);
      case "pivm-tree" -> () -> new TreeScript(process).run(words);
      case "pivm-stage" -> () -> stage(words.getFirst());
      case "pivm-script" -> ShellScript.onInput(process, words);
      case "pivm-restart" ->
          Programs.of(process, List.of("systemctl", "restart", words.getFirst()));
      case "pivm-spool" -> Programs.of(process, words.subList(2, words.size()));
      case "pivm-staged" -> staged(words);
      default -> null;
    };
  }

  private int print(String text) {
    process.out(text);
    return 0;
  }

  private UpgradeScript upgrade() {
    return new UpgradeScript(process.cluster(), system, guest.startedMillis());
  }

  private int upgrade(List<String> words) {
    if (words.getFirst().equals("begin") && system.trouble() == ContainerSystem.Trouble.FULL_DISK) {
      process.err(
          "mkdir: cannot create directory '/var/lib/pivm-patch': No space left on device\n"
              .getBytes(StandardCharsets.UTF_8));
      return 1;
    }
    return upgrade().run(words, process::out);
  }

  private SetupScript setup() {
    return new SetupScript(process);
  }

  /** {@code poll ID SEEN SECONDS} waits for the end of the work, but no longer than that. */
  private boolean polls(List<String> words) {
    return words.getFirst().equals("poll")
        && process.waits(
            upgrade().running() || setup().running(),
            Duration.ofSeconds(Long.parseLong(words.get(3))));
  }

  /** {@code check TCP WEB PATH COMMAND}. */
  private String inside(List<String> words) {
    if (!words.get(4).isEmpty() && !system.isHealthy()) {
      return "fails its health command exits with 1";
    }
    for (String port : words.subList(1, 3)) {
      if (!port.isEmpty() && !system.listens(Integer.parseInt(port))) {
        return "fails port " + port + " doesn't answer";
      }
    }
    return "ok";
  }

  private int tryUpgrade() {
    if (system.trouble() == ContainerSystem.Trouble.FAILS) {
      process.out("E: Sub-process /usr/bin/dpkg returned an error code (1)\n");
      return 1;
    }
    process.out(system.newer().size() + "\n");
    system.install();
    return 0;
  }

  private String partitions() {
    return system.isRootOnLvm()
        ? "sda1/start:2048\nsda2/start:2099200\nsda2/holders/dm-0/dm/uuid:LVM-simulated\n"
        : "sda1/start:262144\nsda14/start:2048\nsda15/start:8192\n";
  }

  private int grow(String commands) {
    if (!system.isRootOnLvm()
        && guest.unusedDisk() > 0
        && commands.contains("growpart /dev/sda 1 && resize2fs /dev/sda1")) {
      guest.growFileSystem();
    }
    return 0;
  }

  private int stop(long pid) {
    var spawned = system.processes().get(pid);
    if (spawned != null) {
      spawned.stop();
    }
    return 0;
  }

  private int stage(String path) {
    byte[] piece = process.read();
    if (piece == null) {
      return GuestProcess.WAITS;
    }
    system.files().put(path, system.files().getOrDefault(path, GuestFile.EMPTY).plus(piece));
    return 0;
  }

  private IntSupplier staged(List<String> words) {
    GuestFile file = system.files().remove(words.getFirst());
    process.input(file == null ? new byte[0] : file.bytes());
    return Programs.of(process, words.subList(1, words.size()));
  }
}
