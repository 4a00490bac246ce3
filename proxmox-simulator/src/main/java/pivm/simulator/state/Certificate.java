package pivm.simulator.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A certificate, generated at each start with a minimal DER encoder. It has a 2048-bit RSA key,
 * like a real node's (pve-cluster, src/PVE/Cluster/Setup.pm).
 */
public final class Certificate {
  private static final byte[] RSA_WITH_SHA256 =
      HexFormat.of().parseHex("300d06092a864886f70d01010b0500");
  private static final byte[] COMMON_NAME = HexFormat.of().parseHex("0603550403");
  private static final byte[] ALTERNATIVE_NAMES = HexFormat.of().parseHex("0603551d11");
  private static final byte[] IS_AUTHORITY =
      HexFormat.of().parseHex("300c0603551d13040530030101ff");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

  /**
   * Tests use a shorter key; with a full-length key, they would spend a third of their CPU time on
   * signing.
   */
  private static final int KEY_BITS = Integer.getInteger("pivm.simulator.keyBits", 2048);

  private static @Nullable KeyPair key;

  private final X509Certificate certificate;
  private final @Nullable KeyPair keys;

  private Certificate(X509Certificate certificate, @Nullable KeyPair keys) {
    this.certificate = certificate;
    this.keys = keys;
  }

  public static Certificate selfSigned(String host) throws GeneralSecurityException {
    return signed(
        host, sequence(domain("localhost"), domain(host), tagged(0x87, new byte[] {127, 0, 0, 1})));
  }

  /** Returns a certificate for exactly these names, as an ACME authority issues it. */
  public static Certificate issued(List<String> names) throws GeneralSecurityException {
    return signed(
        names.getFirst(), sequence(names.stream().map(Certificate::domain).toArray(byte[][]::new)));
  }

  /** Returns an authority with a key of its own. */
  public static Certificate authority(String name) throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(KEY_BITS);
    return signed(name, IS_AUTHORITY, generator.generateKeyPair(), null);
  }

  /** Returns a certificate that this authority has signed for a host name. */
  public Certificate issue(String name) throws GeneralSecurityException {
    return signed(name, named(sequence(domain(name))), key(), this);
  }

  private static byte[] domain(String name) {
    return tagged(0x82, name.getBytes(StandardCharsets.US_ASCII));
  }

  private static Certificate signed(String host, byte[] alternatives)
      throws GeneralSecurityException {
    return signed(host, named(alternatives), key(), null);
  }

  private static byte[] named(byte[] alternatives) {
    return sequence(ALTERNATIVE_NAMES, tagged(0x04, alternatives));
  }

  private static Certificate signed(
      String host, byte[] extension, KeyPair keys, @Nullable Certificate issuer)
      throws GeneralSecurityException {
    byte[] name = sequence(set(sequence(COMMON_NAME, text(host))));
    Instant now = Instant.now();
    byte[] validity =
        sequence(time(now.minus(Duration.ofDays(1))), time(now.plus(Duration.ofDays(3650))));
    byte[] extensions = tagged(0xa3, sequence(extension));
    byte[] body =
        sequence(
            tagged(0xa0, tagged(0x02, new byte[] {2})),
            tagged(0x02, BigInteger.valueOf(now.toEpochMilli()).toByteArray()),
            RSA_WITH_SHA256,
            issuer == null ? name : issuer.certificate.getSubjectX500Principal().getEncoded(),
            validity,
            name,
            keys.getPublic().getEncoded(),
            extensions);
    var signature = Signature.getInstance("SHA256withRSA");
    signature.initSign((issuer == null ? keys : Objects.requireNonNull(issuer.keys)).getPrivate());
    signature.update(body);
    byte[] signed = concat(new byte[] {0}, signature.sign());
    byte[] encoded = sequence(body, RSA_WITH_SHA256, tagged(0x03, signed));
    var factory = CertificateFactory.getInstance("X.509");
    return new Certificate(
        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded)), keys);
  }

  /** Generating a key is the slowest part of start-up, so it happens only once per process. */
  private static synchronized KeyPair key() throws GeneralSecurityException {
    KeyPair known = key;
    if (known == null) {
      var generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(KEY_BITS);
      known = generator.generateKeyPair();
      key = known;
    }
    return known;
  }

  /**
   * Reads the first certificate in an externally issued chain.
   *
   * @param pem the text in PEM format
   */
  public static Certificate read(String pem) throws GeneralSecurityException {
    var bytes = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
    var factory = CertificateFactory.getInstance("X.509");
    return new Certificate((X509Certificate) factory.generateCertificate(bytes), null);
  }

  private byte[] encoded() {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("it was read from its bytes", e);
    }
  }

  /** The SHA-256 fingerprint in Proxmox's format: {@code AA:BB:…}. */
  public String fingerprint() {
    try {
      var digest = MessageDigest.getInstance("SHA-256").digest(encoded());
      return HexFormat.ofDelimiter(":").withUpperCase().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** The subject in OpenSSL's one-line format: {@code /O=Example/CN=host}. */
  public String subject() {
    return oneLine(certificate.getSubjectX500Principal());
  }

  /** The issuer in the same format. */
  public String issuer() {
    return oneLine(certificate.getIssuerX500Principal());
  }

  private static String oneLine(X500Principal name) {
    var parts = List.of(name.getName(X500Principal.RFC1779).split(", (?=[A-Z.0-9]+=)"));
    return "/" + String.join("/", parts.reversed());
  }

  /** In seconds since 1970. */
  public long notBefore() {
    return certificate.getNotBefore().toInstant().getEpochSecond();
  }

  /** In seconds since 1970. */
  public long notAfter() {
    return certificate.getNotAfter().toInstant().getEpochSecond();
  }

  /** The host names and addresses for which the certificate is valid. */
  public List<String> names() {
    try {
      var names = certificate.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream().map(name -> String.valueOf(name.get(1))).toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  public String pem() {
    var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded());
    return "-----BEGIN CERTIFICATE-----\n" + lines + "\n-----END CERTIFICATE-----\n";
  }

  /** The key type in OpenSSL's spelling, such as {@code rsaEncryption}. */
  public String keyType() {
    return switch (certificate.getPublicKey().getAlgorithm()) {
      case "RSA" -> "rsaEncryption";
      case "EC" -> "id-ecPublicKey";
      default -> certificate.getPublicKey().getAlgorithm();
    };
  }

  public int keyBits() {
    return switch (certificate.getPublicKey()) {
      case RSAPublicKey key -> key.getModulus().bitLength();
      case ECPublicKey key -> key.getParams().getOrder().bitLength();
      default -> 256;
    };
  }

  /** Returns a TLS context for a server; requires the private key. */
  public SSLContext context() throws GeneralSecurityException {
    if (keys == null) {
      throw new GeneralSecurityException("its key isn't here");
    }
    try {
      // PKCS12 would spend 20,000 rounds of hashing on the empty password.
      var store = KeyStore.getInstance("JKS");
      store.load(null, null);
      var password = new char[0];
      store.setKeyEntry(
          "simulator", keys.getPrivate(), password, new X509Certificate[] {certificate});
      var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(store, password);
      var context = SSLContext.getInstance("TLS");
      context.init(managers.getKeyManagers(), null, null);
      return context;
    } catch (java.io.IOException e) {
      throw new GeneralSecurityException(e);
    }
  }

  private static byte[] text(String text) {
    return tagged(0x0c, text.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] time(Instant instant) {
    return tagged(0x18, TIME.format(instant).getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] sequence(byte[]... parts) {
    return tagged(0x30, concat(parts));
  }

  private static byte[] set(byte[]... parts) {
    return tagged(0x31, concat(parts));
  }

  private static byte[] tagged(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length < 128) {
      out.write(content.length);
    } else {
      byte[] length = BigInteger.valueOf(content.length).toByteArray();
      int skip = length[0] == 0 ? 1 : 0;
      out.write(0x80 | (length.length - skip));
      out.write(length, skip, length.length - skip);
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  private static byte[] concat(byte[]... parts) {
    var out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}
