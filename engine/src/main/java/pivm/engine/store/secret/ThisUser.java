package pivm.engine.store.secret;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The user that runs this process. */
public final class ThisUser {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final int NUMBER = read();

  /**
   * Returns the user ID that determines file access; -1 if unknown. The owner of {@code /proc/self}
   * may be a different user: the link belongs to root, and so does its target if the program has
   * capabilities (proc(5)).
   */
  public static int number() {
    return NUMBER;
  }

  private static int read() {
    try (var lines = Files.lines(STATUS)) {
      return lines
          .filter(line -> line.startsWith("Uid:"))
          .map(line -> Integer.parseUnsignedInt(line.split("\\s+")[2]))
          .findFirst()
          .orElse(-1);
    } catch (IOException notLinux) {
      return (int) new UnixSystem().getUid();
    }
  }

  public static boolean isRoot() {
    int number = number();
    return number < 0 ? "root".equals(System.getProperty("user.name")) : number == 0;
  }

  private ThisUser() {}
}
