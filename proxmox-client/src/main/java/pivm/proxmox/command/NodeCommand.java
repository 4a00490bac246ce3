package pivm.proxmox.command;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.ApiCall.Method;
import pivm.proxmox.config.RedactedValue;

/**
 * Translates an API call to a command on a node: {@code qm}, {@code pct}, {@code pvesm} or {@code
 * vzdump} if one of them supports the call, otherwise {@code pvesh}.
 */
public final class NodeCommand {
  private static final Pattern GUEST =
      Pattern.compile("/nodes/([^/]+)/(qemu|lxc)(?:/(\\d+)(?:/(.+))?)?");
  private static final Pattern CONTENT =
      Pattern.compile("/nodes/([^/]+)/storage/([^/]+)/content(?:/(.+))?");
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_@%+=:,./-]+");

  /**
   * {@code qm} and {@code pct} read these values from files; {@code pvesh} takes them as arguments.
   */
  private static final Set<String> FILES = Set.of("sshkeys", "ssh-public-keys");

  private static final Set<String> POWER =
      Set.of("start", "stop", "shutdown", "reboot", "reset", "suspend", "resume");

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");

  private final ApiCall call;
  private final List<String> arguments;
  private final List<String> printed;
  private final SortedMap<String, String> left;
  private final SortedMap<Integer, String> files = new TreeMap<>();
  private final List<String> hidden = new ArrayList<>();
  private final StringBuilder input = new StringBuilder();

  private NodeCommand(ApiCall call, String... start) {
    this.call = call;
    arguments = new ArrayList<>(List.of(start));
    printed = new ArrayList<>(arguments);
    left = new TreeMap<>(call.parameters());
  }

  /** Returns the shortest command for a call. The command must be run on the call's target node. */
  public static NodeCommand of(ApiCall call) {
    boolean files = call.parameters().keySet().stream().anyMatch(FILES::contains);
    boolean unprompted =
        call.parameters().keySet().stream()
            .anyMatch(name -> call.isSecret(name) && !name.endsWith("password"));
    NodeCommand direct = unprompted || (files && !call.hasSecret()) ? null : direct(call);
    return direct == null ? pvesh(call) : direct;
  }

  /** Returns the {@code pvesh} command for a call, which works on any node of the cluster. */
  public static NodeCommand pvesh(ApiCall call) {
    String verb =
        switch (call.method()) {
          case GET -> "get";
          case POST -> "create";
          case PUT -> "set";
          case DELETE -> "delete";
        };
    return new NodeCommand(call, "pvesh", verb, call.path())
        .options()
        .word("--output-format")
        .word("json");
  }

  private static @Nullable NodeCommand direct(ApiCall call) {
    if (call.isRead()) {
      return null;
    }
    Matcher guest = GUEST.matcher(call.path());
    if (guest.matches()) {
      String type = guest.group(2);
      String vmid = guest.group(3);
      return vmid == null
          ? create(call, type)
          : guest(call, type, vmid, guest.group(4) == null ? "" : guest.group(4));
    }
    if (call.hasSecret()) {
      // Only qm and pct ask for their passwords.
      return null;
    }
    Matcher content = CONTENT.matcher(call.path());
    if (content.matches()) {
      return content(call, content.group(2), content.group(3));
    }
    return call.path().endsWith("/vzdump") ? backup(call) : storage(call);
  }

  private static @Nullable NodeCommand create(ApiCall call, String type) {
    if (call.method() != Method.POST) {
      return null;
    }
    NodeCommand command = command(call, type.equals("qemu") ? "qm" : "pct");
    boolean restore = "1".equals(call.parameters().get("restore")) && type.equals("lxc");
    command.word(restore ? "restore" : "create").take("vmid");
    if (restore) {
      command.left.remove("restore");
    }
    return type.equals("lxc") ? command.take("ostemplate").options() : command.options();
  }

  private static @Nullable NodeCommand guest(
      ApiCall call, String type, String vmid, String action) {
    return type.equals("qemu") ? vm(call, vmid, action) : container(call, vmid, action);
  }

  private static @Nullable NodeCommand vm(ApiCall call, String vmid, String action) {
    NodeCommand command = command(call, "qm");
    switch (call.method() + " " + action) {
      case "POST config" -> {
        command.left.remove("background_delay");
        command.word("set").word(vmid);
      }
      case "PUT resize" -> command.word("disk").word("resize").word(vmid).take("disk").take("size");
      case "POST move_disk" ->
          command.word("disk").word("move").word(vmid).take("disk").take("storage");
      case "PUT unlink" -> command.word("disk").word("unlink").word(vmid);
      case "PUT cloudinit" -> command.word("cloudinit").word("update").word(vmid);
      default -> {
        return common(command, call, vmid, action);
      }
    }
    return command.options();
  }

  private static @Nullable NodeCommand container(ApiCall call, String vmid, String action) {
    NodeCommand command = command(call, "pct");
    switch (call.method() + " " + action) {
      case "PUT resize" -> command.word("resize").word(vmid).take("disk").take("size");
      case "POST move_volume" ->
          command.word("move-volume").word(vmid).take("volume").take("storage");
      case "POST status/reset" -> {
        return null;
      }
      default -> {
        return common(command, call, vmid, action);
      }
    }
    return command.options();
  }

  private static @Nullable NodeCommand common(
      NodeCommand command, ApiCall call, String vmid, String action) {
    String[] segments = action.split("/");
    switch (call.method() + " " + segments[0]) {
      case "DELETE " -> command.word("destroy").word(vmid);
      case "PUT config" -> command.word("set").word(vmid);
      case "POST clone" -> command.word("clone").word(vmid).take("newid");
      case "POST migrate" -> command.word("migrate").word(vmid).take("target");
      case "POST template" -> command.word("template").word(vmid);
      case "POST status" -> {
        if (!POWER.contains(segments[1])) {
          return null;
        }
        command.word(segments[1]).word(vmid);
      }
      case "POST snapshot" -> snapshot(command, vmid, segments);
      case "DELETE snapshot" -> command.word("delsnapshot").word(vmid).word(segments[1]);
      default -> {
        return null;
      }
    }
    return command.options();
  }

  private static void snapshot(NodeCommand command, String vmid, String[] segments) {
    if (segments.length == 3 && segments[2].equals("rollback")) {
      command.word("rollback").word(vmid).word(segments[1]);
    } else {
      command.word("snapshot").word(vmid).take("snapname");
    }
  }

  private static @Nullable NodeCommand content(
      ApiCall call, String storage, @Nullable String volume) {
    NodeCommand command = command(call, "pvesm");
    if (call.method() == Method.POST && volume == null) {
      return command
          .word("alloc")
          .word(storage)
          .take("vmid")
          .take("filename")
          .take("size")
          .options();
    }
    if (call.method() == Method.DELETE && volume != null) {
      String id = volume.contains(":") ? volume : storage + ":" + volume;
      return command.word("free").word(id).options();
    }
    return null;
  }

  private static NodeCommand backup(ApiCall call) {
    NodeCommand command = command(call, "vzdump");
    String guests = command.left.remove("vmid");
    if (guests != null) {
      for (String vmid : guests.split("[,; ]+")) {
        command.word(vmid);
      }
    }
    return command.options();
  }

  private static @Nullable NodeCommand storage(ApiCall call) {
    NodeCommand command = command(call, "pvesm");
    if (call.path().equals("/storage") && call.method() == Method.POST) {
      return command.word("add").take("type").take("storage").options();
    }
    if (call.path().startsWith("/storage/") && call.method() != Method.POST) {
      String verb = call.method() == Method.PUT ? "set" : "remove";
      return command.word(verb).word(call.path().substring("/storage/".length())).options();
    }
    return null;
  }

  private static NodeCommand command(ApiCall call, String name) {
    return new NodeCommand(call, name);
  }

  private NodeCommand word(String word) {
    arguments.add(word);
    printed.add(quoted(word));
    return this;
  }

  /** Passes a parameter as a positional argument instead of as an option. */
  private NodeCommand take(String name) {
    String value = left.remove(name);
    return value == null ? this : word(value);
  }

  private NodeCommand options() {
    left.keySet()
        .forEach(name ->
            call.elements(name)
                .forEach(value -> {
                  String option = "--" + name;
                  if (value.startsWith("-")) {
                    // A value that starts with a dash would be parsed as an option (pve-common,
                    // src/PVE/JSONSchema.pm get_options).
                    option(name, option + "=" + value);
                  } else {
                    option(name, option, value);
                  }
                }));
    return this;
  }

  private void option(String name, String... words) {
    boolean direct = !arguments.getFirst().equals("pvesh");
    if (call.isSecret(name)) {
      secret(name, words, direct);
    } else if (FILES.contains(name) && direct) {
      file(name, words[words.length - 1]);
    } else {
      arguments.addAll(List.of(words));
      if (!name.equals("digest")) {
        List.of(words).forEach(word -> printed.add(visible(RedactedValue.of(name, word))));
      }
    }
  }

  /**
   * Any process can read a command's arguments. If an option has no value, the direct commands read
   * the secret and its confirmation from standard input (pve-common, src/PVE/CLIHandler.pm
   * pve-password and src/PVE/PTY.pm); {@code pvesh} does not.
   */
  private void secret(String name, String[] words, boolean direct) {
    String value = words.length > 1 ? words[1] : words[0].substring(name.length() + 3);
    if (direct) {
      arguments.add("--" + name);
      printed.add("--" + name);
      input.append(value).append('\n').append(value).append('\n');
    } else {
      hidden.add("--" + name + "=" + value);
      printed.add("--" + name + " \"$" + name.toUpperCase(Locale.ROOT).replace('-', '_') + "\"");
    }
  }

  /**
   * The API expects a VM's SSH keys to be percent-encoded, but the command takes plain keys and
   * encodes them itself.
   */
  private void file(String name, String value) {
    String text =
        name.equals("sshkeys")
            ? URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8)
            : value;
    arguments.add("--" + name);
    files.put(arguments.size(), text);
    arguments.add("FILE");
    printed.add("--" + name + " <(printf %s " + quoted(text) + ")");
  }

  /** The command and its arguments. Insert the paths of {@link #files} before running it. */
  public List<String> arguments() {
    return List.copyOf(arguments);
  }

  /**
   * The contents of the files to create, keyed by the position of each file's path in the
   * arguments.
   */
  SortedMap<Integer, String> files() {
    return files;
  }

  /** The further arguments that contain secrets. */
  List<String> hidden() {
    return hidden;
  }

  /** The standard input of the command; null for none. */
  @Nullable String input() {
    return input.isEmpty() ? null : input.toString();
  }

  /**
   * The command as a user would type it: quoted for the shell, and without the digest that detects
   * concurrent edits. The command prompts for any secrets.
   */
  public String printable() {
    return String.join(" ", printed);
  }

  public static String quoted(String word) {
    return PLAIN.matcher(word).matches() ? word : inQuotes(word);
  }

  /** Quotes even a plain word, for an argument that readers expect in quotes. */
  public static String inQuotes(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  /** Writes out control characters, which wouldn't survive a terminal. */
  private static String visible(String word) {
    return CONTROL
        .matcher(quoted(word))
        .replaceAll(
            one -> Matcher.quoteReplacement("'$'\\u%04x''".formatted((int) one.group().charAt(0))));
  }

  @Override
  public String toString() {
    return printable();
  }
}
