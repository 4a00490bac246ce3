package pivm.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Verifies that the tests detect faults. {@code ./test.sh --faults} runs the slow part, {@code
 * -Dpivm.faults=WORDS} only the faults whose description contains the words.
 */
class SeededFaultsTest {
  private static final List<Path> MODULES = List.of(Path.of("../core"), Path.of("."));

  private static List<SeededFault> faults() throws IOException {
    try (InputStream list = SeededFaultsTest.class.getResourceAsStream("faults.txt")) {
      return SeededFault.parse(
          new String(Objects.requireNonNull(list).readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void eachFaultStillFitsTheCode() throws IOException {
    assertThat(faults())
        .allSatisfy(fault -> {
          String code = code(fault);
          assertThat(fault.putInto(code)).isNotEqualTo(code);
          assertThat(classes(fault.tests())).as(fault.toString()).isNotEmpty();
        });
  }

  @TestFactory
  @EnabledIfSystemProperty(named = "pivm.faults", matches = ".+")
  @Execution(ExecutionMode.CONCURRENT)
  Stream<DynamicTest> eachFaultIsNoticed(@TempDir Path folder) throws IOException {
    String words = System.getProperty("pivm.faults", "true");
    List<SeededFault> chosen =
        faults().stream()
            .filter(fault -> words.equals("true") || fault.toString().contains(words))
            .toList();
    List<String> all = chosen.stream().flatMap(fault -> fault.tests().stream()).distinct().toList();
    return Stream.concat(
        Stream.of(
            DynamicTest.dynamicTest(
                "without a fault all is well",
                () -> assertThat(oneFails(all, "", folder.resolve("out"))).isFalse())),
        chosen.stream()
            .map(fault ->
                DynamicTest.dynamicTest(
                    fault.toString(),
                    () ->
                        assertThat(isNoticed(fault, Files.createTempDirectory(folder, "fault")))
                            .as("%s is noticed by %s", fault, fault.tests())
                            .isTrue())));
  }

  private static boolean isNoticed(SeededFault fault, Path folder)
      throws IOException, InterruptedException {
    return oneFails(fault.tests(), compile(fault, folder) + ":", folder.resolve("out"));
  }

  /**
   * True if a test fails or doesn't end within five minutes.
   *
   * @param before prefix of the class path
   */
  private static boolean oneFails(List<String> tests, String before, Path output)
      throws IOException, InterruptedException {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx1g"));
    command.addAll(List.of("-cp", before + System.getProperty("java.class.path")));
    command.add(UntilOneFails.class.getName());
    command.addAll(classes(tests));
    Process running =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!running.waitFor(5, TimeUnit.MINUTES)) {
      running.destroyForcibly();
      return true;
    }
    return running.exitValue() == UntilOneFails.FAILED;
  }

  private static Path compile(SeededFault fault, Path folder) throws IOException {
    Path source = folder.resolve("source").resolve(fault.source() + ".java");
    Files.createDirectories(Objects.requireNonNull(source.getParent()));
    Files.writeString(source, fault.putInto(code(fault)));
    Path classes = Files.createDirectories(folder.resolve("classes"));
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-nowarn",
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                source.toString());
    assertThat(code).as("%s compiles", fault).isZero();
    return classes;
  }

  /** The full names of the test classes. */
  private static List<String> classes(List<String> tests) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path module : MODULES) {
      Path folder = module.resolve("src/test/java");
      try (Stream<Path> files = Files.walk(folder)) {
        files
            .filter(file -> tests.contains(file.getFileName().toString().replace(".java", "")))
            .map(file -> folder.relativize(file).toString().replace(".java", "").replace('/', '.'))
            .forEach(names::add);
      }
    }
    return names;
  }

  private static String code(SeededFault fault) throws IOException {
    for (Path module : MODULES) {
      Path file = module.resolve("src/main/java/pivm/engine/" + fault.source() + ".java");
      if (Files.exists(file)) {
        return Files.readString(file);
      }
    }
    throw new NoSuchFileException(fault.source());
  }
}
