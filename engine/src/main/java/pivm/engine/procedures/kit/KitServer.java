package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.command.CommandRunner;
import pivm.proxmox.command.NodeShell;

/**
 * A folder on a server. It is reached with sftp, so the account needs no shell.
 *
 * @param login {@code HOST} or {@code USER@HOST}
 * @param port null for that of the user's ssh settings
 */
record KitServer(String address, String login, @Nullable String port, String folder)
    implements KitDestination {
  private static final String LOGIN = "((?:\\w[\\w.-]*@)?(?:\\w[\\w.-]*|\\[[\\p{XDigit}:]+]))";
  private static final Pattern URL =
      Pattern.compile("(?i:ssh|sftp)://" + LOGIN + "(?::(\\d{1,5}))?(/.*)");
  private static final Pattern SHORT = Pattern.compile(LOGIN + ":(?!//)(.*)");

  /** Returns null if it isn't a server's address. */
  static @Nullable KitServer parse(String text) {
    Matcher url = URL.matcher(text);
    Matcher plain = SHORT.matcher(text);
    return url.matches()
        ? new KitServer(text, url.group(1), url.group(2), url.group(3))
        : plain.matches() ? new KitServer(text, plain.group(1), null, plain.group(2)) : null;
  }

  String host() {
    return login.replaceAll(".*@|[\\[\\]]", "");
  }

  @Override
  public List<String> list() throws IOException, InterruptedException {
    return sftp("@ls -1").lines().map(String::strip).toList();
  }

  @Override
  public void write(String name, byte[] content) throws IOException, InterruptedException {
    Path copy = Files.createTempFile("pivm-kit", ".age");
    try {
      Files.write(copy, content);
      sftp("@put -f \"%1$s\" .%2$s.new\n@rename .%2$s.new %2$s".formatted(copy, name));
    } catch (IOException failed) {
      sftp("-@rm ." + name + ".new");
      throw failed;
    } finally {
      Files.delete(copy);
    }
  }

  @Override
  public byte[] read(String name) throws IOException, InterruptedException {
    Path copy = Files.createTempFile("pivm-kit", ".age");
    try {
      sftp("@get \"./%s\" \"%s\"".formatted(name, copy));
      return new KitFolder(copy.resolveSibling("")).read(String.valueOf(copy.getFileName()));
    } finally {
      Files.delete(copy);
    }
  }

  @Override
  public void delete(String name) throws IOException, InterruptedException {
    sftp("@rm " + name);
  }

  private String sftp(String commands) throws IOException, InterruptedException {
    Path batch = Files.createTempFile("pivm-kit", ".sftp");
    try {
      String place = folder.replaceFirst("^/?~(/|$)", "");
      Files.writeString(
          batch, "@cd \"" + (place.startsWith("/") ? "" : "./") + place + "\"\n" + commands + "\n");
      List<String> command =
          new ArrayList<>(
              List.of(
                  "sftp",
                  "-b",
                  batch.toString(),
                  "-o",
                  "ConnectTimeout=15",
                  "-o",
                  "ServerAliveInterval=15"));
      if (port != null) {
        command.addAll(List.of("-P", port));
      }
      command.add(login);
      NodeShell.Result result =
          CommandRunner.local(null).runWithin(command, Duration.ofMinutes(10));
      if (!result.ok()) {
        String why =
            result
                .errors()
                .lines()
                .map(line -> line.strip().replaceFirst("\\.$", ""))
                .filter(line -> !line.isEmpty() && !line.equals("Connection closed"))
                .reduce((_, last) -> last)
                .orElse("no response");
        throw new IOException(
            why
                + "; the folder must exist, and this must work without questions: sftp "
                + (port == null ? "" : "-P " + port + " ")
                + login);
      }
      return result.output();
    } finally {
      Files.delete(batch);
    }
  }

  @Override
  public String toString() {
    return address;
  }
}
