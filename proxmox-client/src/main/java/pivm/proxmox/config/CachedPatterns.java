package pivm.proxmox.config;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Compiles each regular expression once, at its first use: a constant would delay every start, and
 * {@link String#matches} compiles it for each value. Nothing is evicted, so never pass a user's
 * pattern.
 */
public final class CachedPatterns {
  private static final Map<String, Pattern> COMPILED = new ConcurrentHashMap<>();

  private CachedPatterns() {}

  public static Pattern of(String regex) {
    return COMPILED.computeIfAbsent(regex, Pattern::compile);
  }

  public static boolean matches(String regex, String text) {
    return of(regex).matcher(text).matches();
  }
}
