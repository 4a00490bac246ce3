package pivm.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The properties of a process that can affect a command. Java reads them only at startup, so a
 * command that needs different properties must run in its own process.
 *
 * @param build identifies PIVM's program files
 * @param mounts identifies the mounted file systems
 * @param clock identifies the time zone
 * @param language the language of system error messages
 */
record ProcessContext(String build, String mounts, String clock, String language) {
  private static final Path MOUNTS = Path.of("/proc/self/ns/mnt");
  private static final Path LOCAL_TIME = Path.of("/etc/localtime");

  static ProcessContext ofProcess() throws IOException {
    String jar = List.of(System.getProperty("java.class.path", "").split(":")).getFirst();
    return new ProcessContext(
        build(Path.of(jar)),
        Files.readSymbolicLink(MOUNTS).toString(),
        clock(System.getenv()),
        language(System.getenv()));
  }

  private static String build(Path jar) throws IOException {
    var changed = (FileTime) Files.getAttribute(jar, "lastModifiedTime");
    return folder(jar) + ":" + Files.size(jar) + ":" + changed.to(TimeUnit.SECONDS);
  }

  private static String folder(Path path) throws IOException {
    return Files.getAttribute(path, "unix:dev") + ":" + Files.getAttribute(path, "unix:ino");
  }

  private static String clock(Map<String, String> environment) throws IOException {
    String zone = environment.get("TZ");
    return zone != null
        ? zone
        : Files.exists(LOCAL_TIME)
            ? LOCAL_TIME.toRealPath() + " " + Files.getLastModifiedTime(LOCAL_TIME)
            : "";
  }

  /** In the C locale, messages are in English. */
  private static String language(Map<String, String> environment) {
    String locale =
        Stream.of("LC_ALL", "LC_MESSAGES", "LANG")
            .map(name -> environment.getOrDefault(name, ""))
            .filter(value -> !value.isEmpty())
            .findFirst()
            .orElse("C");
    String language = locale.replaceFirst("[_.@].*", "");
    return language.equals("C") || language.equals("POSIX") ? "en" : language;
  }

  /** Returns true if the command would give the same result here as in a process of its own. */
  boolean suit(ForwardedCommand command) throws IOException {
    return command.build().equals(build)
        && command.place().equals(folder(Path.of("/")) + ":" + folder(command.directory()))
        && clock(command.environment()).equals(clock)
        && language(command.environment()).equals(language)
        && (command.mounts().equals(mounts) || !namesTemporary(command));
  }

  /**
   * A service has its own temporary folders, so a command that uses a path in a temporary folder
   * must run in its own process.
   */
  private static boolean namesTemporary(ForwardedCommand command) {
    return Stream.concat(
            command.java().stream(),
            command.environment().entrySet().stream()
                .filter(variable -> variable.getKey().startsWith("PIVM_"))
                .map(Map.Entry::getValue))
        .anyMatch(text -> text.contains("tmp"));
  }
}
