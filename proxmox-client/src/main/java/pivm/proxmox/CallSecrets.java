package pivm.proxmox;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The secrets of a call.
 *
 * @param parameters the parameters that must not be a command's arguments
 * @param texts what Proxmox's messages must not show
 */
public record CallSecrets(Set<String> parameters, Set<String> texts) {
  static final CallSecrets NONE = new CallSecrets(Set.of(), Set.of());
  static final String HIDDEN = "(hidden)";

  /** A shorter piece of a secret is likely to be a part of other words too. */
  private static final int DISTINCT = 6;

  public CallSecrets {
    parameters = Set.copyOf(parameters);
    texts = Set.copyOf(texts);
  }

  /** A message may quote only one line or one value of a secret, so those are hidden too. */
  CallSecrets and(Collection<String> moreParameters, String secret) {
    var names = new HashSet<>(parameters);
    names.addAll(moreParameters);
    var all = new HashSet<>(texts);
    all.add(secret.strip());
    all.remove("");
    List.of(secret.split("[\\s=,\"']+", -1)).stream()
        .filter(piece -> piece.length() >= DISTINCT)
        .forEach(all::add);
    return new CallSecrets(names, all);
  }

  String hiddenIn(String message) {
    String shown = message;
    for (String text :
        texts.stream().sorted(Comparator.comparingInt(String::length).reversed()).toList()) {
      shown =
          text.length() >= DISTINCT
              ? shown.replace(text, HIDDEN)
              : shown.replaceAll("(?<!\\w)" + Pattern.quote(text) + "(?!\\w)", HIDDEN);
    }
    return shown;
  }

  @Override
  public String toString() {
    return parameters.toString();
  }
}
