package pivm.engine.procedures.kit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.store.secret.AgeKey;

/** Reads the offline key as people keep it: in a key file, in a note, or typed from paper. */
public final class OfflineKey {
  private static final Pattern KEY = Pattern.compile("AGESECRETKEY[1IL](?=([A-Z0-9]{0,58}))");

  private OfflineKey() {}

  /**
   * Returns all keys in a text. Case, spaces, hyphens and line breaks don't matter.
   *
   * @throws PivmException if there is none; the message never quotes the text
   */
  public static List<AgeKey> parse(String text) {
    Matcher found = KEY.matcher(text.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", ""));
    List<AgeKey> keys = new ArrayList<>();
    String problem =
        text.contains("age1")
            ? "This is a public key. The offline key starts with AGE-SECRET-KEY-1."
            : "This is not an offline key, which starts with AGE-SECRET-KEY-1.";
    while (found.find()) {
      // Keys never contain O, B, I or 1, so these stand for the characters that they look like.
      String data = found.group(1).replace('O', '0').replace('B', '8').replaceAll("[I1]", "L");
      Optional.ofNullable(AgeKey.read("AGE-SECRET-KEY-1" + data)).ifPresent(keys::add);
      problem =
          data.length() < 58
              ? "The offline key is too short: "
                  + data.length()
                  + " of 58 characters follow AGE-SECRET-KEY-1."
              : "The offline key has a typing error: its checksum is wrong.";
    }
    if (keys.isEmpty()) {
      throw new PivmException(
          ExitCode.FAILED,
          problem,
          "Use the key that pivm secret init printed. Nothing was changed.");
    }
    return keys;
  }
}
