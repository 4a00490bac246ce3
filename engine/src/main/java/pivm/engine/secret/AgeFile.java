package pivm.engine.secret;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.Mac;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts files in the format of {@code age} (age-encryption.org/v1). Supports X25519
 * keys.
 */
public final class AgeFile {
  private static final String FIRST = "age-encryption.org/v1";
  private static final String INFO = FIRST + "/X25519";
  private static final String END = "---";
  private static final int KEY = 16;
  private static final int TAG = 16;
  private static final int CHUNK = 64 * 1024;
  private static final Base64.Encoder TEXT = Base64.getEncoder().withoutPadding();
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Thrown if a file is encrypted for other keys than the given one. */
  public static final class OtherKeys extends IllegalArgumentException {
    private OtherKeys() {
      super("it was encrypted for other keys");
    }
  }

  private AgeFile() {}

  /**
   * Encrypts content.
   *
   * @param recipients public keys {@code age1…}; any one of the matching private keys can decrypt
   *     it
   * @throws IllegalArgumentException if a recipient is invalid, or the content is too long
   */
  public static byte[] encrypt(byte[] content, List<String> recipients) {
    if (content.length > CHUNK) {
      throw new IllegalArgumentException("it is too long for a secret");
    }
    return encryptLarge(content, recipients);
  }

  /** Encrypts content that may be longer than a secret. */
  public static byte[] encryptLarge(byte[] content, List<String> recipients) {
    byte[] key = random(KEY);
    var header = new StringBuilder(FIRST).append('\n');
    for (String recipient : recipients) {
      byte[] point = AgeKey.point(recipient);
      if (point == null) {
        throw new IllegalArgumentException(recipient + " is not an age recipient");
      }
      AgeKey once = AgeKey.fresh();
      byte[] wrapped = wrapping(once.sharedSecret(point), once.point(), point);
      header
          .append("-> X25519 ")
          .append(TEXT.encodeToString(once.point()))
          .append('\n')
          .append(TEXT.encodeToString(cipher(Cipher.ENCRYPT_MODE, wrapped, new byte[12], key)))
          .append('\n');
    }
    header.append(END);
    byte[] mac = mac(key, header.toString());
    header.append(' ').append(TEXT.encodeToString(mac)).append('\n');
    byte[] nonce = random(KEY);
    var file =
        new ByteArrayOutputStream(
            header.length() + KEY + content.length + TAG * (content.length / CHUNK + 1));
    file.writeBytes(header.toString().getBytes(StandardCharsets.US_ASCII));
    file.writeBytes(nonce);
    chunks(Cipher.ENCRYPT_MODE, derived(key, nonce, "payload"), content, 0, file);
    return file.toByteArray();
  }

  /**
   * Decrypts a file.
   *
   * @throws IllegalArgumentException if it is not an age file, was modified, or is encrypted for
   *     other keys; the message is a sentence fragment
   */
  public static byte[] decrypt(byte[] file, AgeKey identity) {
    return decrypt(file, identity, CHUNK + TAG);
  }

  /** Decrypts a file that may be longer than a secret. */
  public static byte[] decryptLarge(byte[] file, AgeKey identity) {
    return decrypt(file, identity, file.length);
  }

  private static byte[] decrypt(byte[] file, AgeKey identity, int longest) {
    int end = headerEnd(file);
    String header = new String(file, 0, end, StandardCharsets.US_ASCII);
    byte[] key = fileKey(header, identity);
    if (key == null) {
      throw new OtherKeys();
    }
    int mark = header.lastIndexOf(END);
    byte[] expected = mac(key, header.substring(0, mark + END.length()));
    byte[] given = bytes(header.substring(mark + END.length()).strip());
    int body = end + KEY;
    if (!MessageDigest.isEqual(expected, given) || file.length < body + TAG) {
      throw new IllegalArgumentException("it was modified after it was encrypted");
    }
    if (file.length - body > longest) {
      throw new IllegalArgumentException("it is too long for a secret");
    }
    byte[] payload = derived(key, Arrays.copyOfRange(file, end, body), "payload");
    var content = new ByteArrayOutputStream(file.length);
    chunks(Cipher.DECRYPT_MODE, payload, file, body, content);
    return content.toByteArray();
  }

  /** Returns the position at which the header ends and the binary payload begins. */
  private static int headerEnd(byte[] file) {
    String text = new String(file, 0, Math.min(file.length, CHUNK), StandardCharsets.ISO_8859_1);
    int mark = text.indexOf("\n" + END + " ");
    int end = mark < 0 ? -1 : text.indexOf('\n', mark + 1);
    if (!text.startsWith(FIRST + "\n") || end < 0) {
      throw new IllegalArgumentException("it is not an age file");
    }
    return end + 1;
  }

  private static byte @Nullable [] fileKey(String header, AgeKey identity) {
    for (List<String> stanza : stanzas(header)) {
      String[] words = stanza.getFirst().split(" ");
      if (words.length == 3 && words[1].equals("X25519")) {
        byte[] once = bytes(words[2]);
        byte[] body = bytes(String.join("", stanza.subList(1, stanza.size())));
        byte[] key = once.length == 32 ? opened(once, body, identity) : null;
        if (key != null) {
          return key;
        }
      }
    }
    return null;
  }

  private static byte @Nullable [] opened(byte[] once, byte[] body, AgeKey identity) {
    try {
      byte[] wrapped = wrapping(identity.sharedSecret(once), once, identity.point());
      return cipher(Cipher.DECRYPT_MODE, wrapped, new byte[12], body);
    } catch (IllegalArgumentException forAnotherKey) {
      return null;
    }
  }

  /** Returns the recipient stanzas, each with its first line and body. */
  private static List<List<String>> stanzas(String header) {
    List<List<String>> stanzas = new ArrayList<>();
    for (String line : header.split("\n")) {
      if (line.startsWith("-> ")) {
        stanzas.add(new ArrayList<>());
      }
      if (!stanzas.isEmpty() && !line.startsWith(END)) {
        stanzas.getLast().add(line);
      }
    }
    return stanzas;
  }

  private static byte[] bytes(String text) {
    return Base64.getDecoder().decode(text);
  }

  private static byte[] wrapping(byte[] shared, byte[] once, byte[] point) {
    byte[] salt = Arrays.copyOf(once, once.length + point.length);
    System.arraycopy(point, 0, salt, once.length, point.length);
    return derived(shared, salt, INFO);
  }

  private static byte[] derived(byte[] key, byte[] salt, String info) {
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(
              HKDFParameterSpec.ofExtract()
                  .addIKM(key)
                  .addSalt(salt)
                  .thenExpand(info.getBytes(StandardCharsets.US_ASCII), 32));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime has no HKDF", missing);
    }
  }

  private static byte[] mac(byte[] key, String header) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(derived(key, new byte[0], "header"), "HmacSHA256"));
      return mac.doFinal(header.getBytes(StandardCharsets.US_ASCII));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException("this Java runtime has no HMAC", missing);
    }
  }

  /** Each chunk's nonce has its number and marks the last one, so a missing end is noticed. */
  private static void chunks(
      int mode, byte[] key, byte[] input, int start, ByteArrayOutputStream output) {
    int size = mode == Cipher.ENCRYPT_MODE ? CHUNK : CHUNK + TAG;
    for (int at = start, number = 0; number == 0 || at < input.length; at += size, number++) {
      int end = Math.min(input.length, at + size);
      byte[] nonce = new byte[12];
      ByteBuffer.wrap(nonce).putInt(7, number).put(11, (byte) (end == input.length ? 1 : 0));
      output.writeBytes(cipher(mode, key, nonce, Arrays.copyOfRange(input, at, end)));
    }
  }

  private static byte[] cipher(int mode, byte[] key, byte[] nonce, byte[] content) {
    try {
      Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
      cipher.init(mode, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(nonce));
      return Objects.requireNonNull(cipher.doFinal(content));
    } catch (GeneralSecurityException changed) {
      throw new IllegalArgumentException("it was modified after it was encrypted", changed);
    }
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }
}
