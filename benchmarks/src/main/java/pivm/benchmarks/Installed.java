package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates a copy of the build with the same directory layout as the installed package. Unlike the
 * launcher in the source tree, the installed launcher doesn't check for newer sources.
 */
final class Installed {
  private Installed() {}

  /**
   * Creates links to the build's files.
   *
   * @param launcher the file {@code pivm} in the source tree
   * @param folder the folder to create
   * @return the package's launcher
   */
  static Path launcher(Path launcher, Path folder) throws IOException {
    Path sources = launcher.toAbsolutePath().resolveSibling("");
    Path built = sources.resolve("cli/target/pivm");
    Path program = Files.createDirectories(folder.resolve("usr/lib/pivm"));
    for (String part : new String[] {"lib", "pivm.aot", "quick.aot", "mcp.aot"}) {
      Files.createSymbolicLink(program.resolve(part), built.resolve(part));
    }
    Files.createSymbolicLink(
        program.resolve("start.sh"), sources.resolve("cli/src/launcher/start.sh"));
    Files.createSymbolicLink(program.resolve("runtime"), Path.of(System.getProperty("java.home")));
    Path start = Files.createDirectories(folder.resolve("usr/bin")).resolve("pivm");
    return Files.copy(sources.resolve("packaging/pivm"), start);
  }
}
