package pivm.engine.model.manifest.edit;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.read.EntryRow;
import pivm.engine.model.manifest.read.Findings;
import pivm.engine.model.manifest.read.SharedFields;
import pivm.engine.model.manifest.read.SourceText;
import pivm.engine.text.JsonTree;
import pivm.engine.text.JsonTreeReader;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Finds an owner's firewall in a manifest, and applies {@link FirewallAssignment}s to it. The rest
 * of the text stays as it is.
 */
public final class FirewallEditor {
  public static final String EMPTY = "{}\n";
  private static final Json PLACEHOLDER = Json.of("\0");

  private FirewallEditor() {}

  /** Returns a guest's field without {@code firewall}; null if it is about something else. */
  public static @Nullable String ofGuest(String field) {
    return field.matches("(?s)firewall[.=].*")
        ? field.replaceFirst("^firewall=", "rules=").replaceFirst("^firewall\\.", "")
        : null;
  }

  /**
   * @throws IllegalArgumentException if a field can't be applied
   */
  public static String shared(String text, FirewallScope owner, List<String> fields) {
    String edited;
    if (owner.level() == Level.CLUSTER) {
      edited = FirewallAssignment.apply(text, Level.CLUSTER, fields);
    } else {
      List<String> path = path(owner);
      JsonTree.Obj top = FirewallAssignment.object(text);
      edited =
          put(
              text,
              top,
              path,
              FirewallAssignment.apply(
                  source(text, FirewallAssignment.find(top, path)), owner.level(), fields));
    }
    return ManifestFormatter.format(text).equals(text) ? ManifestFormatter.format(edited) : edited;
  }

  /**
   * Edits guests' entries, from the last to the first, so that the text is only parsed again within
   * a range.
   */
  public static String guests(String text, Map<Integer, List<String>> fields) {
    JsonTree tree = JsonTreeReader.parse(text);
    var findings = new Findings(new SourceText("", text));
    SharedFields shared =
        tree instanceof JsonTree.Obj object
            ? SharedFields.read(object, findings)
            : SharedFields.NONE;
    String edited = text;
    for (GuestDeclaration guest :
        fields.keySet().stream()
            .map(vmid -> ManifestEditor.declaration(tree, vmid))
            .sorted(Comparator.comparingInt(one -> -one.index()))
            .toList()) {
      JsonTree.Member old =
          shared
              .under(
                  guest.entry(),
                  EntryRow.read(guest.entry(), "guest", findings).guest(guest.vmid()),
                  findings)
              .find(DeclaredFirewall.FIELD);
      String before = source(text, old == null ? null : old.value());
      String after =
          FirewallAssignment.apply(
              before, Level.GUEST, fields.getOrDefault(guest.vmid(), List.of()));
      if (!after.equals(before)) {
        JsonTree.Obj entry =
            (guest.shared()
                    ? ManifestEditor.declaration(JsonTreeReader.parse(edited), guest.vmid())
                    : guest)
                .entry();
        edited = put(edited, entry, guest.path(List.of(DeclaredFirewall.FIELD)), after);
      }
    }
    return edited;
  }

  private static List<String> path(FirewallScope owner) {
    return owner.level() == Level.CLUSTER
        ? List.of()
        : List.of(owner.level() == Level.NODE ? "nodes" : "vnets", owner.id());
  }

  /** Finds where a part is declared; see {@link FieldSource#in}. */
  public static @Nullable FieldSource source(String text, FirewallScope owner, String part) {
    JsonTree own = FirewallAssignment.find(JsonTreeReader.parse(text), path(owner));
    return FieldSource.in(
        text,
        own instanceof JsonTree.Arr rules
            ? new JsonTree.Obj(
                rules.start(),
                rules.end(),
                List.of(
                    new JsonTree.Member(rules.start(), rules.start(), FirewallParts.RULES, rules)))
            : own,
        part,
        FieldSource.ENTRY);
  }

  private static String source(String text, @Nullable JsonTree value) {
    return value == null || value instanceof JsonTree.Null
        ? "{}"
        : text.substring(value.start(), value.end());
  }

  /** Writes a value that may have comments. */
  static String put(String text, JsonTree.Obj parent, List<String> path, String value) {
    String marked = ManifestEditor.set(text, parent, path, PLACEHOLDER);
    String mark = JsonText.write(PLACEHOLDER);
    int at = marked.indexOf(mark, parent.start());
    String line = marked.substring(marked.lastIndexOf('\n', at) + 1, at);
    String lineBreak =
        (text.contains("\r\n") ? "\r\n" : "\n")
            + line.substring(0, line.length() - line.stripLeading().length());
    return marked.substring(0, at)
        + ManifestFormatter.format(value).strip().replace("\n", lineBreak)
        + marked.substring(at + mark.length());
  }
}
