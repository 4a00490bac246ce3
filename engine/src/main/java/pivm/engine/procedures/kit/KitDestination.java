package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.settings.KitKeys;
import pivm.engine.model.settings.Settings;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * A folder that keeps kits, on this machine or on a server. {@code toString} returns its address.
 */
public sealed interface KitDestination permits KitFolder, KitServer {
  /**
   * Parses {@code FOLDER}, {@code [USER@]HOST:FOLDER} or {@code ssh://[USER@]HOST[:PORT]/FOLDER}.
   *
   * @param base the folder that a relative path starts from
   */
  static KitDestination parse(String text, Path base) {
    KitServer server = KitServer.parse(text);
    if (text.isBlank()
        || Pattern.compile("[\\p{Cntrl}\"\\\\*?%]").matcher(text).find()
        || (server == null && text.matches("~.*|[^/]*:.*"))) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          JsonText.write(Json.of(text)) + " is not a place for kits.",
          "Use /FOLDER, USER@HOST:FOLDER or ssh://USER@HOST:PORT/FOLDER, without any of \" \\ * ? %");
    }
    return server == null ? new KitFolder(base.resolve(text).normalize()) : server;
  }

  /** Returns the destinations of the setting {@code kit.to}. */
  static List<KitDestination> of(Settings settings) {
    List<KitDestination> all =
        Stream.of(Objects.requireNonNullElse(settings.text(KitKeys.TO), "").split("[,\\r\\n]"))
            .map(String::strip)
            .filter(text -> !text.isEmpty())
            .map(text -> parse(text, Path.of("")))
            .distinct()
            .toList();
    if (all.stream().anyMatch(one -> one instanceof KitFolder(Path path) && !path.isAbsolute())) {
      throw new PivmException(
          ExitCode.WRONG_USAGE,
          "The folders in kit.to must be absolute paths, such as /mnt/pve/nas/kits.");
    }
    return all;
  }

  List<String> list() throws IOException, InterruptedException;

  /** Writes a file, which only gets its name once it is complete. */
  void write(String name, byte[] content) throws IOException, InterruptedException;

  byte[] read(String name) throws IOException, InterruptedException;

  void delete(String name) throws IOException, InterruptedException;
}
