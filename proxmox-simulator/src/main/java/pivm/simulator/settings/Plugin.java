package pivm.simulator.settings;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import pivm.simulator.state.ApiError;

/**
 * The options of one type of section in a configuration file, checked as by pve-common's
 * SectionConfig.pm.
 *
 * @param fixed options that can only be given at creation
 */
public record Plugin(List<String> required, List<String> fixed, List<String> optional) {

  /** Each argument lists options, separated by spaces. */
  public static Plugin of(String required, String fixed, String optional) {
    return new Plugin(names(required), names(fixed), names(optional));
  }

  private static List<String> names(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }

  public boolean has(String option) {
    return required.contains(option) || fixed.contains(option) || optional.contains(option);
  }

  /** Checks the options of a call; {@code prefix} starts each error message. */
  public void check(String prefix, Map<String, String> options, boolean create) {
    options.forEach((name, value) -> {
      if (!create && fixed.contains(name)) {
        throw ApiError.die(prefix + "can't change value of fixed parameter '" + name + "'");
      } else if (!has(name)) {
        throw ApiError.die(prefix + "unexpected property '" + name + "'");
      } else if (value.contains("\n") || value.contains("\r")) {
        throw ApiError.die(prefix + "property contains a line feed");
      }
    });
    for (String name : create ? required : List.<String>of()) {
      if (!options.containsKey(name)) {
        throw ApiError.die(prefix + "missing value for required option '" + name + "'");
      }
    }
  }

  public void checkDeleted(String prefix, List<String> deleted, Map<String, String> set) {
    for (String name : deleted) {
      if (!has(name)) {
        throw ApiError.die(prefix + "no such option '" + name + "'");
      } else if (required.contains(name)) {
        throw ApiError.die(prefix + "unable to delete required option '" + name + "'");
      } else if (fixed.contains(name)) {
        throw ApiError.die(prefix + "unable to delete fixed option '" + name + "'");
      } else if (set.containsKey(name)) {
        throw ApiError.die(
            prefix + "cannot set and delete property '" + name + "' at the same time!");
      }
    }
  }

  /**
   * Changes the sections of a file as writing and reading it does. Perl writes a text with a
   * character beyond Latin-1 as UTF-8, and the file is always read as Latin-1. Only comments are
   * stored in an encoding of their own.
   */
  public static void rewrite(Collection<Map<String, String>> sections) {
    sections.forEach(section -> section.values().removeIf(String::isEmpty));
    boolean wide =
        sections.stream()
            .flatMap(section -> section.entrySet().stream())
            .anyMatch(one ->
                !one.getKey().equals("comment") && one.getValue().chars().anyMatch(c -> c > 0xFF));
    if (wide) {
      for (var section : sections) {
        section.replaceAll((name, value) ->
            name.equals("comment")
                ? value
                : new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
      }
    }
  }
}
