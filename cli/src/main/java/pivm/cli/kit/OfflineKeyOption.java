package pivm.cli.kit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import pivm.cli.terminal.Actors;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.Prompt;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.procedures.kit.OfflineKey;
import pivm.engine.store.secret.AgeKey;
import pivm.engine.text.UserText;

/** The option {@code --key}: the offline key from a file, standard input or a prompt. */
public final class OfflineKeyOption {
  private static final String KEY = "--key";
  private static final int MOST_BYTES = 1 << 16;

  private OfflineKeyOption() {}

  public static void declare(CommandOptions options) {
    options.value(
        KEY, "FILE", "the file with the offline key; without it, the key is typed or piped in");
  }

  public static List<AgeKey> read(CommandCall call) throws IOException {
    return read(call, call.parsed().text(KEY, "-"));
  }

  /**
   * @param file {@code -} to ask for the key, or read it from a pipe
   */
  public static List<AgeKey> read(CommandCall call, String file) throws IOException {
    Actors.needPerson(call, "use the offline key");

    if (file.matches("(?is).*AGE.?SECRET.?KEY.?1.{30,}")) {
      throw call.parsed()
          .usage(
              "--key takes a file, because others can see arguments. Remove the key from your shell's history");
    }
    if (!file.equals("-")) {
      try (InputStream stream = Files.newInputStream(call.shell().directory().resolve(file))) {
        return OfflineKey.parse(text(stream));
      } catch (IOException failed) {
        throw new PivmException(
            ExitCode.FAILED, failed, file + " can't be read: " + SafeFile.why(failed) + ".");
      }
    }
    String given =
        call.shell().terminal().in()
            ? new Prompt(call).secret("Offline key (AGE-SECRET-KEY-1…): ")
            : text(call.shell().in());
    if (given == null || given.isBlank()) {
      throw call.parsed().usage("the offline key is needed: use --key FILE, or pipe it in");
    }
    return OfflineKey.parse(given);
  }

  private static String text(InputStream stream) throws IOException {
    byte[] content = stream.readNBytes(MOST_BYTES);
    // The key is ASCII, so the notes around it needn't be valid.
    return new String(content, UserText.charset(content));
  }
}
