package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A minimal Java program, started with the same JVM options as PIVM. It has its own start-up cache.
 * Durations of short commands are given relative to this program's run time, so that they can be
 * compared between machines.
 */
final class MinimalProgram {
  private static final List<String> FLAGS =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-Xmx2g",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          "-XX:TieredStopAtLevel=1",
          "-Xmn16m");
  private static final String SOURCE =
      "public class Smallest { public static void main(String[] a) { System.out.println(1); } }\n";

  private final Path folder;
  private final Path bin = Path.of(System.getProperty("java.home"), "bin");

  /** Compiles the program in a folder. */
  MinimalProgram(Path folder) throws IOException, InterruptedException {
    this.folder = Files.createDirectories(folder);
    Files.writeString(folder.resolve("Smallest.java"), SOURCE);
    run("javac", "Smallest.java");
    run("jar", "--create", "--file", "smallest.jar", "Smallest.class");
    run("java", "-XX:AOTCacheOutput=smallest.aot");
  }

  /** Runs the program; returns the duration in seconds. */
  double seconds() throws IOException, InterruptedException {
    long began = System.nanoTime();
    run("java", "-XX:AOTCache=smallest.aot");
    return (System.nanoTime() - began) / 1e9;
  }

  private void run(String program, String... arguments) throws IOException, InterruptedException {
    var line = new ArrayList<>(List.of(bin.resolve(program).toString()));
    if (program.equals("java")) {
      line.addAll(FLAGS);
    }
    line.addAll(List.of(arguments));
    if (program.equals("java")) {
      line.addAll(List.of("-cp", "smallest.jar", "Smallest"));
    }
    Process process =
        new ProcessBuilder(line)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile())
            .start();
    if (process.waitFor() != 0) {
      throw new IOException(
          String.join(" ", line) + " failed: " + Files.readString(folder.resolve("output")));
    }
  }
}
