package pivm.simulator.state;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the output of PIVM's upgrade script in a guest or on a node.
 *
 * @param startedMillis the time at which the system was started
 */
public record UpgradeScript(Cluster cluster, ContainerSystem system, long startedMillis) {
  private static final long RECENT_MILLIS = 3 * 3600 * 1000L;

  /** Runs a subcommand, and returns its exit code. */
  public int run(List<String> words, Consumer<String> out) {
    settle();
    switch (words.getFirst()) {
      case "probe" ->
          out.accept(
              "os "
                  + system.id()
                  + "\nversion 1\nname "
                  + system.name()
                  + "\nmanager "
                  + system.manager()
                  + "\n"
                  + recentUpgradeLine()
                  + (system.restart() == null ? "" : "restart " + system.restart() + "\n")
                  + (words.contains("pending") ? "pending " + system.newer().size() + "\n" : ""));
      case "begin" -> begin(words.get(1), words.size() > 8 ? words.get(8) : "", out);
      case "poll" -> poll(words.get(1), out);
      case "lost" -> {}
      case "restart" -> out.accept(system.restart() == null ? "" : system.restart() + "\n");
      case "services" -> system.services().forEach(name -> out.accept(name + "\n"));
      case "health" -> {
        out.accept(system.isHealthy() ? "health 0 \n" : "health 1 not well\n");
        return system.isHealthy() ? 0 : 1;
      }
      default -> {
        return 64;
      }
    }
    return 0;
  }

  private String recentUpgradeLine() {
    var upgrade = system.upgrade();
    boolean recent =
        upgrade != null
            && !running()
            && !died()
            && failure() == null
            && cluster.time().millis() - upgrade.beganMillis() < RECENT_MILLIS;
    return recent && upgrade != null ? "lately " + upgrade.name() + "\n" : "";
  }

  private void begin(String id, String command, Consumer<String> out) {
    var upgrade = system.upgrade();
    if (upgrade != null && !upgrade.name().equals(id) && running()) {
      out.accept("busy " + upgrade.name() + "\n");
      return;
    }
    if (upgrade == null || !upgrade.name().equals(id)) {
      Duration takes = cluster.tasks().paced(Duration.ofSeconds(system.seconds()));
      system.begin(id, cluster.time().millis(), takes);
      system.updateCommands().add(command);
      cluster.time().after(takes, () -> {});
    }
    out.accept("begun " + id + "\n");
  }

  public boolean running() {
    var upgrade = system.upgrade();
    return upgrade != null
        && startedMillis <= upgrade.beganMillis()
        && (system.trouble() == ContainerSystem.Trouble.HANGS
            || cluster.time().millis() - upgrade.beganMillis() < upgrade.takes().toMillis());
  }

  /** Updates the state of the upgrade to reflect the time that has passed. */
  private void settle() {
    boolean installs =
        switch (system.trouble()) {
          case NONE, LOSES_SERVICE, STOPS_DOCKER_CONTAINER -> system.isHealthy();
          default -> false;
        };
    var upgrade = system.upgrade();
    if (upgrade != null && installs && !died() && !running()) {
      String before = system.packages().get("libc6");
      system.finishUpgrade();
      if (!Objects.equals(before, system.packages().get("libc6"))
          && startedMillis <= upgrade.beganMillis()) {
        system.restart("libc6");
      }
    }
  }

  /** Returns true if the container was restarted during the upgrade. */
  private boolean died() {
    var upgrade = system.upgrade();
    return upgrade != null
        && startedMillis > upgrade.beganMillis()
        && startedMillis - upgrade.beganMillis() < upgrade.takes().toMillis();
  }

  private void poll(String id, Consumer<String> out) {
    var upgrade = system.upgrade();
    if (upgrade == null || !upgrade.name().equals(id)) {
      out.accept("state absent\n");
    } else if (died()) {
      out.accept("state died\n");
    } else if (running()) {
      out.accept("state running\n");
    } else {
      out.accept("state ended\n" + result(upgrade));
    }
  }

  private String result(ContainerSystem.Upgrade upgrade) {
    var text =
        new StringBuilder("= manager " + system.manager() + "\n= name " + system.name() + "\n");
    String failure = failure();
    text.append("= before ").append(upgrade.before().size()).append('\n');
    if (failure != null) {
      return text.append(failure).toString();
    }
    text.append("= security-known yes\n");
    text.append("= after ").append(system.packages().size()).append('\n');
    boolean any = false;
    for (Map.Entry<String, String> one : system.packages().entrySet()) {
      String before = upgrade.before().get(one.getKey());
      if (!one.getValue().equals(before)) {
        any = true;
        text.append("= package ").append(one.getKey()).append(' ');
        text.append(before).append(' ').append(one.getValue()).append('\n');
        if (system.fixes().contains(one.getKey())) {
          text.append("= security ").append(one.getKey()).append('\n');
        }
      }
    }
    if (system.restart() != null) {
      text.append("= reboot ").append(system.restart()).append('\n');
    }
    if (system.trouble() == ContainerSystem.Trouble.LOSES_SERVICE) {
      text.append(upgrade.services().contains("ssh") ? "= down ssh\n" : "= still-down ssh\n");
    }
    if (system.trouble() == ContainerSystem.Trouble.STOPS_DOCKER_CONTAINER) {
      text.append("= down docker:wiki:manual\n= service docker:wiki:manual\n");
    }
    text.append("= service cron\n= service dbus\n= service ssh\n");
    if (!command().isEmpty()) {
      text.append("= command ").append(command()).append('\n');
    }
    if (command().equals("false")) {
      return text
          + "| it went wrong\n= outcome failed\n= message its update command ended with 1\n";
    }
    return text.append(any ? "= outcome upgraded\n" : "= outcome current\n")
        .append("= message done\n")
        .toString();
  }

  /** Every update command succeeds, except {@code false}. */
  private String command() {
    return system.updateCommands().isEmpty() ? "" : system.updateCommands().getLast();
  }

  private @Nullable String failure() {
    if (system.manager().equals("none") && command().isEmpty()) {
      return "= outcome unsupported\n= message its system is not supported\n";
    }
    if (!system.isHealthy()) {
      return "= outcome unhealthy\n= message its health check fails already: not well\n";
    }
    return switch (system.trouble()) {
      case NONE, LOSES_SERVICE, STOPS_DOCKER_CONTAINER, REMOVES, HANGS, FULL_DISK -> null;
      case NO_NETWORK -> "= outcome no-network\n= message it has no default route, so no network\n";
      case NO_DNS -> "= outcome no-dns\n= message names can't be resolved in it\n";
      case NO_SPACE -> "= outcome no-space\n= message its disk is full\n";
      case LOCKED -> "= outcome locked\n= message another process has held the lock for 300 s\n";
      case BROKEN -> "= outcome broken\n= message dpkg was left unfinished in it\n";
      case FAILS -> "= outcome failed\n= message the upgrade failed: E: a script failed\n";
    };
  }
}
