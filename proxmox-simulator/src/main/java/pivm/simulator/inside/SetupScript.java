package pivm.simulator.inside;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.ContainerSystem;
import pivm.simulator.state.ContainerSystem.Setup;
import pivm.simulator.state.ContainerSystem.Trouble;

/** Simulates the script that sets up a new guest. */
final class SetupScript {

  /** A script that consists of exactly these two lines fails; any other script succeeds. */
  private static final Pattern FAILURE = Pattern.compile("echo (.*)\nexit ([1-9]\\d*)\n");

  private final GuestProcess process;
  private final ContainerSystem system;

  SetupScript(GuestProcess process) {
    this.process = process;
    this.system = process.guest().system();
  }

  int run(List<String> words) {
    switch (words.getFirst()) {
      case "begin" -> {
        byte[] script = process.read();
        if (script == null) {
          return GuestProcess.WAITS;
        }
        process.out(begin(words, new String(script, StandardCharsets.UTF_8)));
      }
      case "poll" -> process.out(poll(words.get(1)));
      case "missed" ->
          process.out(
              find(words.get(1)) == null ? "cloud-init has ended without it (status: done)\n" : "");
      default -> {
        return 64;
      }
    }
    return 0;
  }

  private String begin(List<String> words, String script) {
    String id = words.get(1);
    if (running()) {
      return "busy " + system.setups().getLast().name() + "\n";
    }
    if (find(id) == null) {
      List<String> packages = words.get(4).isEmpty() ? List.of() : List.of(words.get(4).split(" "));
      long now = process.cluster().time().millis();
      system.setups().add(new Setup(id, now, packages, script));
    }
    return "begun " + id + "\n";
  }

  private @Nullable Setup find(String id) {
    return system.setups().stream().filter(one -> one.name().equals(id)).findFirst().orElse(null);
  }

  /** Returns true if a set-up is in progress. */
  boolean running() {
    if (system.setups().isEmpty()) {
      return false;
    }
    Setup last = system.setups().getLast();
    return process.guest().startedMillis() <= last.beganMillis()
        && process.cluster().time().millis() - last.beganMillis() < system.seconds() * 1000;
  }

  private String poll(String id) {
    Setup setup = find(id);
    if (setup == null) {
      return "state absent\n";
    }
    if (setup.equals(system.setups().getLast()) && running()) {
      return "state running\n";
    }
    long started = process.guest().startedMillis() - setup.beganMillis();
    if (started > 0 && started < system.seconds() * 1000) {
      return "state died\n";
    }
    if (system.trouble() == Trouble.NO_NETWORK && !setup.packages().isEmpty()) {
      return """
      state ended
      | + apt-get update
      = outcome no-network
      = message it has no default route, so no network
      """;
    }
    Matcher failure = FAILURE.matcher(setup.script());
    if (failure.find()) {
      String reason = failure.group(1);
      return "state ended\n| + the script\n| "
          + reason
          + "\n= outcome failed\n= message its script ended with "
          + failure.group(2)
          + ": "
          + reason
          + "\n";
    }
    for (String one : setup.packages()) {
      system.install(one);
    }
    return "state ended\n| + installed "
        + String.join(" ", setup.packages())
        + "\n= outcome done\n= message \n";
  }

  /** Answers like the script that removes a future template's machine id and host keys. */
  String seal() {
    if (system.setups().isEmpty()
        || !poll(system.setups().getLast().name()).contains("outcome done")) {
      return "unfinished";
    }
    system.seal();
    return "sealed";
  }
}
