package pivm.engine.observe.preflight;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.ParentProcesses;
import pivm.engine.model.lockout.Approver;

/** Finds the SSH connection through which PIVM was started. */
public final class SshSession {
  private static final String VARIABLE = "SSH_CONNECTION";

  private SshSession() {}

  /** Returns null if there is none, or it can't be found. */
  public static @Nullable Approver find(Map<String, String> environment) {
    String value = environment.get(VARIABLE);
    if (value == null) {
      value = environment.containsKey("SUDO_USER") ? inherited() : "";
    }
    List<String> words = List.of(value.strip().split("\\s+"));
    return words.size() == 4 && words.get(3).matches("\\d{1,5}")
        ? Approver.of(words.get(0), words.get(2), Integer.parseInt(words.get(3)), false)
        : null;
  }

  /** sudo removes the variable, but the processes above it still have it. */
  private static String inherited() {
    return ParentProcesses.all()
        .flatMap(SshSession::variables)
        .filter(one -> one.startsWith(VARIABLE + "="))
        .map(one -> one.substring(VARIABLE.length() + 1))
        .findFirst()
        .orElse("");
  }

  private static Stream<String> variables(ProcessHandle process) {
    try {
      return Stream.of(
          Files.readString(
                  Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1)
              .split("\0"));
    } catch (IOException unreadable) {
      return Stream.of();
    }
  }
}
