package pivm.cli.plan;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.Prompt;
import pivm.engine.kinds.keep.ProxmoxChange;
import pivm.engine.model.inventory.RandomId;
import pivm.engine.report.PrintableText;

/**
 * Lets a person keep the changes that are only imported by name, by adding the names to the answer
 * that they give anyway.
 */
final class NamedChanges {
  private final CommandCall call;
  private final List<ProxmoxChange> waiting;
  private final Set<String> chosen = new LinkedHashSet<>();
  private boolean asked;

  NamedChanges(CommandCall call, List<ProxmoxChange> waiting) {
    this.call = call;
    this.waiting = waiting;
  }

  /** Asks a question that a y answers. */
  boolean confirm(String question) {
    var prompt = new Prompt(call);
    if (waiting.isEmpty()) {
      return prompt.confirmBriefly(question);
    }
    String hint = "Answer \"y " + suggestion() + "\" to keep " + those() + " too.\n";
    String line = question + " [y/N] ";
    boolean yes = agrees("\n" + hint, line);
    // A name alone doesn't approve the rest.
    return prompt.confirmed(yes || (!chosen.isEmpty() && agrees("", line)));
  }

  /** Asks for the names alone, if there was no other question. */
  void offer() {
    if (!asked && !waiting.isEmpty()) {
      String question = "Type " + suggestion() + " to keep " + those() + ", or press Enter: ";
      if (agrees("\n", question) && chosen.isEmpty()) {
        agrees("That isn't enough here. ", question);
      }
    }
  }

  private String those() {
    return waiting.stream().map(ProxmoxChange::name).distinct().count() == 1 ? "that" : "those";
  }

  private String suggestion() {
    return waiting.stream().map(this::shortest).distinct().collect(Collectors.joining(" "));
  }

  private String shortest(ProxmoxChange change) {
    String word = RandomId.shortened(change.id());
    return PrintableText.line(!word.isEmpty() && named(word).size() == 1 ? word : change.name());
  }

  /** Notes the names in the answer, and returns whether it begins with a yes. */
  private boolean agrees(String introduction, String question) {
    asked = true;
    String typed = new Prompt(call).answer(introduction + question);
    List<String> words = words(typed);
    boolean yes = !words.isEmpty() && Prompt.isYes(words.getFirst());
    List<String> names = yes ? words.subList(1, words.size()) : words;
    String unknown = names.stream().filter(one -> named(one).size() != 1).findFirst().orElse(null);
    if (unknown == null) {
      names.forEach(one -> chosen.addAll(named(one)));
      return yes;
    }
    // Without a y or a known name, it is some way to say no.
    return (yes || !unknown.equals(names.getFirst()))
        && agrees(
            PrintableText.line(unknown) + " is none of these: " + suggestion() + ".\n", question);
  }

  private static List<String> words(@Nullable String typed) {
    return typed == null
        ? List.of()
        : Stream.of(typed.split("[\\s,\"]+", -1)).filter(one -> !one.isEmpty()).toList();
  }

  private Collection<String> named(String word) {
    return waiting.stream()
        .filter(one ->
            one.name().equals(word)
                || one.id().equals(word)
                || (one.address().isGuest()
                    && word.equalsIgnoreCase(one.difference().about().name()))
                || RandomId.shortened(one.id()).equals(word))
        .map(ProxmoxChange::name)
        .collect(Collectors.toSet());
  }

  /** Returns the changes of the objects that were named. */
  List<ProxmoxChange> chosen() {
    return waiting.stream().filter(one -> chosen.contains(one.name())).toList();
  }

  /**
   * Goes on with a later plan's changes. A name still counts if its object hasn't changed again.
   */
  NamedChanges renewed(List<ProxmoxChange> later) {
    var next = new NamedChanges(call, later);
    next.chosen.addAll(chosen);
    later.stream()
        .filter(one -> waiting.stream().noneMatch(shown -> shown.isStill(one, List.of())))
        .forEach(one -> next.chosen.remove(one.name()));
    return next;
  }
}
