package pivm.engine.run.workers.guestfile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.GuestFileFacts;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * PIVM's snippets on the nodes' storages. Proxmox's API can neither upload nor download them.
 * Failures are {@link IOException}s whose message is part of a sentence.
 */
public record SnippetShell(NodeShell shell) {
  private static final Duration LONGEST = Duration.ofMinutes(2);

  /**
   * Arguments: {@code sums STORAGE}, {@code show STORAGE NAME} or {@code store STORAGE NAME
   * SHA256}. Listing a storage mounts it. A new file only appears when it is complete, and only
   * root can read it.
   */
  private static final String SCRIPT =
      """
      set -e
      [ "$1" != store ] || pvesm list "$2" --content snippets >/dev/null </dev/null
      target=$(pvesm path "$2:snippets/${3:-pivm}" </dev/null)
      folder=$(dirname -- "$target")
      case $1 in
      sums)
        for file in "$folder"/pivm-*.yaml "$folder"/pivm-*.sh; do
          [ -f "$file" ] || continue
          sum=$(sha256sum <"$file")
          if [ -x "$file" ]; then mode=x; else mode=-; fi
          printf '%s %s %s\\n' "${sum%% *}" "$mode" "${file##*/}"
        done ;;
      show) base64 <"$target" ;;
      store)
        mkdir -p -- "$folder"
        part=$(mktemp "$folder/.pivm-XXXXXXXX")
        trap 'rm -f -- "$part"' EXIT
        trap 'exit 1' HUP INT PIPE TERM
        base64 -d >"$part"
        sum=$(sha256sum <"$part")
        [ "${sum%% *}" = "$4" ] || { echo 'the file is incomplete' >&2; exit 1; }
        case $3 in *.sh) chmod 700 "$part" ;; esac
        sync "$part"
        mv -fT -- "$part" "$target" ;;
      esac
      """;

  Map<String, GuestFileFacts.Copy> list(String node, String storage)
      throws IOException, InterruptedException {
    Map<String, GuestFileFacts.Copy> copies = new HashMap<>();
    output(shell.run(node, task(null, "sums", storage)))
        .lines()
        .map(line -> line.split(" ", 3))
        .filter(words -> words.length == 3)
        .forEach(words ->
            copies.put(words[2], new GuestFileFacts.Copy.Hashed(words[0], words[1].equals("x"))));
    return copies;
  }

  public String text(String node, String storage, String name)
      throws IOException, InterruptedException {
    return new String(
        Base64.getMimeDecoder().decode(output(shell.run(node, task(null, "show", storage, name)))),
        StandardCharsets.UTF_8);
  }

  void store(String node, String storage, String name, String text)
      throws IOException, InterruptedException {
    String encoded =
        Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "\n";
    output(
        shell.run(
            node,
            task(encoded, "store", storage, name, TextDigest.of(text, 32))
                .needing(WriteAccess.STORAGES)));
  }

  private static NodeShell.Task task(@Nullable String input, String... words) {
    return new NodeShell.Task(
        Stream.concat(Stream.of("sh", "-c", SCRIPT, "pivm-guest-file"), Stream.of(words)).toList(),
        input,
        LONGEST);
  }

  /** Returns the output of a command that has succeeded. */
  public static String output(NodeShell.Result result) throws IOException {
    if (!result.ok()) {
      throw new IOException(
          result.errors().isBlank()
              ? "it ended with " + result.exitCode()
              : result.errors().strip());
    }
    return result.output();
  }
}
