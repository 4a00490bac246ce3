package pivm.engine.kinds.datacenter.notification;

import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.Base64Text;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.SecretForm;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.config.SecretText;

/** Converts and checks a webhook's URL and headers. */
final class WebhookText {
  private static final String HIDDEN = RedactedValue.HIDDEN;

  /** Matches the text before a token in JSON or in a form. */
  private static final String BODY_TOKEN =
      "(?<!\\w)(?:" + SecretText.TOKEN_NAME + ")(?:\"\\s*:\\s*\"|=)";

  private static final String CREDENTIALS =
      "(?i)(.*-)?(auth(orization|entication)?|token|(api|auth|access|gotify)-?key|secret|password|cookie): (?!.*\\{\\{).*";

  /** The problem doesn't repeat the URL, which may contain a password. */
  static final FieldFormat URL =
      new FieldFormat(
              "a URL such as https://HOST/PATH",
              url ->
                  hasToken(url)
                      ? "has a token that must not be stored in a manifest; write \""
                          + url.replace(HIDDEN, "{{ secrets.NAME }}")
                          + "\", and declare NAME in secret"
                      : isUrl(url)
                          ? null
                          : "is not a URL that Proxmox accepts; write https://HOST/PATH, without a user, and with templates and ? only after the slash")
          .normalized(WebhookText::withoutTokens);

  static final FieldFormat HEADERS =
      new FieldFormat("a list such as [\"Content-Type: application/json\"]", WebhookText::problem)
          .normalizedLines(WebhookText::plain)
          .sentAs(text -> text.lines().map(WebhookText::stored).collect(Collectors.joining("\n")));

  static final FieldFormat BODY =
      new FieldFormat(
          "text",
          body ->
              hasToken(body)
                  ? "has a token that must not be stored in a manifest; write {{ secrets.NAME }} in its place, and declare NAME in secret"
                  : Base64Text.FORMAT.check().apply(body),
          WebhookText::bodyWithoutTokens,
          Base64Text.FORMAT.sent());

  private WebhookText() {}

  static String bodyWithoutTokens(String body) {
    return body.replaceAll("(?i)(" + BODY_TOKEN + ")[^\"&{\\s]+", "$1" + HIDDEN);
  }

  /** True if something was hidden in a normalized value. */
  static boolean hasToken(String value) {
    return value.contains(HIDDEN);
  }

  /**
   * True if a template names the secrets, or the whole context, which contains them: {@code {{ json
   * this }}}.
   */
  static boolean readsSecrets(String text) {
    return expressions(text)
        .anyMatch(expression ->
            expression.matches("(?s).*(\\b(secrets|this)\\b|@root|(?<![\\w\\]])\\.|\\[]).*")
                || isCutShort(expression));
  }

  /** Returns the secrets that a template reads by name. */
  static Stream<String> secretNames(String text) {
    return expressions(text)
        .flatMap(one -> Pattern.compile("(?<![\\w.-])secrets\\.([\\w-]+)").matcher(one).results())
        .map(found -> found.group(1));
  }

  private static Stream<String> expressions(String text) {
    return Pattern.compile("(?s)\\{{2,}(.*?)}}")
        .matcher(text)
        .results()
        .map(found -> found.group(1));
  }

  /** Quotes and brackets may contain the braces that otherwise end an expression. */
  private static boolean isCutShort(String expression) {
    return expression
        .replaceAll("\"[^\"\\\\]*\"|'[^'\\\\]*'|\\[[^]]*]", "")
        .matches("(?s).*[\"'\\[{].*");
  }

  static String withoutTokens(String url) {
    return url.replaceAll("(?i)(" + SecretText.BEFORE_TOKEN + ")[^/?&{]+", "$1" + HIDDEN);
  }

  private static boolean isUrl(String url) {
    return url.matches(
        "https?://("
            + FieldFormat.DNS_NAME
            + "|\\[[\\p{XDigit}:.]+])(:(\\d{1,4}|[1-5]\\d{4}|6[0-4]\\d{3}|65[0-4]\\d\\d|655[0-2]\\d|6553[0-5]))?(/[^\\t]*)?");
  }

  /**
   * Returns a header as {@code NAME: VALUE}, also if it is in Proxmox's form. Credentials are
   * hidden.
   */
  static String plain(String header) {
    Map<String, String> parts = CollectionField.parts(header);
    String plain =
        header.matches("(name|value)=.*")
            ? parts.getOrDefault("name", "")
                + ": "
                + Base64Text.decoded(parts.getOrDefault("value", "")).strip().replace('\n', ' ')
            : header.replaceFirst("\\s*:\\s*", ": ");
    return plain.matches(CREDENTIALS) ? name(plain) + ": " + HIDDEN : plain;
  }

  private static String name(String header) {
    return header.substring(0, header.indexOf(':'));
  }

  private static String stored(String header) {
    return "name="
        + name(header)
        + ",value="
        + SecretForm.base64(header.substring(header.indexOf(':') + 1).strip());
  }

  private static @Nullable String problem(String header) {
    if (!header.matches("[\\w!#$%&'*+.^`|~-]+: .+")) {
      return "has an item that is not NAME: VALUE; write " + HEADERS.valid();
    }
    return header.matches(CREDENTIALS)
        ? "has credentials that must not be stored in a manifest; write \""
            + name(header)
            + ": {{ secrets.NAME }}\", and declare NAME in secret, with any prefix such as Bearer"
        : Base64Text.FORMAT.check().apply(header);
  }
}
