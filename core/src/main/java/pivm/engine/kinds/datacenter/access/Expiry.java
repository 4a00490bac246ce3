package pivm.engine.kinds.datacenter.access;

import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ValueKind;

/** The time at which a user or token expires: a date in manifests, and seconds in Proxmox. */
final class Expiry {
  static final String FIELD = "expire";
  static final String NEVER = "never";
  private static final String SECONDS = "\\d{1,16}";

  private static final List<String> DATES =
      List.of(
          "uuuu M d",
          "d M uuuu",
          "M d uuuu",
          "uuuu [MMMM][MMM] d",
          "d [MMMM][MMM] uuuu",
          "[MMMM][MMM] d uuuu");

  private Expiry() {}

  static ClusterCollection addTo(ClusterCollection row) {
    return row.ownField(
            FIELD,
            ValueKind.TEXT,
            "When it expires: 2030-01-31 (at 00:00 UTC), 2030-01-31T18:00:00+01:00 or never")
        .unsetMeans(FIELD, NEVER)
        .format(
            FIELD,
            FieldFormat.of(
                    text -> CachedPatterns.matches(SECONDS, seconds(text)),
                    "a date such as 2030-01-31, or never")
                .normalized(Expiry::normal)
                .sentAs(Expiry::seconds));
  }

  private static String normal(String text) {
    String seconds = seconds(text);
    if (!CachedPatterns.matches(SECONDS, seconds)) {
      return text;
    }
    long value = Long.parseLong(seconds);
    return value == 0 ? NEVER : Instant.ofEpochSecond(value).toString().replace("T00:00:00Z", "");
  }

  private static String seconds(String text) {
    if (text.equalsIgnoreCase(NEVER)) {
      return "0";
    }
    try {
      // To Proxmox, the very first second means never.
      return CachedPatterns.matches(SECONDS, text)
          ? text
          : Long.toString(Math.max(1, time(text).toEpochSecond()));
    } catch (DateTimeParseException invalid) {
      return text;
    }
  }

  private static OffsetDateTime time(String text) {
    if (text.contains(":")) {
      return OffsetDateTime.parse(text.replaceFirst(" ", "T").replace(" UTC", "Z"));
    }
    if (CachedPatterns.matches("\\+?\\d{4,}-\\d\\d-\\d\\d", text)) {
      return OffsetDateTime.parse(text + "T00:00Z");
    }
    String words = text.replaceAll("(?<=\\d)(st|nd|rd|th)\\b", "").replaceAll("[-/., ]+", " ");
    // With the year last, 01/03 is January in some countries and March in others.
    List<LocalDate> meanings =
        DATES.stream().flatMap(form -> date(words, form).stream()).distinct().toList();
    if (meanings.size() != 1) {
      throw new DateTimeParseException("not exactly one date", text, 0);
    }
    return meanings.getFirst().atStartOfDay().atOffset(ZoneOffset.UTC);
  }

  private static Optional<LocalDate> date(String words, String form) {
    try {
      return Optional.of(
          LocalDate.parse(
              words,
              new DateTimeFormatterBuilder()
                  .parseCaseInsensitive()
                  .appendPattern(form)
                  .toFormatter(Locale.US)
                  .withResolverStyle(ResolverStyle.STRICT)));
    } catch (DateTimeParseException otherForm) {
      return Optional.empty();
    }
  }

  static Json.Obj read(Json.Obj listed) {
    return listed.integer(FIELD, 0) == 0 ? listed.without(FIELD) : listed;
  }
}
