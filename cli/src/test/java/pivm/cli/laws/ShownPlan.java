package pivm.cli.laws;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.InProcess.Result;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** A plan as {@code --json} prints it. It is empty if the command printed none. */
record ShownPlan(Json.Obj json) {
  private static final List<String> CONSEQUENCES = List.of("consequences", "connections", "access");

  static ShownPlan in(Result result) {
    return new ShownPlan(
        result
            .out()
            .lines()
            .filter(line -> line.startsWith("{\"format\"") && line.contains("\"verdicts\""))
            .map(line -> JsonText.read(line).asObject())
            .findFirst()
            .orElseGet(() -> Json.object().build()));
  }

  boolean exists() {
    return json.has("steps");
  }

  List<Json.Obj> list(String name) {
    return json.get(name).objects();
  }

  List<Json.Obj> blocks() {
    return list("verdicts").stream().filter(one -> "blocked".equals(one.text("result"))).toList();
  }

  /** True if a grant could lift one of its blocks. */
  boolean lacksPrivileges() {
    return blocks().stream()
        .anyMatch(one ->
            one.text("rail", "").equals("rights")
                && !one.text("message", "")
                    .matches("(?s).*(only allowed for root|only root may use a path).*"));
  }

  boolean isBlocked() {
    return !blocks().isEmpty() || json.get("summary").asObject().integer("blocked", 0) > 0;
  }

  /** True if it has work to do, and nothing is blocked, unread or put off. */
  boolean passes() {
    return hasWork() && json.flag("complete");
  }

  /** True if it has steps, and none of them is blocked or put off. */
  boolean hasWork() {
    return hasSteps() && !isBlocked() && json.integer("waiting", 0) == 0;
  }

  boolean hasSteps() {
    return !list("steps").isEmpty();
  }

  boolean asks() {
    return !list("confirmations").isEmpty();
  }

  /** The guests that it destroys or overwrites. */
  Set<String> destroyed() {
    return list("changes").stream()
        .filter(one -> one.has("vmid") && "destroy".equals(one.text("action")))
        .map(one -> one.text("vmid", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** True if all its changes of a guest are live, and it neither warns nor asks about it. */
  boolean callsLive(String vmid) {
    return parts("verdicts", "confirmations").noneMatch(part -> Words.has(part, vmid))
        && list("changes").stream()
            .filter(change -> vmid.equals(change.text("vmid")))
            .flatMap(change -> change.get("fields").objects().stream())
            .map(field ->
                field.text("path", "").matches("power|state") ? "power" : field.text("effect", ""))
            .distinct()
            .toList()
            .equals(List.of("live"));
  }

  /** Everything that it says about a guest. */
  String about(String vmid) {
    return parts("changes", "steps", "verdicts", "confirmations", "consequences", "preflights")
        .filter(part -> Words.has(part, vmid))
        .collect(Collectors.joining("\n"));
  }

  /** The ids and commands of a guest's steps. */
  String steps(String vmid) {
    return list("steps").stream()
        .map(step -> step.text("id") + " " + step.text("command"))
        .filter(step -> Words.has(step, vmid))
        .collect(Collectors.joining("\n"));
  }

  /** True if the guest has a step whose name begins with a match of the pattern. */
  boolean hasStep(String vmid, String pattern) {
    return stepIds().stream().anyMatch(id -> id.matches(vmid + "/(" + pattern + ")\\b.*"));
  }

  List<String> stepIds() {
    return list("steps").stream().map(step -> step.text("id", "")).toList();
  }

  /** The values in all that it says about a guest, without the names of JSON's members. */
  String valuesAbout(String vmid) {
    return about(vmid).replaceAll("\"\\w+\":|restart: never", "");
  }

  /** What a person is asked about this guest or volume, with the steps that the answer covers. */
  String questions(String word) {
    return parts("confirmations")
        .filter(one -> Words.has(one, word))
        .collect(Collectors.joining("\n"));
  }

  /** What it points out, as opposed to the values that it sets. */
  String remarks() {
    return Stream.concat(
            parts("verdicts", "confirmations", "consequences", "connections", "access"),
            list("changes").stream().map(change -> JsonText.write(change.get("notes"))))
        .collect(Collectors.joining("\n"));
  }

  /** What gets worse, as "subject: message". */
  Set<String> worse() {
    return CONSEQUENCES.stream()
        .flatMap(name -> list(name).stream())
        .filter(one -> one.text("direction", "").equals("worse"))
        .map(one -> one.text("subject") + ": " + one.text("message"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Stream<String> parts(String... names) {
    return Stream.of(names).flatMap(name -> list(name).stream()).map(JsonText::write);
  }

  @Override
  public String toString() {
    return JsonText.write(json);
  }
}
