package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;

/**
 * The two calls for a backup on a backup server (pve-storage, src/PVE/API2/Storage/FileRestore.pm).
 * Their paths start with an archive or a disk.
 */
record FileRestoreApi(Proxmox proxmox, NodeShell shell, TimeSource time, PastState backup) {
  /** Each takes 25 seconds, while the node starts a helper VM. */
  private static final int ATTEMPTS = 8;

  /**
   * @param type {@code f}, {@code d}, {@code l}, {@code h} for a hard link, or {@code v} for a disk
   *     or a group of its file systems
   */
  record Item(String name, String type, long size, long modified) {}

  List<Item> list(String path) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return proxmox.call(call("list", path)).objects().stream()
            .map(one ->
                new Item(
                    one.text("text", ""),
                    one.text("type", ""),
                    one.integer("size", 0),
                    one.integer("mtime", 0)))
            .toList();
      } catch (ProxmoxException failed) {
        String message = String.valueOf(failed.getMessage()).strip();
        if (attempt == ATTEMPTS || !message.contains("not finished in time")) {
          throw new IOException(message, failed);
        }
        time.sleep(Duration.ofSeconds(1));
      }
    }
  }

  InputStream file(String path) throws IOException {
    return Piped.from(out -> download(path, false, out));
  }

  InputStream tar(String path) throws IOException {
    Process zstd;
    try {
      zstd =
          new ProcessBuilder("zstd", "-dcq").redirectError(ProcessBuilder.Redirect.DISCARD).start();
    } catch (IOException missing) {
      throw new IOException("this machine lacks the program zstd; install it", missing);
    }
    return Piped.from(out -> {
      Thread unpacked = Thread.ofPlatform().daemon().start(() -> pass(zstd, out));
      try {
        try (OutputStream packed = zstd.getOutputStream()) {
          download(path, true, packed);
        }
        unpacked.join();
        if (zstd.waitFor() != 0) {
          throw new IOException("it arrived incomplete");
        }
      } finally {
        zstd.destroyForcibly();
      }
    });
  }

  private static void pass(Process from, OutputStream to) {
    try {
      from.getInputStream().transferTo(to);
    } catch (IOException unwanted) {
      from.destroyForcibly();
    }
  }

  private void download(String path, boolean tar, OutputStream out)
      throws IOException, InterruptedException {
    try {
      proxmox.download(call("download", path).with("tar", tar), out);
    } catch (UnsupportedOperationException byCommands) {
      var words = List.of("download", backup.name(), encoded(path), tar ? "1" : "0");
      new NodeExtraction(shell, backup.node(), words).send("", out, new ByteArrayOutputStream());
    }
  }

  private ApiCall call(String verb, String path) {
    String storage = backup.name().substring(0, backup.name().indexOf(':'));
    return ApiCall.get("/nodes/" + backup.node() + "/storage/" + storage + "/file-restore/" + verb)
        .with("volume", backup.name())
        .with("filepath", path.equals("/") ? path : encoded(path));
  }

  private static String encoded(String path) {
    return Base64.getEncoder().encodeToString(path.getBytes(UTF_8));
  }
}
