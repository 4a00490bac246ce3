import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Puts the runnable folder together, as the last thing of the build: {@code lib/*.jar}, an AOT
 * cache made by a training run, and {@code built}, whose time tells the launcher how old it is.
 *
 * <p>Picocli is compiled anew from its sources: its own jar holds Java 5 bytecode, which AOT caches
 * leave out; that costs 25 ms at every start.
 */
final class Assemble {
  private static final LocalDateTime SAME_EVERY_TIME = LocalDateTime.of(2026, 1, 17, 0, 0);

  /**
   * Arguments: cli's target folder, cli's jar, {@code picocli-VERSION}, build start (ISO instant).
   * Or the runnable folder alone, to make its caches again for another JDK.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length == 1) {
      train(Path.of(args[0]));
      return;
    }
    Path target = Path.of(args[0]);
    Path dist = target.resolve("pivm");
    Path lib = dist.resolve("lib");
    Path pages = lib.resolve("pages");
    Path assistant = lib.resolve("assistant");
    var copies = new HashMap<Path, Path>();
    List<String> used = classPath(Path.of(args[1]));
    try (Stream<Path> jars = Files.list(target.resolve("dependencies"))) {
      // The folder also holds the jars of versions that were built here before.
      for (Path jar : jars.filter(one -> used.contains(one.getFileName().toString())).toList()) {
        // Only the process that serves pages needs a web server, and only pivm mcp the protocol of
        // assistants; each start would look at their jars.
        String name = String.valueOf(jar.getFileName());
        boolean web = name.matches("(jetty|slf4j)-.*");
        boolean mcp =
            name.matches(
                "(assistant|mcp|reactor|reactive|slf4j|jackson-(databind|annotations))-.*");
        if (web) {
          copies.put(pages.resolve(name), jar);
        }
        if (mcp) {
          copies.put(assistant.resolve(name), jar);
        }
        // DatabasePool loads these with the first connection.
        boolean database = name.matches("(postgresql|HikariCP|slf4j)-.*");
        if (database) {
          copies.put(lib.resolve("database").resolve(name), jar);
        }
        if (!web && !mcp && !database) {
          copies.put(lib.resolve(name), jar);
        }
      }
    }
    copies.put(lib.resolve(args[2] + ".jar"), picocli(target.resolve(args[2] + "-sources")));
    copies.put(lib.resolve("pivm.jar"), Path.of(args[1]));
    boolean current = isCurrent(dist, copies);
    if (!current) {
      deleteTree(dist);
      for (var copy : copies.entrySet()) {
        Files.createDirectories(copy.getKey().getParent());
        Files.copy(copy.getValue(), copy.getKey());
      }
    }
    new ProcessBuilder("sh", target.resolve("../../packaging/commit.sh").normalize().toString())
        .redirectOutput(lib.resolve("commit").toFile())
        .start()
        .waitFor();
    if (!current) {
      train(dist);
    }
    Path built = dist.resolve("built");
    Files.writeString(built, "");
    Files.setLastModifiedTime(built, FileTime.from(Instant.parse(args[3])));
  }

  /** Training takes a minute, and a second build of the same sources gives the same jars. */
  private static boolean isCurrent(Path dist, Map<Path, Path> copies) throws IOException {
    for (var copy : copies.entrySet()) {
      if (!Files.exists(copy.getKey()) || Files.mismatch(copy.getKey(), copy.getValue()) >= 0) {
        return false;
      }
    }
    return Stream.of("jdk", "pivm.aot", "quick.aot", "mcp.aot")
            .allMatch(name -> Files.exists(dist.resolve(name)))
        && Files.readString(dist.resolve("jdk")).equals(release());
  }

  private static List<String> classPath(Path jar) throws IOException {
    try (var file = new JarFile(jar.toFile())) {
      return List.of(file.getManifest().getMainAttributes().getValue("Class-Path").split(" "));
    }
  }

  /** Compiles once; the jar is kept beside the sources for later builds. */
  private static Path picocli(Path sources) throws IOException {
    Path kept = sources.resolve("picocli.jar");
    if (!Files.exists(kept)) {
      Path classes = Files.createDirectories(sources.resolve("classes"));
      List<String> arguments =
          new ArrayList<>(
              List.of("-nowarn", "-proc:none", "-Xlint:none", "-d", classes.toString()));
      try (Stream<Path> files = Files.walk(sources.resolve("picocli"))) {
        files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
      }
      var compiler = ToolProvider.getSystemJavaCompiler();
      if (compiler.run(null, null, null, arguments.toArray(String[]::new)) != 0) {
        throw new IOException("picocli's sources do not compile");
      }
      pack(classes, kept);
    }
    return kept;
  }

  private static void pack(Path classes, Path jar) throws IOException {
    try (var out = new JarOutputStream(Files.newOutputStream(jar));
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        var entry = new JarEntry(classes.relativize(file).toString());
        entry.setTimeLocal(SAME_EVERY_TIME);
        out.putNextEntry(entry);
        Files.copy(file, out);
        out.closeEntry();
      }
    }
  }

  /** The launcher uses them with the very JDK that {@code jdk} describes. */
  private static void train(Path dist) throws IOException, InterruptedException {
    Path jdk = dist.resolve("jdk");
    Files.deleteIfExists(jdk);
    String classes = dist.resolve("lib/pivm.jar").toString();
    train(dist, "pivm.aot", classes);
    train(dist, "quick.aot", classes, "quick");
    // Only this command starts with these libraries.
    train(dist, "mcp.aot", classes + ":" + dist.resolve("lib/assistant") + "/*", "mcp");
    Files.writeString(jdk, release());
  }

  private static String release() throws IOException {
    Path release = Path.of(System.getProperty("java.home"), "release");
    return Files.exists(release) ? Files.readString(release) : "";
  }

  /** Without a cache PIVM only starts slower, so a failure is told and no more. */
  private static void train(Path dist, String cache, String classes, String... what)
      throws IOException, InterruptedException {
    Path log = dist.resolve(cache + ".log");
    Files.deleteIfExists(dist.resolve(cache));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-XX:TieredStopAtLevel=1",
                "-Xmx2g",
                // As in start.sh: profiles are never replayed, and methods are called natively.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTRecordTraining",
                "-Djdk.reflect.useNativeAccessorOnly=true",
                "-XX:AOTCacheOutput=" + dist.resolve(cache),
                "-cp",
                classes,
                "pivm.cli.AotTraining"));
    command.addAll(List.of(what));
    Process training =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (training.waitFor() != 0 || !Files.exists(dist.resolve(cache))) {
      System.out.println("[WARNING] no AOT cache: see " + log);
    }
  }

  private static void deleteTree(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.delete(file);
      }
    }
  }

  private Assemble() {}
}
