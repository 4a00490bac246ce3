package pivm.server.web;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a certificate with its key from a PEM file. */
public final class PemKeys {
  private static final String ALIAS = "pages";

  /** The type code of DNS names among a certificate's alternative names. */
  private static final Integer DNS = 2;

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z ]*PRIVATE KEY)-----([^-]+)-----END");

  /** The PKCS #8 header of an RSA key: version 0, rsaEncryption. */
  private static final byte[] RSA = {
    2, 1, 0, 0x30, 13, 6, 9, 0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 13, 1, 1, 1, 5, 0
  };

  /**
   * @param text the certificate chain, starting with the server's certificate, and the private key
   * @throws GeneralSecurityException if there is no usable certificate, or the key doesn't match
   *     it, which happens briefly during a renewal
   */
  public static KeyStore read(String text) throws GeneralSecurityException, IOException {
    List<? extends Certificate> chain =
        List.copyOf(
            CertificateFactory.getInstance("X.509")
                .generateCertificates(
                    new ByteArrayInputStream(
                        text.replaceAll(
                                "(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE"
                                    + " KEY-----",
                                "")
                            .strip()
                            .getBytes(StandardCharsets.US_ASCII))));
    Matcher key = BLOCK.matcher(text);
    if (!key.find() || chain.isEmpty()) {
      throw new GeneralSecurityException("no certificate with a matching key was found");
    }
    byte[] bytes = Base64.getMimeDecoder().decode(key.group(2));
    boolean rsa = key.group(1).startsWith("RSA");
    if (key.group(1).startsWith("EC")) {
      throw new GeneralSecurityException(
          "the key is in an old format; convert it: openssl pkcs8 -topk8 -nocrypt -in KEY");
    }
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    PrivateKey read = key(rsa ? wrapped(bytes) : bytes, chain.getFirst());
    if (!fits(read, chain.getFirst())) {
      throw new GeneralSecurityException("the key doesn't match the certificate");
    }
    store.setKeyEntry(ALIAS, read, new char[0], chain.toArray(Certificate[]::new));
    return store;
  }

  private static boolean fits(PrivateKey key, Certificate certificate)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    byte[] words = {1, 2, 3};
    var signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(words);
    byte[] signed = signature.sign();
    signature.initVerify(certificate);
    signature.update(words);
    return signature.verify(signed);
  }

  /** Returns the host names in a certificate, in lower case. */
  static Set<String> names(KeyStore keys) throws GeneralSecurityException {
    var names = new HashSet<String>();
    if (keys.getCertificate(ALIAS) instanceof X509Certificate certificate
        && certificate.getSubjectAlternativeNames() != null) {
      for (List<?> one : certificate.getSubjectAlternativeNames()) {
        if (one.getFirst().equals(DNS)) {
          names.add(String.valueOf(one.getLast()).toLowerCase(Locale.ROOT));
        }
      }
    }
    return names;
  }

  private static PrivateKey key(byte[] bytes, Certificate certificate)
      throws GeneralSecurityException {
    return KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
        .generatePrivate(new PKCS8EncodedKeySpec(bytes));
  }

  private static byte[] wrapped(byte[] rsa) {
    var inner = new ByteArrayOutputStream();
    inner.writeBytes(RSA);
    inner.writeBytes(tagged(4, rsa));
    return tagged(0x30, inner.toByteArray());
  }

  private static byte[] tagged(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length < 128) {
      out.write(content.length);
    } else {
      out.write(0x82);
      out.write(content.length >> 8);
      out.write(content.length);
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  private PemKeys() {}
}
