package pivm.simulator.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.simulator.json.Doc;
import pivm.simulator.schema.Checker;
import pivm.simulator.state.ApiError;

/** The checks of targets and matchers that the API's schema lacks (proxmox-rs, proxmox-notify). */
final class NotificationValues {
  private static final Map<String, String> PATTERNS =
      Map.of(
          "name",
          ".{2,32}",
          "comment",
          "\\P{Cntrl}{0,128}",
          "mailto",
          ".{2,64}",
          "mailto-user",
          ".{2,64}",
          "port",
          "\\d{1,5}",
          "url",
          "https?://[\\p{Alnum}.:\\[\\]-]+(/\\P{Cntrl}*)?",
          "header",
          "(.*,)?name=.+",
          "secret",
          "(.*,)?name=.+");

  private NotificationValues() {}

  static List<String> items(@Nullable Object value) {
    return value instanceof List<?> list
        ? list.stream().map(Checker::text).toList()
        : value == null ? List.of() : List.of(Checker.text(value));
  }

  /** Returns a part of a header or secret; empty if it has none. */
  static String part(String pair, String name) {
    return Stream.of(pair.split(",", -1))
        .filter(one -> one.startsWith(name + "="))
        .map(one -> one.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  /** Only a change checks the Base64. A secret without a value keeps the old one. */
  static void update(Doc given, Doc old) {
    for (String field : List.of("header", "secret")) {
      for (String pair : items(given.get(field))) {
        if (!part(pair, "value").matches("[A-Za-z0-9+/]*={0,2}")) {
          throw ApiError.of(
              400, field + " '" + part(pair, "name") + "' does not have valid base64 encoded data");
        }
      }
    }
    rewrite(
        given,
        "secret",
        pair ->
            !part(pair, "value").isEmpty()
                ? pair
                : items(old.get("secret")).stream()
                    .filter(one -> part(one, "name").equals(part(pair, "name")))
                    .findFirst()
                    .orElseThrow(
                        () -> ApiError.of(400, "secret '" + part(pair, "name") + "' not known")));
  }

  /** Checks a section, and gives its rules the spelling that Proxmox writes. */
  static void check(Doc section) {
    if (String.valueOf(section.text("type")).matches("sendmail|smtp")
        && items(section.get("mailto")).isEmpty()
        && items(section.get("mailto-user")).isEmpty()) {
      throw ApiError.of(
          400, "must at least provide one recipient, either in mailto or in mailto-user");
    }
    rewrite(section, "match-severity", NotificationValues::severities);
    rewrite(section, "match-field", NotificationValues::field);
    items(section.get("match-calendar")).forEach(NotificationValues::checkCalendar);
    for (String name : section.names()) {
      if (!items(section.get(name)).stream()
          .allMatch(one -> one.matches(PATTERNS.getOrDefault(name, "\\P{Cntrl}*")))) {
        throw ApiError.die(
            "could not serialize configuration: writing \"notifications.cfg\" failed: verify section '%s' failed - parameter verification failed - '%s': value does not match the regex pattern"
                .formatted(section.text("name"), name));
      }
    }
  }

  private static void rewrite(Doc section, String name, UnaryOperator<String> each) {
    if (section.has(name)) {
      section.put(name, items(section.get(name)).stream().map(each).toList());
    }
  }

  private static String severities(String rule) {
    for (String word : rule.split(",", -1)) {
      if (!word.strip().matches("info|notice|warning|error|unknown")) {
        throw ApiError.die("error: invalid severity " + word.strip());
      }
    }
    return rule.replace(" ", "");
  }

  private static String field(String rule) {
    if (!rule.matches("(exact|regex):\\w[\\w.-]*=.*")) {
      throw ApiError.die("error: could not apply filter: invalid match-field statement: " + rule);
    }
    return rule.startsWith("exact:")
        ? rule.replaceAll(" *, *", ",").replaceFirst("= *", "=").strip()
        : rule;
  }

  private static void checkCalendar(String rule) {
    List<Integer> times =
        Stream.of(
                rule.replaceFirst("(?i)^((mon|tue|wed|thu|fri|sat|sun)[a-z]*(,|\\.\\.)?)*", "")
                    .split("-", -1))
            .map(time ->
                time.strip().matches("([01]?\\d|2[0-3])(:[0-5]?\\d)?")
                    ? minutes(time.strip() + ":0")
                    : -1)
            .toList();
    if (times.size() != 2 || times.contains(-1) || times.getFirst() > times.getLast()) {
      throw ApiError.die(
          "error: could not parse schedule: unable to parse daily duration at '" + rule + "'");
    }
  }

  private static int minutes(String time) {
    String[] parts = time.split(":", -1);
    return Integer.parseInt(parts[0]) * 60 + Integer.parseInt(parts[1]);
  }
}
