package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.config.WordList;

/** Reads fields that are not config keys. Each method returns null after reporting an error. */
public final class FieldReader {
  /** This limit exceeds the length of any name in Proxmox. */
  private static final int LONGEST = 1000;

  private final Findings findings;
  private final SchemaFields fields;
  private final String prefix;

  public FieldReader(Findings findings, SchemaFields fields, String prefix) {
    this.findings = findings;
    this.fields = fields;
    this.prefix = prefix;
  }

  private FieldShape shape(JsonTree.Member member) {
    return fields.get(member.name()).shape();
  }

  private void wrong(JsonTree.Member member, String instead) {
    findings.wrong(member.value(), prefix + member.name(), instead);
  }

  public @Nullable String choice(JsonTree.@Nullable Member member) {
    if (member == null || !(shape(member) instanceof FieldShape.Choice(List<String> words))) {
      return null;
    }
    if (member.value() instanceof JsonTree.Text text) {
      if (words.contains(text.value())) {
        return text.value();
      }
      wrong(member, "write " + either(words) + NearestName.hint(text.value(), words));
    } else {
      wrong(member, "write " + either(words));
    }
    return null;
  }

  /** Returns the constant that is named after the word: {@code IF_REQUIRED} for if-required. */
  <E extends Enum<E>> E choice(JsonTree.@Nullable Member member, E usual) {
    String word = choice(member);
    return word == null
        ? usual
        : Enum.valueOf(usual.getDeclaringClass(), word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  private static String either(List<String> words) {
    return words.size() == 1
        ? words.getFirst()
        : String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
  }

  public @Nullable Integer integer(JsonTree.@Nullable Member member) {
    return member != null && shape(member) instanceof FieldShape.Whole(long least, long most)
        ? integer(member, least, most, "")
        : null;
  }

  @Nullable Integer vmid(JsonTree.@Nullable Member member) {
    return member != null && shape(member) instanceof FieldShape.Vmids(long least, long most)
        ? integer(member, least, most, ", or several guests as \"401-410\"")
        : null;
  }

  private @Nullable Integer integer(JsonTree.Member member, long least, long most, String more) {
    Long number = member.value().wholeNumber();
    if (number == null || number < least || number > most) {
      String range = "write a whole number from " + least + " to " + most;
      wrong(member, number == null ? range + more : range);
      return null;
    }
    return Math.toIntExact(number);
  }

  public @Nullable Boolean flag(JsonTree.@Nullable Member member) {
    if (member == null) {
      return null;
    }
    if (member.value() instanceof JsonTree.Flag flag) {
      return flag.value();
    }
    String text = member.value().scalar();
    if (text != null && (text.equals("1") || text.equals("0"))) {
      return text.equals("1");
    }
    wrong(member, "write true or false");
    return null;
  }

  public @Nullable String text(JsonTree.@Nullable Member member) {
    return parsed(member, text -> text);
  }

  /**
   * Reads a text whose pattern can't say everything.
   *
   * @param parser returns null if the text isn't valid
   */
  <T> @Nullable T parsed(JsonTree.@Nullable Member member, Function<String, @Nullable T> parser) {
    if (member == null
        || !(shape(member) instanceof FieldShape.Pattern pattern)
        || (member.value() instanceof JsonTree.Null && fields.get(member.name()).nullable())) {
      return null;
    }
    String text = written(member.value(), pattern);
    T value =
        text != null && text.length() <= LONGEST && CachedPatterns.matches(pattern.regex(), text)
            ? parser.apply(text)
            : null;
    if (value == null) {
      wrong(member, "write " + pattern.form());
    }
    return value;
  }

  private static @Nullable String written(JsonTree value, FieldShape.Pattern pattern) {
    return value instanceof JsonTree.Text || pattern.numbers() ? value.scalar() : null;
  }

  /** Returns the valid names, and reports the others. */
  public List<String> names(JsonTree.@Nullable Member member) {
    List<String> names = new ArrayList<>();
    if (member == null
        || !(shape(member)
            instanceof FieldShape.Names(FieldShape.Pattern each, String separator))) {
      return names;
    }
    List<JsonTree> values =
        member.value() instanceof JsonTree.Arr list ? list.elements() : List.of(member.value());
    for (JsonTree value : values) {
      String text = written(value, each);
      if (text == null || text.isBlank()) {
        notAName(member, value, value.describe(), each);
        continue;
      }
      if (value instanceof JsonTree.Num && value.wholeNumber() != null) {
        text = String.valueOf(value.wholeNumber());
      }
      for (String name :
          separator.isEmpty() ? new String[] {text} : text.strip().split(separator, -1)) {
        if (!CachedPatterns.matches(each.regex(), name)) {
          notAName(member, value, "'" + name + "'", each);
        } else if (!name.isEmpty()) {
          names.add(name);
        }
      }
    }
    return names;
  }

  private void notAName(
      JsonTree.Member member, JsonTree value, String shown, FieldShape.Pattern each) {
    findings.error(
        value.start(), prefix + member.name() + " has " + shown + ", which is not " + each.form());
  }

  /** Reads the fields that an entry of a collection or a network ignores. */
  public Set<String> ignored(JsonTree.@Nullable Member member, Collection<String> known) {
    if (member == null) {
      return Set.of();
    }
    var names = new TreeSet<>(WordList.split(String.join(",", names(member))));
    names.stream()
        .filter(name -> !known.contains(name))
        .forEach(name ->
            findings.error(
                member.value().start(),
                "ignore has "
                    + name
                    + ", which isn't a field that can be ignored"
                    + NearestName.hint(name, known)));
    return Collections.unmodifiableSet(names);
  }
}
