package pivm.engine.model.manifest;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An OpenSSH public key, as in {@code id_ed25519.pub} or {@code authorized_keys}. Proxmox checks
 * each one with {@code ssh-keygen} (pve-common, src/PVE/Tools.pm, {@code
 * validate_ssh_public_keys}).
 */
public final class PublicKey {
  private static final Pattern TYPE =
      Pattern.compile("(?:ssh|ecdsa-sha2|sk-ssh|sk-ecdsa-sha2)-[a-z0-9.@-]+");

  private PublicKey() {}

  /**
   * Checks that a line contains a valid public key.
   *
   * @return the reason why Proxmox would refuse the line, and what to write instead; null if the
   *     line is a valid key or is empty
   */
  public static @Nullable String problem(String line) {
    String text = line.strip();
    if (text.isEmpty() || isKey(text)) {
      return null;
    }
    if (text.contains("PRIVATE KEY")) {
      return "contains a private key; use the public key (*.pub)";
    }
    if (text.contains("BEGIN SSH2 PUBLIC KEY")) {
      return "contains a key as PuTTY saves it; convert it with: ssh-keygen -i -f FILE";
    }
    if (PercentEncoding.looksEncoded(text) && text.contains("%20")) {
      return "contains a URL-encoded key; write it as it appears in the *.pub file, with spaces";
    }
    if (!text.contains(" ") && (text.contains("/") || text.endsWith(".pub"))) {
      return "contains the path " + text + "; write the contents of that file instead of its path";
    }
    return "contains '"
        + (text.length() > 40 ? text.substring(0, 40) + "…" : text)
        + "', which is not a complete public key; write the whole line from the *.pub file";
  }

  /** A line can have options before the key and a comment after it. */
  private static boolean isKey(String text) {
    String[] words = text.split("\\s+");
    for (int i = 0; i + 1 < words.length; i++) {
      if (TYPE.matcher(words[i]).matches() && holds(words[i + 1], words[i])) {
        return true;
      }
    }
    return false;
  }

  /**
   * True if the key consists entirely of length-prefixed fields, starting with the key type (RFC
   * 4253, 6.6).
   */
  private static boolean holds(String encoded, String type) {
    try {
      ByteBuffer key = ByteBuffer.wrap(Base64.getDecoder().decode(encoded));
      boolean named = type.equals(new String(field(key), StandardCharsets.US_ASCII));
      int fields = 0;
      while (named && key.hasRemaining()) {
        fields += field(key).length > 0 ? 1 : 0;
      }
      return fields > 0;
    } catch (IllegalArgumentException | BufferUnderflowException damaged) {
      return false;
    }
  }

  private static byte[] field(ByteBuffer key) {
    int length = key.getInt();
    if (length < 0 || length > key.remaining()) {
      throw new BufferUnderflowException();
    }
    var field = new byte[length];
    key.get(field);
    return field;
  }
}
