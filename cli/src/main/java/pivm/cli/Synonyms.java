package pivm.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.text.PackagedText;
import pivm.proxmox.command.NodeCommand;

/** The table of other words for commands and options, {@code synonyms.txt}. */
final class Synonyms {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]+\\b");

  private final Map<String, String> nouns = new HashMap<>();
  private final Map<String, String> verbs = new HashMap<>();
  private final List<Rule> rules = new ArrayList<>();

  /**
   * @param runs true if the target is a command to run, and false if it is a sentence
   */
  record Rule(List<String> pattern, boolean runs, String target) {
    /** The words before the first placeholder. */
    List<String> name() {
      return pattern.stream().takeWhile(word -> !PLACEHOLDER.matcher(word).matches()).toList();
    }

    boolean isNamedBy(List<String> words) {
      return matches(words, name().size());
    }

    boolean startsWith(List<String> words) {
      return pattern.size() >= words.size() && matches(words, words.size());
    }

    boolean matches(List<String> words) {
      return matches(words, pattern.size());
    }

    private boolean matches(List<String> words, int count) {
      return words.size() >= count
          && IntStream.range(0, count)
              .allMatch(at -> {
                String wanted = pattern.get(at);
                return words
                    .get(at)
                    .matches(
                        wanted.equals("VMID")
                            ? "\\d+"
                            : PLACEHOLDER.matcher(wanted).matches() ? "[^-].*" : wanted);
              });
    }

    /** Returns the target's words with the typed arguments, and the rest of the line. */
    List<String> command(List<String> words) {
      return Stream.concat(
              Stream.of(target.split(" ")).map(word -> filled(word, words)),
              words.stream().skip(pattern.size()))
          .toList();
    }

    String sentence(List<String> words) {
      return filled(target, words.stream().map(NodeCommand::quoted).toList());
    }

    private String filled(String text, List<String> words) {
      return PLACEHOLDER
          .matcher(text)
          .replaceAll(found -> {
            int at = pattern.indexOf(found.group());
            return Matcher.quoteReplacement(at < 0 ? found.group() : words.get(at));
          });
    }
  }

  Synonyms() {
    PackagedText.of(Synonyms.class, "synonyms.txt")
        .lines()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .forEach(this::add);
    ClusterCollections.FAMILIES.forEach(this::addFamily);
  }

  /** Accepts {@code sdn-zones} for {@code sdn-zone}, and answers {@code sdn}. */
  private void addFamily(Family family) {
    List<String> commands = new ArrayList<>();
    for (ClusterCollection row : family.rows()) {
      String command = ResourceKinds.of(row).command();
      commands.add(command);
      List.of(command, row.word(), row.kind().entry())
          .forEach(word -> nouns.putIfAbsent(word, command));
      if (row.isOnly()) {
        rules.add(new Rule(List.of(command, "list"), true, command + " show"));
      }
    }
    if (family.isShared() && noun(family.word()).equals(family.word())) {
      rules.add(
          new Rule(
              List.of(family.word()),
              false,
              "Name the kind of object: " + String.join(", ", commands)));
    }
  }

  private void add(String line) {
    boolean runs = line.contains(" = ");
    int sign = line.indexOf(runs ? " = " : " > ");
    List<String> left = List.of(line.substring(0, sign).split(" "));
    String right = line.substring(sign + 3);
    switch (left.getFirst()) {
      case "noun" ->
          List.of((right + " " + left.getLast()).split(" "))
              .forEach(word -> nouns.put(word, left.getLast()));
      case "verb" -> List.of(right.split(" ")).forEach(word -> verbs.put(word, left.getLast()));
      default -> rules.add(new Rule(left, runs, right));
    }
  }

  List<Rule> rules() {
    return rules;
  }

  boolean isNoun(String word) {
    return nouns.containsKey(word);
  }

  String noun(String word) {
    return nouns.getOrDefault(word, word);
  }

  String verb(String word) {
    return verbs.getOrDefault(word, word);
  }

  /** Returns the first rule for a command line; null if there is none. */
  @Nullable Rule find(List<String> words) {
    return rules.stream().filter(rule -> rule.matches(words)).findFirst().orElse(null);
  }

  /** Says what to write instead of another tool's option; null if the option is unknown. */
  @Nullable String option(String name, String command) {
    Rule rule = find(List.of(("option " + name + " " + command).split(" ")));
    return rule == null ? null : rule.target();
  }
}
