package pivm.engine.model.operation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.ValueKind;

/**
 * Compares a config value with the value that was sent. The comparison tolerates parts that Proxmox
 * fills in, such as a MAC address or a volume's name. A falsely reported difference never causes a
 * call to be sent twice; at worst, the result of a call remains unclear after its response was
 * lost.
 */
public final class SentValueCheck {

  private static final Pattern NEW_VOLUME =
      Pattern.compile("(?:file=|volume=)?([A-Za-z][\\w.-]*):(?:[0-9.]+|cloudinit)");

  /**
   * Matches the options that only control how a volume is created and aren't stored in the config.
   */
  private static final Pattern CREATION_OPTIONS = Pattern.compile("(?:format|import-from|size)=.*");

  private SentValueCheck() {}

  public static boolean fits(GuestType type, String key, Setting sent, @Nullable String found) {
    return switch (sent) {
      case Setting.Unset _ -> found == null;
      case Setting.Secret _ -> true;
      case Setting.Value(String text) ->
          found == null
              ? text.isEmpty()
              : meansTheSame(type, key, text, found)
                  || (fits(key, text, found.stripTrailing())
                      && nothingBeyond(type, key, text, found));
    };
  }

  /** Proxmox rewrites some values, such as a container's name servers and a high CPU weight. */
  private static boolean meansTheSame(GuestType type, String name, String sent, String found) {
    GuestKey key = GuestKeys.of(type).find(name);
    return key != null && ValueComparison.same(key, sent, found);
  }

  /** If a part that should be removed still exists, the value was not set. */
  private static boolean nothingBeyond(GuestType type, String name, String sent, String found) {
    GuestKey key = GuestKeys.of(type).find(name);
    if (key == null || key.kind() != ValueKind.PROPERTY_STRING) {
      return true;
    }
    Set<String> wanted = PropertyString.parseLeniently(key, sent).values().keySet();
    Set<String> own = ProxmoxWrittenParts.of(key);
    return PropertyString.parseLeniently(key, found).values().keySet().stream()
        .allMatch(part -> wanted.contains(part) || own.contains(part));
  }

  private static boolean fits(String key, String sent, String found) {
    if (sent.stripTrailing().equals(found)) {
      return true;
    }
    if (key.equals("tags")) {
      return tags(sent).equals(tags(found));
    }
    if (key.equals("cipassword")) {
      return true;
    }
    List<String> parts = Arrays.asList(found.split(","));
    return Arrays.stream(sent.split(",")).allMatch(part -> fitsPart(part, parts));
  }

  private static boolean fitsPart(String part, List<String> found) {
    if (part.startsWith("import-from=") || found.contains(part)) {
      return true;
    }
    if (CREATION_OPTIONS.matcher(part).matches()) {
      return true;
    }
    var volume = NEW_VOLUME.matcher(part);
    if (volume.matches()) {
      return found.stream().anyMatch(piece -> piece.startsWith(volume.group(1) + ":"));
    }
    // PIVM only sends a network card's model, but the value that Proxmox stores also includes the
    // MAC address.
    return found.stream().anyMatch(piece -> piece.startsWith(part + "="));
  }

  private static Set<String> tags(String text) {
    return new TreeSet<>(Arrays.asList(text.toLowerCase(Locale.ROOT).split("[;, ]+")));
  }
}
