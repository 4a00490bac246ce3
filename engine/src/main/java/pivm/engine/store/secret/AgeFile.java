package pivm.engine.store.secret;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardEncryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Locale;

/** Encrypts and decrypts files in the format of {@code age}, for X25519 keys. */
public final class AgeFile {
  private static final String FIRST_LINE = "age-encryption.org/v1\n";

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
   * @throws IllegalArgumentException if a recipient is invalid, or there is none
   */
  public static byte[] encrypt(byte[] content, List<String> recipients) {
    if (recipients.isEmpty()) {
      throw new IllegalArgumentException("it lists no recipient, so nobody could decrypt a secret");
    }
    List<RecipientStanzaWriter> writers = recipients.stream().map(AgeFile::writer).toList();
    var file = new ByteArrayOutputStream(content.length);
    try (var channel =
        new StandardEncryptingChannelFactory()
            .newEncryptingChannel(Channels.newChannel(file), writers)) {
      channel.write(ByteBuffer.wrap(content));
    } catch (GeneralSecurityException | IOException weak) {
      throw new IllegalArgumentException("it can't be encrypted for these keys", weak);
    }
    return file.toByteArray();
  }

  private static RecipientStanzaWriter writer(String recipient) {
    try {
      return X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(
          recipient.toLowerCase(Locale.ROOT));
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      throw new IllegalArgumentException(recipient + " is not an age recipient", invalid);
    }
  }

  /**
   * Decrypts a file.
   *
   * @throws IllegalArgumentException if it is not an age file, was modified, or is encrypted for
   *     other keys; the message is a sentence fragment
   */
  public static byte[] decrypt(byte[] file, AgeKey identity) {
    int start = Math.min(file.length, FIRST_LINE.length());
    if (!FIRST_LINE.equals(new String(file, 0, start, StandardCharsets.US_ASCII))) {
      throw new IllegalArgumentException("it is not an age file");
    }
    try (var channel =
        new StandardDecryptingChannelFactory()
            .newDecryptingChannel(
                Channels.newChannel(new ByteArrayInputStream(file)),
                List.of(
                    X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(
                        identity.secret())))) {
      return Channels.newInputStream(channel).readAllBytes();
    } catch (UnsupportedRecipientStanzaException other) {
      throw new OtherKeys();
    } catch (GeneralSecurityException | IOException | BufferUnderflowException changed) {
      throw new IllegalArgumentException("it was modified after it was encrypted", changed);
    }
  }
}
