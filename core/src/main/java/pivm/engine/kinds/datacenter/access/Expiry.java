package pivm.engine.kinds.datacenter.access;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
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
      return !text.contains("-")
          ? text
          : Long.toString(
              Math.max(
                  1,
                  OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
                      .toEpochSecond()));
    } catch (DateTimeParseException invalid) {
      return text;
    }
  }

  static Json.Obj read(Json.Obj listed) {
    return listed.integer(FIELD, 0) == 0 ? listed.without(FIELD) : listed;
  }
}
