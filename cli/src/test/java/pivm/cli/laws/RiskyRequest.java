package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import pivm.engine.model.action.Action;
import pivm.proxmox.json.Json;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.PageRequest;

/**
 * A request of {@code routes.txt}, in the words of each front end.
 *
 * @param words those after the verb
 */
record RiskyRequest(Verb verb, List<String> words) {
  static final String LINE = "(set|remove|rule|act|apply)\\b.*";

  enum Verb {
    SET,
    REMOVE,
    RULE,
    ACT,
    APPLY
  }

  static RiskyRequest in(Block row) {
    List<String> words =
        Words.split(
            row.lines().stream().filter(line -> line.matches(LINE)).findAny().orElseThrow());
    return new RiskyRequest(
        Verb.valueOf(words.getFirst().toUpperCase(Locale.ROOT)), words.subList(1, words.size()));
  }

  boolean isEdit() {
    return verb != Verb.ACT && verb != Verb.APPLY;
  }

  boolean canTake(Route route, boolean underGit) {
    return switch (route) {
      case TERMINAL, SCRIPT -> !(underGit && verb == Verb.APPLY);
      case TIMER -> !underGit && verb != Verb.ACT;
      case COMMIT -> underGit && verb != Verb.ACT;
      // A form edits one guest.
      case PAGE -> !isEdit() || words.getFirst().matches("\\d+");
      case ASSISTANT -> verb != Verb.APPLY;
    };
  }

  List<String> command() {
    return switch (verb) {
      case SET -> after("guest", "set");
      case REMOVE -> after("guest", "remove");
      case RULE -> after("firewall", "add");
      case ACT -> words.subList(words.indexOf("by") + 1, words.size());
      case APPLY -> List.of("apply");
    };
  }

  /** Returns the command that only edits the manifests. */
  List<String> editing() {
    return verb == Verb.REMOVE
        ? List.of("guest", "set", words.getFirst(), "state=absent", "--no-apply")
        : Words.with(command(), "--no-apply");
  }

  /** Returns the command that also applies its edit. */
  List<String> applying() {
    return verb == Verb.SET || verb == Verb.RULE ? Words.with(command(), "--apply") : command();
  }

  private List<String> after(String... command) {
    return Stream.concat(Stream.of(command), words.stream()).toList();
  }

  PageRequest form() {
    return switch (verb) {
      case SET -> edit(EntryEditRequest.Kind.SET, values());
      case REMOVE -> edit(EntryEditRequest.Kind.SET, List.of("state=absent"));
      case RULE -> edit(EntryEditRequest.Kind.FIREWALL, List.of("add=" + words.getLast()));
      case ACT -> OtherFrontEnds.form(action(), words.get(1), values());
      case APPLY -> PageRequest.ALL;
    };
  }

  private PageRequest edit(EntryEditRequest.Kind kind, List<String> fields) {
    return PageRequest.of(
        new EntryEditRequest(kind, Integer.parseInt(words.getFirst()), fields, ""));
  }

  String tool() {
    return verb == Verb.ACT ? "plan_task" : "plan_change";
  }

  Json.Obj arguments() {
    if (verb == Verb.ACT) {
      return OtherFrontEnds.task(action(), words.get(1), values());
    }
    var set = new ArrayList<>(values());
    set.replaceAll(value -> verb == Verb.RULE ? "firewall.add=" + value : value);
    return OtherFrontEnds.changes(
        verb == Verb.REMOVE ? "remove" : "change", "guest", words.getFirst(), set);
  }

  private Action action() {
    return Action.valueOf(words.getFirst());
  }

  private List<String> values() {
    return verb == Verb.ACT
        ? words.subList(2, words.indexOf("by"))
        : words.subList(1, words.size());
  }
}
