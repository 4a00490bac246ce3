package pivm.simulator.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A parsed command line.
 *
 * @param plain positional arguments, in order
 * @param options values by name; 1 for a flag without a value, empty for a password without a value
 * @param lists all values of each option, in order
 */
record CommandWords(
    List<String> plain, Map<String, String> options, Map<String, List<String>> lists) {

  static final Set<String> PASSWORDS = Set.of("password", "cipassword");

  static CommandWords of(List<String> words) {
    List<String> plain = new ArrayList<>();
    Map<String, String> options = new LinkedHashMap<>();
    Map<String, List<String>> lists = new LinkedHashMap<>();
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (!word.startsWith("-") || word.length() < 2 || word.matches("-\\d.*")) {
        plain.add(word);
        continue;
      }
      String name = word.replaceFirst("^--?", "");
      int equals = name.indexOf('=');
      if (equals > 0) {
        options.put(name.substring(0, equals), name.substring(equals + 1));
      } else if (i + 1 < words.size() && !isOption(words.get(i + 1))) {
        options.put(name, words.get(++i));
      } else {
        options.put(name, PASSWORDS.contains(name) ? "" : "1");
      }
      String key = equals > 0 ? name.substring(0, equals) : name;
      lists.computeIfAbsent(key, _ -> new ArrayList<>()).add(options.getOrDefault(key, ""));
    }
    return new CommandWords(plain, options, lists);
  }

  private static boolean isOption(String word) {
    return word.startsWith("--") || word.matches("-[a-zA-Z].*");
  }
}
