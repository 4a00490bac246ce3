package pivm.engine.model.access;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.PromiseResult;
import pivm.proxmox.config.WordList;

/**
 * A sentence about permissions that must stay true: {@code only group:admins can delete tag:prod}.
 *
 * @param named a group stands for its members; except in {@link Form#ALWAYS}, a user also stands
 *     for its tokens
 */
public record AccessPromise(
    String text, Form form, List<AccessHolder> named, AccessQuestion question) {
  private static final Pattern SENTENCE =
      Pattern.compile("(?i)(?:(only|never|always) )?(.+?) (?:can|may) (?:(never|always) )?(.+)");

  /** What is promised about the named holders. */
  public enum Form {
    ONLY,
    NEVER,
    ALWAYS
  }

  /**
   * @throws IllegalArgumentException with a message for users
   */
  public static AccessPromise parse(String line) {
    String text = line.strip().replaceAll("\\s+", " ");
    Matcher parts =
        SENTENCE.matcher(text.replaceFirst("(?i)^nobody ", "only " + AccessState.ROOT + " "));
    if (!parts.matches() || (parts.group(1) == null) == (parts.group(3) == null)) {
      throw new IllegalArgumentException(
          "expected \"only WHO can VERB WHAT\", \"WHO can never VERB WHAT\" or \"WHO can always VERB WHAT\"");
    }
    List<AccessHolder> named =
        WordList.split(parts.group(2)).stream()
            .filter(word -> !word.matches("(?i)and|or"))
            .map(AccessPromise::holder)
            .toList();
    if (named.isEmpty()) {
      throw new IllegalArgumentException("it names nobody");
    }
    AccessQuestion question = AccessQuestion.parse(parts.group(4));
    if (question.target().startsWith("node:")) {
      throw new IllegalArgumentException(
          "guests move between nodes, so select them by tag or pool; the node itself is /nodes/NAME");
    }
    return new AccessPromise(
        text,
        Form.valueOf(
            Objects.requireNonNullElse(parts.group(1), parts.group(3)).toUpperCase(Locale.ROOT)),
        named,
        question);
  }

  private static AccessHolder holder(String word) {
    AccessHolder holder = AccessHolder.parse(word);
    if (!holder.id().matches(holder.isGroup() ? "[\\w.-]+" : "[^:/]+@[\\w.-]+(![\\w.-]+)?")) {
      throw new IllegalArgumentException(
          "\"" + word + "\" is neither group:NAME, USER@REALM nor USER@REALM!TOKEN");
    }
    return holder;
  }

  /** Returns why a line is not a promise, as a message for a finding; null if it is one. */
  public static @Nullable String problem(String line) {
    try {
      parse(line);
      return null;
    } catch (IllegalArgumentException wrong) {
      return wrong.getMessage();
    }
  }

  /** Returns the likely mistakes that can be found without a cluster. */
  public List<String> warnings() {
    return AccessVerb.find(question.action()) == null
        ? KnownPrivileges.warnings(question.action())
        : List.of();
  }

  /** True if any of the lines depends on the pools' storages. */
  public static boolean concernStorages(List<String> lines) {
    return lines.stream()
        .anyMatch(line -> problem(line) == null && parse(line).question().isAboutStorage());
  }

  /**
   * Returns why the promise, or a part of it, says nothing about a cluster. A missing holder only
   * makes "only" stricter, and breaks "always".
   */
  public List<String> whyEmpty(AccessState state, Inventory inventory) {
    return Stream.concat(
            Stream.of(question.target()).filter(_ -> !question.hasObject(state, inventory)),
            named.stream()
                .filter(one -> form == Form.NEVER && !state.exists(one))
                .map(AccessHolder::word))
        .map(PromiseResult::unmatched)
        .toList();
  }

  boolean names(AccessHolder holder, AccessState state) {
    boolean inherits = form != Form.ALWAYS || holder.type() != AccessHolder.Type.TOKEN;
    return named.stream()
        .anyMatch(one ->
            one.equals(holder)
                || (inherits
                    && (one.isGroup()
                        ? state.groupsOf(holder).contains(one.id())
                        : one.id().equals(holder.user()))));
  }
}
