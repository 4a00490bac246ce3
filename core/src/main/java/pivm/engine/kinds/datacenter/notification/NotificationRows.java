package pivm.engine.kinds.datacenter.notification;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.KeyedShape;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.kinds.collection.SecretForm;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.reference.Link;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.ValueKind;

/**
 * Proxmox's notification targets and matchers (pve-manager, {@code
 * PVE/API2/Cluster/Notifications.pm}; proxmox-rs, {@code proxmox-notify}).
 */
public final class NotificationRows {
  private static final String MAIL = "mailto mailto-user author comment disable ";

  public static final ClusterCollection TARGETS =
      row("target", "endpoints", new TargetShape())
          .example("admins type=sendmail mailto=admins@example.org")
          .seenWith("/mapping/notifications", "Mapping.Audit")
          .ownField(
              "type",
              ValueKind.ENUM,
              "How notifications are delivered",
              TargetShape.TYPES.toArray(String[]::new))
          .needed("type")
          .fixed("type")
          .field(
              "mailto",
              "Mail addresses of the recipients",
              FieldFormat.matching(
                      "(?=.{2,64}$)" + FieldFormat.MAIL, "a mail address of up to 64 characters")
                  .eachLine())
          .field(
              "mailto-user",
              "Proxmox users who get the mail: root@pam",
              FieldFormat.matching(
                      "(?=.{2,64}$)[^:/]+@[A-Za-z][\\w.-]+",
                      "a user with a realm, such as root@pam")
                  .eachLine())
          .field("server", "Host name of an smtp server, or URL of a gotify server")
          .field("url", "URL of a webhook; may contain templates", WebhookText.URL)
          .field("disable", "true: Proxmox sends nothing to it")
          .field("comment", "Note on the target")
          .field("from-address", "Mail address of the sender")
          .field("author", "Name of the sender")
          .field(
              "port",
              "Port of the smtp server; default: the usual one for its mode",
              FieldFormat.of(
                  port -> port.matches("[1-9]\\d{0,4}") && Integer.parseInt(port) <= 65535,
                  "a port from 1 to 65535"))
          .field("mode", "Encryption of the connection to the smtp server")
          .field("username", "User on the smtp server")
          .secret("password", "Password of that user", seen -> seen.has("username"), "username")
          .secret(
              "token", "Application token for gotify", seen -> "gotify".equals(seen.text("type")))
          .field("method", "HTTP method of a webhook")
          .field("header", "Its headers, as plain text: Content-Type: application/json")
          .field("body", "Its body, as plain text with templates such as {{ escape message }}")
          .secret("secret", "Values for its templates {{ secrets.NAME }}", SecretForm.named())
          .secretsGoTo("server", "port", "mode", "url")
          .format("header", WebhookText.HEADERS)
          .prose("body", WebhookText.BODY)
          .withType("sendmail", MAIL + "from-address")
          .withType("smtp", MAIL + "from-address* server* port mode username password")
          .withType("gotify", "server* token* comment disable")
          .withType("webhook", "url* method* header body secret comment disable")
          .links(Link.loose("users", "mailto-user"))
          .rules(new TargetRules());

  public static final ClusterCollection MATCHERS =
      row("matcher", "matchers", new KeyedShape("name"))
          .example("errors target=mail-to-root match-severity=error")
          .seenWith("/mapping/notifications", "Mapping.Audit", "Mapping.Modify", "Mapping.Use")
          .field(
              "target",
              "Targets that get the matching notifications",
              FieldFormat.matching("[A-Za-z][\\w-]{1,31}", "the name of a target").eachLine())
          .field(
              "match-severity",
              "Rules for the severity, each a list of alternatives: warning,error",
              MatchRule.SEVERITIES)
          .field(
              "match-field",
              "Rules for type, hostname or job-id: exact:type=vzdump or regex:hostname=^pve",
              MatchRule.FIELDS)
          .field("match-calendar", "Rules for the time: mon..fri 8:00-17:00", DailyPeriod.FORMAT)
          .field("mode", "Whether all rules must match, or any of them")
          .field("invert-match", "true: takes the notifications that don't match")
          .field("disable", "true: the matcher is ignored")
          .field("comment", "Note on the matcher")
          .links(
              Link.to(TARGETS.word(), "target"),
              matching("backup-jobs", "job-id"),
              matching("replication-jobs", "job-id"),
              matching(Address.NODES, "hostname"))
          .rules(new MatcherRules());

  public static final Family FAMILY =
      Family.of("notifications", "Notifications", "docs/guides/monitoring.md", TARGETS, MATCHERS);

  private static ClusterCollection row(String noun, String path, ObjectShape shape) {
    return new ClusterCollection("notification " + noun, "/cluster/notifications/" + path, shape)
        .listedAs(noun + "s")
        .changedWith("/mapping/notifications", "Mapping.Modify")
        .newIds(
            "[A-Za-z][A-Za-z0-9_-]{1,31}", "a letter followed by 1 to 31 letters, digits or dashes")
        .format(
            "comment",
            FieldFormat.matching("[^\\t]{1,128}", "a line of up to 128 characters, without tabs"))
        .unicode()
        .computed("origin");
  }

  private static Link matching(String kind, String field) {
    return Link.loose(kind, "match-field." + field)
        .by((_, values) ->
            values
                .getOrDefault("match-field", "")
                .lines()
                .filter(line -> line.startsWith("exact:" + field + "="))
                .flatMap(line -> WordList.split(line.split("=", 2)[1]).stream())
                .toList());
  }

  private NotificationRows() {}
}
