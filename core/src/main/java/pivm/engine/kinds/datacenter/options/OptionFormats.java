package pivm.engine.kinds.datacenter.options;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.FieldFormat;

/** The formats of the datacenter's options that the API's schema doesn't describe. */
final class OptionFormats {
  static final FieldFormat CONSOLE =
      FieldFormat.ANY.normalized(viewer -> viewer.equals("applet") ? "html5" : viewer);

  /** Proxmox documents a default for the type, but requires it. */
  static final FieldFormat TRANSFER =
      FieldFormat.ANY.normalized(
          text -> CollectionField.parts(text).containsKey("type") ? text : text + ",type=secure");

  static final FieldFormat VMID_RANGE =
      FieldFormat.of(
          OptionFormats::isRange,
          "a range such as lower=1000,upper=2000, with lower at least 100, and upper (by default 1000000) above it");

  private static final String TOKEN_RULE =
      "(max-lifetime=[1-9]\\d{0,9}|(require-(expiry|privilege-separation)|disallow-expiry-extension|default-to-max-lifetime|allow-extension-on-regenerate)=[01])";

  /** From pve-cluster, src/PVE/DataCenterConfig.pm. */
  static final FieldFormat TOKEN_POLICY =
      FieldFormat.matching(
          TOKEN_RULE + "(," + TOKEN_RULE + ")*",
          "rules such as max-lifetime=7776000,require-expiry=1");

  static final FieldFormat MAC_PREFIX =
      FieldFormat.matching(
              "\\p{XDigit}[02468ACE](:\\p{XDigit}{2}){0,2}(:\\p{XDigit}?)?",
              "the start of a unicast MAC address, such as 02:AB:CD; its second digit must be even")
          .normalized(prefix -> prefix.toUpperCase(Locale.ROOT).replace('-', ':'));

  static final FieldFormat PROXY =
      new FieldFormat(
          "http://HOST:PORT",
          url ->
              url.contains("@")
                  ? "has credentials, which must not be stored in a manifest; write http://HOST:PORT, and declare USER:PASSWORD as the secret "
                      + ProxyLogin.FIELD
                  : url.matches("http://\\S+")
                      ? null
                      : "must be http://HOST:PORT; Proxmox accepts no other protocol");

  static final FieldFormat TAGS =
      FieldFormat.matching("\\w[\\w+.-]*", "a tag").each().sentAs(OptionFormats::sorted);

  static final FieldFormat TAG_ACCESS =
      FieldFormat.ANY.normalizedPart("user-allow-list", OptionFormats::sorted);

  private static final String COLORS =
      "semicolons between the colors: color-map=prod:ff0000;test:00ff00";

  static final FieldFormat TAG_STYLE =
      new FieldFormat(
              "NAME=VALUE,NAME=VALUE with the names case-sensitive, color-map, ordering, shape, and "
                  + COLORS,
              OptionFormats::colorsProblem)
          .normalizedPart(
              "color-map",
              colors ->
                  sorted(
                      Pattern.compile(":#?(\\p{XDigit}{6})")
                          .matcher(colors)
                          .replaceAll(color -> ":" + color.group(1).toLowerCase(Locale.ROOT))));

  private OptionFormats() {}

  private static @Nullable String colorsProblem(String style) {
    return CollectionField.words(CollectionField.parts(style).get("color-map")).stream()
        .filter(color -> !color.matches("\\w[\\w+.-]*(:\\p{XDigit}{6}){1,2}"))
        .map(color ->
            "part 'color-map' has '"
                + color
                + "'; write TAG:BACKGROUND or TAG:BACKGROUND:TEXT, with "
                + COLORS)
        .findFirst()
        .orElse(null);
  }

  private static String sorted(String list) {
    return String.join(";", CollectionField.words(list));
  }

  private static boolean isRange(String value) {
    Map<String, String> parts = CollectionField.parts(value);
    if (!parts.values().stream().allMatch(one -> one.matches("\\d{1,10}"))) {
      return false;
    }
    long lower = Long.parseLong(parts.getOrDefault("lower", "100"));
    long upper = Long.parseLong(parts.getOrDefault("upper", "1000000"));
    return lower >= 100 && lower < upper && upper <= 1_000_000_000;
  }
}
