package pivm.simulator.config;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the simulator's tables from its resources. */
public final class Lines {
  private Lines() {}

  /** Returns the lines that are neither empty nor comments. */
  public static List<String> of(String name) {
    var stream = Lines.class.getResourceAsStream("/pivm/simulator/settings/" + name);
    if (stream == null) {
      throw new IllegalStateException(name + " is missing");
    }
    try (var lines = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
      return lines.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(name, e);
    }
  }
}
