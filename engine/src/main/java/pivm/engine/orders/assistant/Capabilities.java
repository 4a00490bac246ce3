package pivm.engine.orders.assistant;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.action.Action;
import pivm.engine.text.PackagedText;

/** Lists where each command is offered, what PIVM can't do, and where to go instead. */
public final class Capabilities {
  private static final String WITHHELD = "no: ";

  /**
   * A command in the other front ends.
   *
   * @param tool the tool calls that do the same, or why assistants have none
   * @param page the path of the page that does the same, or why there is none
   */
  public record Offer(String command, String tool, String page) {
    public boolean hasTool() {
      return !tool.startsWith(WITHHELD);
    }

    public boolean hasPage() {
      return !page.startsWith(WITHHELD);
    }

    private String sentence() {
      return hasTool()
          ? "For pivm " + command + ", use " + tool + "."
          : "No tool offers pivm "
              + command
              + ": "
              + tool.substring(WITHHELD.length())
              + ". A person runs it in their own shell.";
    }
  }

  private record Limit(List<String> words, String sentence) {}

  public static List<Offer> offers() {
    List<Offer> offers = new ArrayList<>();
    rows("commands.txt").forEach(row -> offers.add(new Offer(row.get(0), row.get(1), row.get(2))));
    for (Action action : Action.values()) {
      Action.Usage usage = action.usage();
      if (usage != null) {
        offers.add(new Offer(usage.command(), "plan_task " + action.task(), page(action.target())));
      }
    }
    for (ResourceKind<?> kind : ResourceKinds.COLLECTIONS) {
      for (String verb : ClusterCollections.get(kind.word()).verbs()) {
        offers.add(
            new Offer(
                kind.command() + " " + verb,
                (verb.matches("list|show") ? "show_infrastructure " : "plan_change ")
                    + kind.entry(),
                "/datacenter"));
      }
    }
    offers.removeIf(offer -> offer.command().equals("storage list"));
    return offers;
  }

  /** Tells a person at a terminal what PIVM can't do about these words, and where to go instead. */
  public static List<String> limitsOfCommands(List<String> words) {
    return rows("limits.txt").stream()
        .filter(row -> !Collections.disjoint(List.of(row.getFirst().split(" ")), words))
        .map(row ->
            row.size() > 3
                ? row.get(3)
                : "PIVM can't " + row.get(1) + ". Instead, " + row.get(2) + ".")
        .toList();
  }

  private static String page(Action.Target target) {
    return switch (target) {
      case NODE -> "/nodes/pve-1";
      case VOLUMES -> "/storages/local";
      default -> "/guests";
    };
  }

  private static List<Limit> limits() {
    return rows("limits.txt").stream()
        .map(row ->
            new Limit(
                List.of(row.get(0).split(" ")),
                "PIVM can't " + row.get(1) + ". Instead, " + row.get(2) + "."))
        .toList();
  }

  /** Returns sentences on everything that assistants can't do. */
  public static List<String> unavailable() {
    List<String> sentences = new ArrayList<>(limits().stream().map(Limit::sentence).toList());
    sentences.add(
        offers().stream()
            .filter(offer -> !offer.hasTool())
            .map(Offer::command)
            .collect(
                Collectors.joining(
                    ", ", "Only a person runs these commands of pivm (find says why): ", ".")));
    return sentences;
  }

  /** Like {@link #about}, followed by the sentences that contain the text as a word. */
  public static List<String> search(String text) {
    Pattern word = Pattern.compile("(?i)\\b" + Pattern.quote(text.strip()) + "s?\\b");
    return Stream.concat(
            about(text).stream(),
            Stream.concat(
                    limits().stream().map(Limit::sentence), offers().stream().map(Offer::sentence))
                .filter(word.asPredicate()))
        .distinct()
        .toList();
  }

  /**
   * Finds the limits and commands that a text is about.
   *
   * @param text words, or a name such as {@code add_nat_rule}
   */
  public static List<String> about(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    List<String> words = new ArrayList<>(List.of(lower.split("[^a-z0-9]+")));
    words.add(lower);
    List<String> sentences = new ArrayList<>();
    limits().stream()
        .filter(limit -> !Collections.disjoint(limit.words(), words))
        .map(Limit::sentence)
        .forEach(sentences::add);
    offers().stream()
        .filter(offer ->
            words.containsAll(List.of(offer.command().replaceFirst("^guest ", "").split(" "))))
        .map(Offer::sentence)
        .forEach(sentences::add);
    return sentences;
  }

  private static List<List<String>> rows(String name) {
    return PackagedText.of(Capabilities.class, name)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> List.of(line.split(" \\| ")))
        .toList();
  }

  private Capabilities() {}
}
