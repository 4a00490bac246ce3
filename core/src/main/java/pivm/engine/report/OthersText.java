package pivm.engine.report;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.rails.OwnSnapshot;
import pivm.proxmox.config.SecretText;
import pivm.proxmox.json.Json;

/**
 * Free text that other people have written, and that may contain instructions for an AI assistant:
 * descriptions, comments, notes, commit titles, logs, and any setting whose value reads like words.
 * An instance collects such text from the data that PIVM reads, and recognizes it in output, even
 * if it is escaped or cut off. Thread-safe.
 */
public final class OthersText {
  /** Starts each line of such text in whatever an assistant is shown. */
  public static final String MARK = "    | ";

  /** The member for a line that is shown as it is, and counts however short it is. */
  public static final String WHOLE_LINE = "whole line";

  private static final Set<String> LOGS = Set.of("t", "log", "line", "out-data", "err-data");

  /** An object with one of these members describes the field that the member names. */
  private static final List<String> FIELD_NAMES = List.of("path", "field", "key");

  private static final Set<String> FIELD_VALUES =
      Set.of("from", "to", "value", "pending", "is", "declared");

  private static final Pattern IN_SENTENCE = Pattern.compile("\\b([\\w-]+)[ =](?=([^,]*))");
  private static final Pattern LABEL = Pattern.compile("description|comment|notes");
  private static final Pattern COMMIT = Pattern.compile("\\b[0-9a-f]{7} \".*\" by ");

  /** A firewall rule or address with a comment, other than those on the members of PIVM's sets. */
  private static final Pattern COMMENTED_LINE =
      Pattern.compile(
          "(?:\\b(?:IN|OUT|FORWARD|GROUP) [^#\"]*|[\\d:][.:][\\p{XDigit}.:/]* )# ?(?!guest \\d+(?:, from IPAM)?\\W*$|node [\\w-]+\\W*$)\\S");

  /** Two words, a chain of five, or text in a script without spaces. */
  private static final Pattern WORDS =
      Pattern.compile(
          "\\p{L}{2}\\P{L}{0,8}[\\s\\p{Z}]\\P{L}{0,8}\\p{L}|(?:\\p{L}{2,20}[_+-]){4}\\p{L}{2}|\\P{ASCII}{6}");

  private static final Pattern PART =
      Pattern.compile("((?:^|,)[\\w-]+=)?((?:(?!,[\\w-]+=).)*+)", Pattern.DOTALL);

  /** Texts are recognized by pieces of this many letters and digits. */
  private static final int PIECE = 20;

  /** A single word or a shorter text could be PIVM's own, so it only counts after its label. */
  private static final int SHORTEST = 8;

  private static final int LONGEST_WORD = 32;

  private final Set<String> pieces = new HashSet<>();
  private final Set<String> shorter = new HashSet<>();
  private final Set<String> words = new HashSet<>();
  private final Set<String> lines = new HashSet<>();

  /** True if a config key or manifest field holds free text. */
  public static boolean isField(String key) {
    return key.startsWith("description")
        || key.startsWith("comment")
        || key.startsWith("notes")
        || key.equals("alias")
        || key.equals("consent-text")
        || key.equals("body");
  }

  /** True if a setting is meant for free text, or somebody has used it for that. */
  public static boolean isText(String key, String value) {
    return isField(key) || (WORDS.matcher(value).find() && TextSettings.includes(key));
  }

  /** Replaces the free text in a setting's value. The other parts of a property string stay. */
  public static String replaced(String key, String value, UnaryOperator<String> replacement) {
    if (isField(key)) {
      return replacement.apply(value);
    }
    return !isText(key, value)
        ? value
        : PART.matcher(value)
            .replaceAll(part ->
                Matcher.quoteReplacement(
                    WORDS.matcher(part.group(2)).find()
                        ? Objects.toString(part.group(1), "") + replacement.apply(part.group(2))
                        : part.group()));
  }

  /** Collects the free text in a value that PIVM has read. */
  public synchronized void collect(Json value) {
    rewrite(
        value,
        "",
        (member, text) -> {
          if (member.equals(WHOLE_LINE)) {
            lines.add(text.strip());
          } else if (isField(member) || member.equals("title") || LOGS.contains(member)) {
            text.lines().forEach(line -> add(line, LOGS.contains(member)));
          } else if (member.equals("changes") || member.equals("asked")) {
            int start = startInSentence(text);
            if (start >= 0) {
              add(text.substring(start), false);
            }
          } else {
            replaced(
                member,
                text,
                part -> {
                  part.lines().forEach(line -> add(line, false));
                  return part;
                });
          }
          return text;
        });
  }

  /**
   * Returns where free text begins in a recorded change, {@code comment old → new}; -1 if it has
   * none.
   */
  public static int startInSentence(String change) {
    Matcher field = IN_SENTENCE.matcher(change);
    while (field.find()) {
      String key = field.group(1);
      boolean named =
          field.group().endsWith("=")
              || field.start() == 0
              || change.startsWith(": ", field.start() - 2)
              || change.startsWith(", ", field.start() - 2);
      if (LABEL.matcher(key).matches()
          || (named
              && !change.matches("(?s)" + key + " [^→]*: .*")
              && Stream.of(field.group(2).split("→| \\S+="))
                  .anyMatch(value -> isText(key, value)))) {
        return field.end();
      }
    }
    return -1;
  }

  /**
   * @param log true for a line of a log. Only its start is kept, because its rest often names the
   *     same volumes as PIVM does
   */
  private void add(String line, boolean log) {
    String letters = letters(line);
    if (letters.isEmpty() || OwnSnapshot.isUnedited(line)) {
      return;
    }
    boolean word = line.length() <= LONGEST_WORD && !line.strip().contains(" ");
    if (word || letters.length() < SHORTEST) {
      if (!log) {
        words.add(letters);
      }
    } else if (letters.length() < PIECE) {
      shorter.add(letters);
    } else {
      int last = log ? 0 : letters.length() - PIECE;
      for (int from = 0; from <= last; from += PIECE / 4) {
        pieces.add(letters.substring(from, from + PIECE));
      }
    }
  }

  private static String letters(String text) {
    var letters = new StringBuilder();
    text.codePoints()
        .filter(Character::isLetterOrDigit)
        .map(Character::toLowerCase)
        .forEach(letters::appendCodePoint);
    return letters.toString();
  }

  /** True if a line of output contains collected text, or the title of a commit. */
  public synchronized boolean isIn(String line) {
    String letters = letters(line);
    for (int from = 0; from + PIECE <= letters.length() && !pieces.isEmpty(); from++) {
      if (pieces.contains(letters.substring(from, from + PIECE))) {
        return true;
      }
    }
    Matcher label = LABEL.matcher(line);
    return lines.contains(line.strip())
        || COMMIT.matcher(line).find()
        || COMMENTED_LINE.matcher(line).find()
        || shorter.stream().anyMatch(letters::contains)
        || (label.find() && containsWord(line.substring(label.end())));
  }

  private boolean containsWord(String rest) {
    String letters = letters(rest);
    return words.stream().anyMatch(letters::contains);
  }

  /** Marks each line of the strings that contain others' text. Members and types are kept. */
  public Json marked(Json value) {
    collect(value);
    return rewrite(
        value,
        "",
        (member, text) ->
            (isIn(text) && !member.equals("branch"))
                    || (isField(member) && !text.isBlank() && !OwnSnapshot.isUnedited(text))
                ? text.lines().map(line -> MARK + line).collect(Collectors.joining("\n"))
                : text);
  }

  /** Masks what looks like a secret in each string of a value. */
  public static Json masked(Json value) {
    return rewrite(value, "", (_, text) -> SecretText.masked(text));
  }

  /**
   * Replaces each string in a value.
   *
   * @param change gets the name of the field that the string is a value of, and the string
   */
  private static Json rewrite(Json value, String field, BinaryOperator<String> change) {
    return switch (value) {
      case Json.Str(String text) -> Json.of(change.apply(field, text));
      // A list of notes is PIVM's own.
      case Json.Arr list ->
          Json.array(list.elements(), one -> rewrite(one, isField(field) ? "" : field, change));
      case Json.Obj object -> {
        Json.Builder changed = Json.object();
        object
            .members()
            .forEach(
                (name, member) -> changed.put(name, rewrite(member, field(object, name), change)));
        yield changed.build();
      }
      case Json.Num _, Json.Bool _, Json.Null _ -> value;
    };
  }

  /** Returns the field that a member holds a value of. */
  private static String field(Json.Obj object, String member) {
    if (FIELD_VALUES.contains(member)) {
      return FIELD_NAMES.stream()
          .flatMap(name -> Stream.ofNullable(object.text(name)))
          .filter(name -> isText(name, object.text(member, "")))
          .findFirst()
          .orElse(member);
    }
    // PIVM keeps its own records in the comments of pools. Of those, only the reason for a
    // maintenance is free text.
    if (member.equals("comment") && object.text("poolid", "").startsWith("pivm-")) {
      return "";
    }
    return member.equals("reason") && object.has("by") ? "comment" : member;
  }
}
