package pivm.engine.model.manifest.read;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.DiskText;
import pivm.engine.model.manifest.MemoryKeys;
import pivm.engine.model.manifest.PercentEncoding;
import pivm.engine.model.manifest.PublicKey;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.text.JsonTree;
import pivm.engine.text.UserText;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.Digits;
import pivm.proxmox.config.PercentEscapes;
import pivm.proxmox.config.ValueCheck;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.SubKey;
import pivm.proxmox.schema.ValueKind;

/** Converts values of config keys to Proxmox's format. */
public final class SettingReader {
  /** Keys that Proxmox refuses to delete (pve-container, src/PVE/LXC/Config.pm). */
  private static final Set<String> REQUIRED =
      Set.of("memory", "rootfs", "ostype", "unprivileged", "arch");

  private static final Pattern NUMBER = Pattern.compile("-?(?:\\d+\\.?\\d*|\\.\\d+)");

  private final GuestType type;
  private final KnownKeys keys;
  private final Findings findings;
  private final UnknownKeyFindings unknownKeys;

  public SettingReader(
      GuestType type, KnownKeys keys, Findings findings, UnknownKeyFindings unknownKeys) {
    this.type = type;
    this.keys = keys;
    this.findings = findings;
    this.unknownKeys = unknownKeys;
  }

  /**
   * Reads the value of a key.
   *
   * @param shown the setting's name in messages: {@code options.onboot}
   * @return null if it is invalid
   */
  public @Nullable Setting read(String key, String shown, JsonTree value) {
    if (value instanceof JsonTree.Null) {
      return unset(key, shown, value);
    }
    GuestKey known = keys.find(type, key);
    if (key.equals("cipassword")) {
      SecretReference reference = secret(shown, value);
      return reference == null ? null : new Setting.Secret(reference);
    }
    String text = known == null ? plain(value) : text(known, value);
    if (text == null) {
      findings.error(value.start(), shown + unreadable(value));
      return null;
    }
    if (DiskSetting.isDisk(type, key)) {
      return disk(key, shown, value, text);
    }
    if (key.equals("sshkeys") && !publicKeys(shown, PercentEscapes.decode(text), value.start())) {
      return null;
    }
    if (known != null) {
      try {
        text = amount(known, text);
      } catch (IllegalArgumentException wrong) {
        return amountAsFound(key, shown + " " + wrong.getMessage(), value, text);
      }
    }
    String problem = known == null ? null : ValueCheck.problem(known, text);
    return problem == null || unknownKeys.keep(key, value.start(), shown + " " + problem)
        ? Setting.of(text)
        : null;
  }

  /**
   * Normalizes numbers and amounts of memory as Proxmox does. Proxmox accepts {@code +2} for 2 but
   * rejects all other non-numeric values, so no guest can have such a value.
   */
  private static String amount(GuestKey key, String text) {
    ValueKind kind = key.kind();
    if ((kind == ValueKind.INTEGER || kind == ValueKind.NUMBER)
        && !MemoryKeys.contains(key.pattern())
        && !NUMBER.matcher(text).matches()) {
      throw new IllegalArgumentException("is '" + text + "'; use a plain number, such as 2");
    }
    return MemoryKeys.inMib(key.pattern(), text);
  }

  /**
   * Accepts any value for an existing guest, unless the value starts with a plus sign, which always
   * denotes a relative amount.
   */
  private @Nullable Setting amountAsFound(String key, String problem, JsonTree value, String text) {
    if (text.startsWith("+")) {
      findings.error(value.start(), problem);
      return null;
    }
    return unknownKeys.keep(key, value.start(), problem) ? Setting.of(text) : null;
  }

  private static String unreadable(JsonTree value) {
    return soleSecret(value) != null
        ? " can't be a secret: Proxmox shows it to everyone who can view the guest"
        : " is " + value.describe() + "; write it as one string, as Proxmox does";
  }

  private @Nullable Setting unset(String key, String shown, JsonTree value) {
    boolean needed = type == GuestType.LXC && REQUIRED.contains(key);
    return !needed
            || unknownKeys.keep(
                key, value.start(), shown + " is null, but every container needs one")
        ? new Setting.Unset()
        : null;
  }

  /** Reads {@code {"secret": "env:NAME"}}; returns null if it is invalid. */
  @Nullable SecretReference secret(String shown, JsonTree value) {
    if (soleSecret(value) instanceof JsonTree.Text text) {
      SecretReference reference = SecretReference.parse(text.value());
      if (reference == null) {
        findings.error(
            text.start(),
            shown + ": the reference is not env:NAME, file:PATH, systemd:NAME or age:…");
      }
      return reference;
    }
    findings.error(
        value.start(),
        shown
            + " must not be stored in a manifest; write {\"secret\": \"env:NAME\"} (or"
            + " file:PATH, systemd:NAME) and store the value there, or encrypt it: pivm"
            + " secret encrypt; a command takes "
            + shown
            + ".secret=env:NAME");
    return null;
  }

  /**
   * Returns the value of the object's {@code secret} member, provided that it is the only member.
   */
  private static @Nullable JsonTree soleSecret(JsonTree value) {
    if (!(value instanceof JsonTree.Obj object)) {
      return null;
    }
    List<JsonTree.Member> members =
        object.members().stream().filter(one -> !one.comment()).toList();
    return members.size() == 1 && members.getFirst().name().equals("secret")
        ? members.getFirst().value()
        : null;
  }

  /** Reads one or more public keys, one per line; returns null if one is invalid. */
  @Nullable String sshKeys(String shown, JsonTree value) {
    List<String> lines = new ArrayList<>();
    List<JsonTree> values = value instanceof JsonTree.Arr list ? list.elements() : List.of(value);
    for (JsonTree element : values) {
      if (!(element instanceof JsonTree.Text text)) {
        findings.error(
            element.start(),
            shown + " has " + element.describe() + "; specify public keys as strings");
        return null;
      }
      String keys = UserText.withoutMark(text.value());
      if (!publicKeys(shown, keys, element.start())) {
        return null;
      }
      lines.add(keys.stripTrailing());
    }
    return String.join("\n", lines);
  }

  /**
   * True if each line is a public key. The configuration of an existing guest may contain lines
   * that aren't public keys.
   */
  private boolean publicKeys(String shown, String text, int start) {
    for (String line : text.lines().toList()) {
      String problem = PublicKey.problem(line);
      if (problem != null && !unknownKeys.keep("sshkeys", start, shown + " " + problem)) {
        return false;
      }
    }
    return true;
  }

  private @Nullable Setting disk(String key, String shown, JsonTree value, String text) {
    try {
      DiskSetting disk = DiskSetting.parse(type, key, text);
      if (shown.equals("storage")
          && disk instanceof DiskSetting.Attach
          && disk.bytes() == null
          && disk.volume().matches(".+:[A-Za-z]+")) {
        findings.error(value.start(), "storage '" + text + "'" + DiskSetting.NO_NUMBER);
        return null;
      }
      GuestKey known = keys.find(type, key);
      String problem = known == null ? null : ValueCheck.problem(known, checkable(disk));
      return problem == null || unknownKeys.keep(key, value.start(), shown + " " + problem)
          ? Setting.of(disk.text())
          : null;
    } catch (IllegalArgumentException wrong) {
      String message = String.valueOf(wrong.getMessage());
      findings.error(value.start(), shown.endsWith(key) ? message : shown + ": " + message);
      return null;
    }
  }

  /**
   * Returns the disk in config format, with a volume name in place of the size, so that the disk's
   * options can be validated.
   */
  private static String checkable(DiskSetting disk) {
    String volume =
        switch (disk) {
          case DiskSetting.Allocate(String storage, _, _) -> storage + ":volume";
          case DiskSetting.Import(String storage, _, _, _) -> storage + ":volume";
          case DiskSetting.Attach(String attached, _, _) -> attached;
          case DiskSetting.CdRom _ -> "none,media=cdrom";
          case DiskSetting.Passthrough(String path, _) -> path;
          case DiskSetting.BindMount(String path, _) -> path;
        };
    return DiskText.join(volume, disk.options());
  }

  private static @Nullable String text(GuestKey key, JsonTree value) {
    return switch (value) {
      case JsonTree.Flag flag -> takesFlag(key) ? bit(flag.value()) : null;
      case JsonTree.Num num -> number(num.literal());
      case JsonTree.Text text -> spelled(key, text.value());
      case JsonTree.Arr list -> joined(key, list);
      case JsonTree.Obj _, JsonTree.Null _ -> null;
    };
  }

  private static @Nullable String plain(JsonTree value) {
    return value instanceof JsonTree.Flag flag ? bit(flag.value()) : value.scalar();
  }

  private static boolean takesFlag(GuestKey key) {
    SubKey part = key.defaultPart();
    ValueKind kind = part == null ? key.kind() : part.constraint().kind();
    return kind == ValueKind.BOOLEAN || key.kind() == ValueKind.HOTPLUG;
  }

  private static String bit(boolean value) {
    return value ? "1" : "0";
  }

  /** Returns a number without an exponent or trailing zeros. */
  private static String number(String literal) {
    if (Digits.isPlainNumber(literal)) {
      return literal;
    }
    var number = new BigDecimal(literal);
    if (Math.abs((long) number.precision() - number.scale()) > 40) {
      return literal;
    }
    return number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
  }

  private static String spelled(GuestKey key, String text) {
    return switch (key.kind()) {
      case BOOLEAN -> {
        Boolean flag = BooleanText.parse(text);
        yield flag == null ? text : bit(flag);
      }
      case TAGS -> WordList.joinTags(WordList.split(text));
      case URL_ENCODED -> PercentEncoding.looksEncoded(text) ? text : PercentEscapes.url(text);
      default -> text;
    };
  }

  private static @Nullable String joined(GuestKey key, JsonTree.Arr list) {
    String separator =
        switch (key.kind()) {
          case TAGS, NAME_SET -> ";";
          case ORDERED_LIST -> " ";
          case NUMBER_SET, HOTPLUG -> ",";
          case URL_ENCODED -> "\n";
          default -> null;
        };
    List<String> words = new ArrayList<>();
    for (JsonTree element : list.elements()) {
      String word = element.scalar();
      if (word == null) {
        return null;
      }
      words.add(word);
    }
    return separator == null ? null : spelled(key, String.join(separator, words));
  }
}
