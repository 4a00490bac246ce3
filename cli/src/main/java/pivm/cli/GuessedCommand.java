package pivm.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.guests.GuestAddCommand;
import pivm.cli.terminal.CommandEntry;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.orders.assistant.Capabilities;
import pivm.proxmox.command.NodeCommand;

/** Finds the command that someone means who has typed other words. */
final class GuessedCommand {
  /** The commands of one word that people also use as a noun, or with a guest. */
  private static final Set<String> NOUN_LIKE =
      Set.of(
          "snapshot",
          "nodes",
          "storages",
          "backups",
          "history",
          "config",
          "status",
          "approve",
          "approvals");

  private static final String TOOLS = "kubectl|terraform|tofu|pveum";
  private static final String NAMED = "named:";

  static final Set<String> READING =
      Set.of("guest list", "guest show", "snapshot list", "backup list");

  private final CommandCatalogue catalogue;
  private final Synonyms synonyms = new Synonyms();

  GuessedCommand(CommandCatalogue catalogue) {
    this.catalogue = catalogue;
  }

  /** True if a line that starts with this command may mean another one. */
  static boolean mayMeanOther(CommandEntry entry, List<String> words) {
    int given = leading(words);
    // One word after storages is a storage, whatever its name.
    return NOUN_LIKE.contains(entry.name()) && given > (entry.name().equals("storages") ? 2 : 1);
  }

  /**
   * True for {@code pivm snapshot GUEST NAME}; in a script, even if the guest is named like a verb.
   */
  static boolean takesSnapshot(List<String> words) {
    return words.getFirst().equals("snapshot")
        && leading(words) == 3
        && (!words.get(1).matches("list|ls|show|add|create|remove|delete|rollback")
            || words.stream().anyMatch(word -> word.matches("-y|--yes|--confirm.*|--delete")));
  }

  /** Counts the words before the first option. */
  private static int leading(List<String> words) {
    return (int) words.stream().takeWhile(word -> !word.startsWith("-")).count();
  }

  /** Returns the noun whose commands a word stands for; null if it has none. */
  @Nullable String group(String word) {
    String noun = synonyms.noun(word).replaceFirst("^(vm|ct)$", "guest");
    return catalogue.isGroup(noun) ? noun : null;
  }

  /**
   * Returns the line in PIVM's words; null if no command is meant for certain.
   *
   * @throws PivmException if there is an answer instead of a command
   */
  @Nullable List<String> translate(List<String> typed) {
    List<String> words = new ArrayList<>(typed);
    words.set(0, words.getFirst().toLowerCase(Locale.ROOT));
    if (catalogue.find(typed) == null && catalogue.find(words) != null) {
      return words;
    }
    if (words.getFirst().matches(TOOLS) && leading(words) > 1) {
      words.removeFirst();
      return catalogue.find(words) != null ? words : translate(words);
    }
    if (leading(words) > 1 && catalogue.find(typed) == null) {
      String joined = words.getFirst() + "-" + words.get(1);
      if (synonyms.isNoun(joined)) {
        words.removeFirst();
        words.set(0, joined);
      }
    }
    if (!synonyms.isNoun(words.getFirst())) {
      if (leading(words) > 1 && synonyms.isNoun(words.get(1)) && !words.getFirst().equals("top")) {
        Collections.swap(words, 0, 1);
      } else {
        List<String> found = byRule(typed, words);
        if (found != null || catalogue.find(words) != null) {
          return found;
        }
        words.addFirst("guest");
      }
    }
    String noun = synonyms.noun(words.getFirst());
    words.set(0, noun.replaceFirst("^(vm|ct)$", "guest"));
    if (leading(words) == 1) {
      words.add(1, "list");
    }
    // For pveum, to modify a path is to add a permission.
    if (noun.equals("permission")
        && leading(words) > 2
        && words.get(1).equals("modify")
        && words.get(2).startsWith("/")) {
      words.set(1, "add");
    }
    List<String> found = withVerb(typed, words);
    if (found == null
        && typed.getFirst().equals(noun + "s")
        && catalogue.find(typed) == null
        && leading(typed) == 2) {
      // A plural with one word, such as "snapshots web-1", asks for a list.
      words.add(1, "list");
      found = withVerb(typed, words);
    }
    return found == null || noun.equals(words.getFirst())
        ? found
        : ofType(typed, noun.equals("vm"), found);
  }

  /**
   * Reads the noun in a line such as {@code restart dns} as the name of a guest.
   *
   * @return null if the line has no such reading
   */
  @Nullable List<String> onGuestNamedLikeNoun(List<String> typed) {
    if (leading(typed) < 2
        || synonyms.isNoun(typed.getFirst())
        || !synonyms.isNoun(typed.get(1))
        || (leading(typed) > 2 && "guest".equals(group(typed.get(1))))) {
      return null;
    }
    boolean namesObject =
        typed.subList(2, leading(typed)).stream()
            .anyMatch(
                word -> !word.contains("=") || !GuestAddCommand.isField(word.split("[=.]", 2)[0]));
    List<String> line =
        namesObject && orNull(typed) != null
            ? null
            : orNull(Stream.concat(Stream.of("guest"), typed.stream()).toList());
    return line == null
            || Objects.requireNonNull(catalogue.find(line)).name().matches("guest (list|add)")
        ? null
        : line;
  }

  /**
   * Translates a line whose meaning depends on what it names, such as {@code update pve-1}.
   *
   * @param kinds tells what some names are, as {@link GuessedTargets#kindOf} does
   * @return null if the line has no such reading
   */
  @Nullable List<String> byNames(List<String> typed, Function<List<String>, String> kinds) {
    if (leading(typed) < 2
        || synonyms.rules().stream()
            .noneMatch(rule -> rule.startsWith(List.of(NAMED, typed.getFirst())))) {
      return null;
    }
    List<String> usual = orNull(typed);
    List<String> names = typed.subList(1, leading(typed));
    // A line that has a meaning keeps it, unless that takes a node for a guest.
    if (usual != null
        && (typed.stream().limit(2).anyMatch(synonyms::isNoun)
            || names.getFirst().matches("\\d.*|.*:.*"))) {
      return null;
    }
    var line = new ArrayList<>(List.of(NAMED, typed.getFirst(), kinds.apply(names)));
    line.addAll(typed.subList(1, typed.size()));
    Synonyms.Rule rule = synonyms.find(line);
    return rule == null ? null : rule.command(line);
  }

  private @Nullable List<String> orNull(List<String> typed) {
    try {
      return translate(typed);
    } catch (PivmException noCommand) {
      return null;
    }
  }

  /**
   * Returns the noun of a line, such as {@code vm} for {@code qm stop 101}; empty if it has none.
   */
  String noun(List<String> typed) {
    return typed.stream()
        .map(word -> word.toLowerCase(Locale.ROOT))
        .dropWhile(word -> word.matches(TOOLS))
        .limit(2)
        .filter(synonyms::isNoun)
        .map(synonyms::noun)
        .findFirst()
        .orElse("");
  }

  private @Nullable List<String> withVerb(List<String> typed, List<String> words) {
    for (String verb : List.of(words.get(1), synonyms.verb(words.get(1)))) {
      var line = new ArrayList<>(words);
      line.set(1, verb);
      CommandEntry entry = catalogue.find(line);
      if (entry != null && entry.name().contains(" ")) {
        return line;
      }
    }
    return byRule(typed, words);
  }

  private @Nullable List<String> byRule(List<String> typed, List<String> given) {
    var words = new ArrayList<>(given);
    if (words.size() > 1) {
      words.set(1, synonyms.verb(words.get(1)));
    }
    Synonyms.Rule rule = synonyms.find(words);
    if (rule != null && rule.runs()) {
      return rule.command(given);
    }
    if (rule != null) {
      throw answer(typed, List.of(rule.sentence(given).split("(?<=\\S)\\. (?=[A-Z])")));
    }
    for (Synonyms.Rule named : synonyms.rules()) {
      if (named.runs()
          && named.isNamedBy(words)
          && named.name().size() >= Math.min(2, leading(words))) {
        if (typed.contains("--help") || typed.contains("-h")) {
          return List.of((named.target() + " --help").split(" "));
        }
        throw answer(typed, List.of("Write: pivm " + named.target()));
      }
    }
    return null;
  }

  /** A selection such as {@code all} must not reach containers when the line says VMs. */
  private List<String> ofType(List<String> typed, boolean vm, List<String> found) {
    var line = new ArrayList<>(found);
    String name = Objects.requireNonNull(catalogue.find(line)).name();
    if (name.equals("guest list")) {
      line.addAll(List.of("--type", vm ? "vm" : "lxc"));
    } else if (name.equals("guest add")) {
      line.add(vm ? "type=vm" : "type=lxc");
    } else if (!READING.contains(name)
        && !name.equals("guest clone")
        && !line.contains("--help")
        && !namesSingleGuests(line)) {
      throw answer(
          typed,
          List.of(
              "PIVM has the same commands for VMs and containers, so this selects both:",
              text(line)));
    }
    return line;
  }

  private boolean namesSingleGuests(List<String> line) {
    List<String> words = Objects.requireNonNull(catalogue.find(line)).arguments(line);
    return leading(words) > 0
        && words.stream()
            .allMatch(
                word -> word.contains("=") || word.matches("(?i)(?!(all|\\d+-\\d+)$)[\\w.+ -]+"));
  }

  private static String text(List<String> line) {
    return "pivm "
        + line.stream()
            .takeWhile(word -> !word.startsWith("--token"))
            .map(NodeCommand::quoted)
            .collect(Collectors.joining(" "));
  }

  private static PivmException answer(List<String> typed, List<String> sentences) {
    var lines = new ArrayList<>(sentences);
    lines.addFirst(
        "There is no command "
            + String.join(" ", typed.subList(0, Math.min(2, leading(typed))))
            + ".");
    return new PivmException(ExitCode.WRONG_USAGE, lines, null);
  }

  /**
   * Returns the error for a line that can't be translated: a similar command, or what to use
   * instead of PIVM.
   */
  PivmException unknown(List<String> words) {
    String first = words.getFirst();
    String group = group(first);
    String second = leading(words) > 1 ? words.get(1) : "";
    List<String> limits = Capabilities.limitsOfCommands(List.of(group == null ? first : second));
    if (!limits.isEmpty()) {
      return answer(words, limits);
    }
    List<String> names = catalogue.entries().stream().map(CommandEntry::name).toList();
    String near;
    if (group != null) {
      String verb =
          NearestName.find(
              second,
              names.stream()
                  .filter(name -> name.startsWith(group + " "))
                  .map(name -> name.substring(group.length() + 1))
                  .toList());
      boolean onlySet = second.matches("add|create") && names.contains(group + " set");
      near = verb != null ? group + " " + verb : onlySet ? group + " set" : null;
    } else {
      String noun =
          NearestName.find(
              first, names.stream().map(name -> name.replaceFirst(" .*", "")).toList());
      near =
          names.contains(noun + " " + second)
              ? noun + " " + second
              : noun != null
                  ? noun
                  : names.stream()
                      .filter(name -> name.endsWith(" " + first))
                      .findFirst()
                      .orElse(null);
    }
    return new PivmException(
        ExitCode.WRONG_USAGE,
        "There is no command "
            + (group == null ? first : first + " " + second)
            + (near == null ? "." : "; did you mean " + near + "?"),
        group == null ? "All commands: pivm help all" : "Its commands: pivm " + group + " --help");
  }
}
