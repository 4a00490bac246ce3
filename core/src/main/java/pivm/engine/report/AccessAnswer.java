package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.access.AccessEntry;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessGap;
import pivm.engine.model.access.AccessGrant;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessObjects;
import pivm.engine.model.access.AccessPaths;
import pivm.engine.model.access.AccessQuestion;
import pivm.engine.model.access.AccessSearch;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.AccessVerb;
import pivm.engine.model.access.Administrators;
import pivm.engine.model.access.HiddenRoles;
import pivm.engine.rails.GrantCommands;
import pivm.proxmox.json.Json;

/**
 * Says who can do something, or what somebody can do.
 *
 * @param question null if all privileges are listed
 * @param user null if everybody is listed
 * @param unknown why the answer may be wrong or incomplete; empty if it is certain
 * @param grant the command that would let PIVM see the rest; empty if the answer is certain
 */
public record AccessAnswer(
    @Nullable AccessQuestion question,
    @Nullable AccessHolder user,
    AccessObjects objects,
    List<Row> rows,
    List<String> notes,
    String unknown,
    String grant) {

  /**
   * @param inactivity why the holder can't log in; null if it can
   */
  public record Row(AccessHolder holder, AccessGrant grant, @Nullable String inactivity) {}

  /**
   * @param grants creates the command for privileges that the connection lacks
   */
  public static AccessAnswer of(
      @Nullable AccessQuestion question,
      @Nullable AccessHolder user,
      AccessObjects objects,
      AccessState state,
      GrantCommands grants,
      Instant now) {
    var evaluator = new AccessEvaluator(state);
    var search =
        new AccessSearch(evaluator, objects, question == null ? null : question.privileges(state));
    List<Row> rows = new ArrayList<>();
    for (AccessHolder holder : user == null ? state.holders() : List.of(user)) {
      if (state.exists(holder)) {
        search.of(holder).stream()
            .flatMap(
                grant -> question == null ? grant.bySubject(objects).stream() : Stream.of(grant))
            .forEach(grant -> rows.add(new Row(holder, grant, state.loginObstacle(holder, now))));
      }
    }
    boolean certain = state.gaps().isEmpty();
    return new AccessAnswer(
        question,
        user,
        objects,
        rows,
        user == null
            ? (question == null ? wouldBeAdministrators(evaluator, now) : List.of())
            : Stream.of(
                    administration(user, evaluator, now),
                    limits(user, question, evaluator, objects, rows.isEmpty()),
                    new HiddenRoles(evaluator, user).notes(objects, question))
                .flatMap(List::stream)
                .toList(),
        certain ? "" : AccessGap.describe(state.gaps()),
        certain ? "" : grants.command(AccessGap.missing(state, grants.rights())));
  }

  private static List<String> administration(
      AccessHolder user, AccessEvaluator evaluator, Instant now) {
    String obstacle = evaluator.state().loginObstacle(user, now);
    if (obstacle != null && evaluator.state().exists(user)) {
      return List.of(user.text() + " can't log in: " + obstacle + ".");
    }
    Administrators.Route route = new Administrators(evaluator).route(user);
    if (route != null) {
      return List.of(
          user.text()
              + (route.path().equals("/")
                  ? " can administer the cluster."
                  : " can become administrator with " + route.text() + "."));
    }
    return List.of();
  }

  private static List<String> limits(
      AccessHolder user,
      @Nullable AccessQuestion question,
      AccessEvaluator evaluator,
      AccessObjects objects,
      boolean denied) {
    List<String> denial = List.of();
    if (denied
        && (objects.paths().size() == 1
            || (question != null && user.type() == AccessHolder.Type.TOKEN))) {
      String path = objects.paths().getFirst();
      denial =
          evaluator.denial(
              user,
              path,
              question != null
                  ? question.privileges(evaluator.state())
                  : AccessVerb.SEE.privileges(path));
    }
    if (denial.isEmpty()
        && evaluator.isSeparated(user)
        && evaluator.rolesOf(user.word()).isEmpty()) {
      return List.of("The token has separate privileges (privsep), and no permission of its own.");
    }
    return denial.isEmpty()
        ? limitByUser(user, question, evaluator, objects).stream().toList()
        : denial;
  }

  /** A list of privileges doesn't show who can get more of them. */
  private static List<String> wouldBeAdministrators(AccessEvaluator evaluator, Instant now) {
    var administrators = new Administrators(evaluator);
    List<AccessHolder> holders =
        evaluator.state().holders().stream()
            .filter(one ->
                evaluator.state().inactivity(one, now) == null
                    && !administrators.includes(one)
                    && administrators.route(one) != null)
            .toList();
    return holders.isEmpty()
        ? List.of()
        : List.of(
            AccessHolder.text(holders)
                + " can become administrator, and then grant access and do everything else.");
  }

  private static Optional<String> limitByUser(
      AccessHolder token,
      @Nullable AccessQuestion question,
      AccessEvaluator evaluator,
      AccessObjects objects) {
    var asked = question == null ? null : question.privileges(evaluator.state());
    return objects.paths().stream()
        .flatMap(path ->
            evaluator.withheld(token, path).stream()
                .filter(one -> asked == null || asked.contains(one))
                .map(one ->
                    "The token is limited by its user: "
                        + token.user()
                        + " lacks "
                        + one
                        + " on "
                        + path
                        + "."))
        .findFirst();
  }

  public String headline() {
    if (!unknown.isEmpty()) {
      return "Unknown: " + unknown + "." + (rows.isEmpty() ? "" : " Judging by the rest:");
    }
    List<Row> active = rows.stream().filter(row -> row.inactivity() == null).toList();
    BitSet all = objects.setOf(objects.paths());
    if (user == null) {
      return "Who can "
          + (question == null
              ? "do what with " + objects.text(all)
              : question.text(objects.text(all)))
          + ":";
    }
    if (question == null) {
      return rows.isEmpty()
          ? "No privileges for "
              + user.text()
              + (objects.paths().contains("/") && objects.paths().size() > 1
                  ? ""
                  : " on " + objects.text(all))
              + "."
          : "What " + user.text() + (active.isEmpty() ? " is granted, but can't use:" : " can do:");
    }
    var allowed = new BitSet();
    active.forEach(row -> allowed.or(row.grant().objects()));
    return active.isEmpty()
        ? "No: " + user.text() + " can't " + question.text(objects.text(all)) + "."
        : (!question.equals(AccessQuestion.ADMINISTER)
                    && active.stream().allMatch(row -> row.grant().indirect())
                ? "Not directly: "
                : allowed.equals(all) ? "Yes: " : "Partly: ")
            + user.text()
            + " can "
            + question.text(members(active.getFirst()) + objects.text(allowed))
            + detour(active, question)
            + ".";
  }

  public TextTable table() {
    TextTable.Builder table = TextTable.of("Who", "Can", "What", "Why").noWrap("Who");
    for (Row row : rows) {
      table.row(
          user == null ? row.holder().text() : "",
          question == null ? verbs(row) : "",
          objects.paths().size() == 1
                  && members(row).isEmpty()
                  && objects.flaw(objects.paths().getFirst()).isEmpty()
              ? ""
              : what(row),
          reason(row));
    }
    return table.build();
  }

  /** Names what a row's privileges act on. */
  public String what(Row row) {
    return members(row) + objects.text(row.grant().objects());
  }

  private String members(Row row) {
    return AccessPaths.members(row.grant().privileges(), objects.first(row.grant().objects()));
  }

  public String verbs(Row row) {
    return String.join(
        ", ", AccessVerb.words(row.grant().privileges(), objects.first(row.grant().objects())));
  }

  /** Names the deciding permissions, and what limits them. */
  public String reason(Row row) {
    return row.grant().reason()
        + partly(row.grant())
        + (row.inactivity() == null ? "" : "; but " + row.inactivity());
  }

  /** Changing a CD is far from changing everything. */
  private String partly(AccessGrant grant) {
    boolean partly =
        question != null
            && question.action().equals(AccessVerb.CHANGE.phrase())
            && !grant.indirect()
            && !grant
                .privileges()
                .containsAll(AccessVerb.CHANGE.privileges(objects.first(grant.objects())));
    return partly ? "; only " + String.join(", ", grant.privileges()) : "";
  }

  public Json.Obj json() {
    return Json.object()
        .put("action", question == null ? null : question.action())
        .put("user", user == null ? null : user.word())
        .put("paths", Json.texts(objects.paths()))
        .put("complete", unknown.isEmpty())
        .put("unknown", unknown.isEmpty() ? null : unknown)
        .put("grant", grant.isEmpty() ? null : grant)
        .put("holders", Json.array(rows, this::json))
        .put("notes", Json.texts(notes))
        .build();
  }

  /** A row only repeats the paths if it doesn't cover all of them. */
  private Json json(Row row) {
    AccessGrant one = row.grant();
    return Json.object()
        .put("id", row.holder().id())
        .put("type", row.holder().type().word())
        .put("active", row.inactivity() == null)
        .put("indirect", one.indirect())
        .put("privileges", Json.texts(one.privileges()))
        .put(
            "onlyOn",
            one.objects().cardinality() == objects.paths().size()
                ? Json.Null.NULL
                : Json.texts(objects.paths(one.objects())))
        .put("reason", one.reason())
        .put("entries", Json.array(one.entries(), AccessEntry::json))
        .build();
  }

  private static String detour(List<Row> active, AccessQuestion question) {
    long indirect = active.stream().filter(row -> row.grant().indirect()).count();
    return indirect == 0 || question.equals(AccessQuestion.ADMINISTER)
        ? ""
        : ", but "
            + (indirect < active.size() ? "for some " : "")
            + "only by first taking more privileges";
  }
}
