package pivm.engine.kinds.datacenter.notification;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.RequiredPrivileges;

/** Keeps targets usable, and requires approval if errors would no longer be delivered. */
final class TargetRules extends NotificationRules {
  private static final String NO_RECIPIENT = "it needs a recipient; set mailto or mailto-user";

  TargetRules() {
    super("mail-to-root");
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return isMail(entry.value("type"))
            && Stream.of("mailto", "mailto-user")
                .allMatch(name -> entry.settings().get(name) instanceof Setting.Unset)
        ? List.of(NO_RECIPIENT)
        : super.faults(entry);
  }

  private static boolean isMail(@Nullable String type) {
    return "sendmail".equals(type) || "smtp".equals(type);
  }

  /** Proxmox stores any server, and only fails when it sends. */
  @Override
  public Map<String, String> problems(String id, Map<String, String> values) {
    FieldFormat format =
        switch (values.getOrDefault("type", "")) {
          case "smtp" -> FieldFormat.named("address");
          case "gotify" -> WebhookText.URL;
          default -> FieldFormat.ANY;
        };
    String server = values.get("server");
    String problem = server == null ? null : format.check().apply(server);
    return problem == null ? Map.of() : Map.of("server", problem);
  }

  /** Proxmox also accepts Sys.Audit together with Sys.Modify, and PIVM always needs the first. */
  @Override
  public List<RequiredPrivileges> privileges(ObjectDifference change) {
    return change.removes()
        ? List.of()
        : List.of(
            RequiredPrivileges.on(
                "/", "change notification targets", "Sys.AccessNetwork", "Sys.Modify"));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    checkName(change, NotificationRows.MATCHERS, facts, review);
    Map<String, String> after = change.after();
    if (isMail(after.get("type"))
        && !after.containsKey("mailto")
        && !after.containsKey("mailto-user")) {
      review.block(NO_RECIPIENT);
    }
    tokens(change, review);
    secrets(change, review);
    if (Stream.of("disable", "mailto", "mailto-user").noneMatch(change::changes)
        || !ErrorRoutes.isEnabled(change.before())) {
      return;
    }
    var recipients = new MailRecipients(facts);
    var targets = new TreeMap<>(facts.objects());
    targets.put(change.id(), change.after());
    review.waitFor(recipients.awaited(targets.values()));
    Set<String> left = recipients.delivering(targets);
    if (!left.contains(change.id())) {
      review.waitFor(facts.writes(NotificationRows.MATCHERS, _ -> true));
      var matchers = facts.objects(NotificationRows.MATCHERS).values();

      new ErrorRoutes(matchers, Set.of(change.id()))
          .review(new ErrorRoutes(matchers, left), facts, review);
    }
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    Map<String, String> after = change.after();
    List<String> skipped = new MailRecipients(then).skipped(after);
    if (!skipped.isEmpty()) {
      return skipped.stream()
          .map(user ->
              "Proxmox sends nothing to " + user + ", which isn't a user with a mail address")
          .toList();
    }
    Set<String> present = CollectionField.words(after.get("secret"));
    return Stream.of("url", "header", "body")
        .flatMap(field -> WebhookText.secretNames(after.getOrDefault(field, "")))
        .distinct()
        .filter(name -> !present.contains(name))
        .map(name ->
            "it uses {{ secrets."
                + name
                + " }}, but has no such secret; declare "
                + name
                + " in secret")
        .toList();
  }

  /**
   * Credentials outside {@code secret} are in no manifest and no history, so only Proxmox has them.
   */
  private static void tokens(ObjectDifference change, ObjectReview review) {
    for (String field : List.of("url", "header", "body")) {
      if (!WebhookText.hasToken(change.before().getOrDefault(field, ""))) {
        continue;
      }
      if (change.changes(field)) {
        review.risk("delete the credentials in its {}, which can't be undone", field);
      } else if (change.changes("url")) {
        review.risk("send the credentials in its {} to another URL", field);
      }
    }
  }

  /** The receiver may publish what it gets, so moving a secret within a text can reveal it too. */
  private static void secrets(ObjectDifference change, ObjectReview review) {
    for (String field : List.of("header", "body")) {
      if (change.changes(field)) {
        String before = change.before().getOrDefault(field, "");
        String after = change.after().getOrDefault(field, "");
        Stream<String> written =
            field.equals("body")
                ? Stream.of(after)
                : after.lines().filter(line -> before.lines().noneMatch(line::equals));
        if (written.anyMatch(WebhookText::readsSecrets)) {
          review.risk("put its secrets into its {}", field);
        }
      }
    }
  }
}
