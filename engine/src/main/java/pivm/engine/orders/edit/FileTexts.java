package pivm.engine.orders.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.UserFiles;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.read.ScriptDigests;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.text.UserText;
import pivm.proxmox.config.RedactedValue;

/**
 * Moves the texts of several lines in edits into files of the manifest folder, and lets the fields
 * name these files. PIVM chooses the paths. It only rewrites a file if nothing but the edited
 * fields uses it, so a plan shows everything that the new text changes.
 */
public final class FileTexts {
  /** In characters. */
  public static final int LONGEST = 32_000;

  private static final String OF_GUESTS =
      "hook|setup\\.script|cloud_init\\.(user|network|meta|vendor)_data";
  private static final String OF_OBJECTS = "text|source";
  private static final String NOTES = "(options\\.)?description|comments?";
  private static final Pattern WITH_LINES =
      Pattern.compile(String.join("|", OF_GUESTS, OF_OBJECTS, NOTES, "lxc|ssh_keys|check"));

  private final DeclaredResources declared;
  private final Workspace workspace;
  private final Set<String> taken = new HashSet<>();

  /**
   * @param earlier the orders that run first in the same plan
   */
  public FileTexts(ClusterSession manager, List<Order> earlier) {
    this.declared = manager.declared();
    this.workspace = manager.workspace();
    earlier.forEach(order -> order.files().forEach(file -> taken.add(file.path())));
  }

  /** True if the value of this {@code FIELD=VALUE} may have several lines. */
  public static boolean takesLines(String assignment) {
    return WITH_LINES.matcher(Edit.field(assignment)).matches();
  }

  /**
   * True if a text of one line has {@code \n} in it, which was most likely meant as a line break.
   */
  static boolean hasFalseBreak(String text) {
    return text.contains("\\n")
        && (!text.contains("\n") || text.matches("(?s)#(!|cloud-config)[^\n]*\\\\n.*"));
  }

  /**
   * Leaves an order's files out of its removed and added lines. A file's earlier text is somebody
   * else's, and may hold secrets.
   *
   * @param lines each file's begin with {@code PATH:}, or with {@code +++ PATH} if git made them
   */
  public static List<String> without(List<String> lines, Order order) {
    List<String> kept = new ArrayList<>();
    boolean written = false;
    for (String line : lines) {
      if (line.startsWith("+++ ") || !line.matches("(?s)[+-].*")) {
        String path = line.strip().replaceAll("^\\+\\+\\+ |:$", "");
        written =
            order.files().stream()
                .anyMatch(file -> path.equals(file.path()) || path.endsWith("/" + file.path()));
      }
      if (!written) {
        kept.add(line);
      }
    }
    return kept;
  }

  /** Returns the new texts of the files of the guests that a person may change, and so approve. */
  public static List<String> ofGuests(Order order, AccessRights rights) {
    List<String> lines = new ArrayList<>();
    for (Edit edit : order.edits()) {
      if (edit.isOfGuests() && ObjectName.of(edit).contract().mayDeclare(rights, edit)) {
        for (ManifestChange.WriteFile file : edit.files()) {
          lines.add(file.path() + ":");
          file.text().lines().forEach(line -> lines.add("+ " + line));
        }
      }
    }
    return lines;
  }

  /**
   * Returns the edit with its files.
   *
   * @param edit complete, apart from this
   * @throws PivmException if a text is unlikely to be what was meant
   */
  public Edit of(Edit edit) {
    if (edit.verb() != Edit.Verb.CREATE && edit.verb() != Edit.Verb.CHANGE) {
      return edit;
    }
    ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
    String names =
        edit.isOfGuests() ? OF_GUESTS : row != null && row.hasContent() ? OF_OBJECTS : "";
    List<String> words = new ArrayList<>();
    List<ManifestChange.WriteFile> files = new ArrayList<>();
    for (String word : edit.set()) {
      String field = Edit.field(word);
      String text = word.substring(Math.min(word.length(), field.length() + 1));
      boolean isFile = !names.isEmpty() && field.matches(names);
      if (isFile && hasFalseBreak(text)) {
        throw Order.refused(
            field
                + " has a backslash and an n where a line break seems to be meant. Send real line"
                + " breaks. If the backslash is meant, end the text with a real line break.");
      }
      if (isFile && edit.fields().indexOf(field) != edit.fields().lastIndexOf(field)) {
        throw Order.refused("Give " + field + " once, with line breaks between its lines.");
      }
      if (!isFile || !text.contains("\n")) {
        words.add(takesLines(word) ? UserText.forUnix(word).stripTrailing() : word);
        continue;
      }
      if (RedactedValue.isMasked(text)) {
        throw Order.refused(
            field
                + " has "
                + RedactedValue.HIDDEN
                + " in place of a secret. A person has to edit this file.");
      }
      String named = edit.isOfGuests() ? field : DeclaredContent.SOURCE;
      try {
        files.add(file(edit, named, UserText.forUnix(text.endsWith("\n") ? text : text + "\n")));
      } catch (IOException unusable) {
        throw Order.refused(
            "The file for " + field + " can't be written: " + SafeFile.why(unusable) + ".");
      }
      words.add(named + "=" + files.getLast().path());
    }
    return edit.with(words).writing(files);
  }

  private ManifestChange.WriteFile file(Edit edit, String field, String text) throws IOException {
    UserFiles folder = UserFiles.of(workspace);
    SortedMap<String, Set<FileUses.Use>> uses = FileUses.of(declared);
    Set<FileUses.Use> edited =
        (edit.isOfGuests() ? edit.guests().stream().map(String::valueOf) : Stream.of(edit.id()))
            .map(id -> new FileUses.Use(edit.kind(), id, field))
            .collect(Collectors.toSet());
    for (var use : uses.entrySet()) {
      String path = use.getKey();
      if (use.getValue().equals(edited) && folder.isReplaceable(path) && taken.add(path)) {
        return new ManifestChange.WriteFile(path, text, ScriptDigests.of(folder.exactText(path)));
      }
    }
    String usual = usualPath(edit, field);
    String path = usual;
    for (int number = 2; uses.containsKey(path) || folder.has(path) || !taken.add(path); number++) {
      path = usual.replaceFirst("(\\.\\w+)?$", "-" + number + "$1");
    }
    folder.requireInside(path);
    return new ManifestChange.WriteFile(path, text, "");
  }

  private String usualPath(Edit edit, String field) {
    if (!edit.isOfGuests()) {
      String name = plain(edit.id().substring(edit.id().lastIndexOf('/') + 1));
      boolean script = edit.kind().equals(SystemRows.SCRIPTS.kind().entry());
      return "host/" + name + (script && !name.contains(".") ? ".sh" : "");
    }
    int vmid = edit.guests().first();
    DesiredGuest entry = declared.guests().guest(vmid);
    String name =
        plain(
            edit.set().stream()
                .filter(word -> word.startsWith("hostname="))
                .map(word -> word.substring("hostname=".length()))
                .findFirst()
                .orElse(
                    Objects.toString(entry == null ? null : entry.hostname(), "guest-" + vmid)));
    return switch (field) {
      case "hook" -> "hooks/" + name + ".sh";
      case "setup.script" -> "setup/" + name + ".sh";
      default -> "cloud/" + name + "-" + field.replaceAll("cloud_init\\.|_data", "") + ".yaml";
    };
  }

  /** Returns a file name that is neither hidden nor a path. */
  private static String plain(String name) {
    String plain = name.replaceAll("[^\\w.-]+", "-").replaceFirst("^[.-]+", "");
    return plain.isEmpty() ? "file" : plain.substring(0, Math.min(plain.length(), 64));
  }

  public static Query.Brief<FileTexts> after(List<Order> earlier) {
    return (cluster, _) -> new FileTexts(cluster, earlier);
  }
}
