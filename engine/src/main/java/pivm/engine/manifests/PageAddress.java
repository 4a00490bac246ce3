package pivm.engine.manifests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import pivm.engine.store.OwnerOnly;

/** Records the URL of the web page on this machine, so that other programs can link to the page. */
public final class PageAddress {

  /** Stores the address until this process ends. */
  public static void keep(Workspace workspace, String url) throws IOException {
    OwnerOnly.makeFolder(file(workspace).resolveSibling(""));
    OwnerOnly.replace(file(workspace), ProcessHandle.current().pid() + " " + url + "\n");
  }

  private static Path file(Workspace workspace) {
    return StateFolder.of(workspace).resolve("serve").resolve("address");
  }

  /** Returns the server's address; empty if no web server is running. */
  public static String of(Workspace workspace) {
    try {
      Path file = file(workspace);
      String[] words =
          Files.isRegularFile(file) ? Files.readString(file).strip().split(" ") : new String[0];
      if (words.length < 2 || ProcessHandle.of(Long.parseLong(words[0])).isEmpty()) {
        return "";
      }
      return words[1];
    } catch (IOException | NumberFormatException unreadable) {
      return "";
    }
  }

  private PageAddress() {}
}
