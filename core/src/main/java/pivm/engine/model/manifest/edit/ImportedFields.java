package pivm.engine.model.manifest.edit;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.RequestedFields;

/**
 * The fields that entries take from Proxmox. Objects have the ids that their manifests give them.
 *
 * @param wanted whole keys
 * @param kept the keys and parts among them that keep their declared values, such as unapplied
 *     edits
 * @param completes true to also take the raw lines and the objects' fields that no entry has yet
 */
public record ImportedFields(RequestedFields wanted, RequestedFields kept, boolean completes) {
  public static final ImportedFields ALL =
      new ImportedFields(RequestedFields.ALL, RequestedFields.NONE, false);

  /** The same for one object. */
  public record OfObject(FieldSelection wanted, FieldSelection kept, boolean completes) {
    public static final OfObject ALL = new OfObject(FieldSelection.ALL, FieldSelection.NONE, false);

    /** True if a key or part is taken, apart from the parts of it that are kept. */
    public boolean takes(String path) {
      return wanted.has(path) && !kept.has(path);
    }
  }

  public OfObject of(ObjectKind kind, String id) {
    return new OfObject(wanted.of(kind, id), kept.of(kind, id), completes);
  }

  public OfObject ofGuest(int vmid) {
    return of(ObjectKind.GUESTS, Integer.toString(vmid));
  }

  /** Leaves the notes of some guests in Proxmox. */
  public ImportedFields withoutNotes(Collection<Integer> vmids) {
    var notes = new TreeMap<String, FieldSelection>();
    vmids.forEach(vmid -> notes.put(vmid.toString(), FieldSelection.of(List.of(Notes.KEY))));
    return new ImportedFields(
        wanted, kept.and(RequestedFields.of(ObjectKind.GUESTS, notes)), completes);
  }

  /** Cuts the edits of an import down to these fields. */
  public List<ManifestChange> limit(List<? extends ManifestChange> changes) {
    return changes.stream().flatMap(change -> Stream.ofNullable(limit(change))).toList();
  }

  private @Nullable ManifestChange limit(ManifestChange change) {
    return switch (change) {
      case ManifestChange.AsItRuns(var guests, boolean minimal, _) ->
          new ManifestChange.AsItRuns(guests, minimal, this);
      case ManifestChange.DeclareObjects(String word, var entries, boolean update, _) ->
          new ManifestChange.DeclareObjects(word, entries, update, this);
      case ManifestChange.SetFirewalls(var fields) ->
          new ManifestChange.SetFirewalls(firewalls(fields));
      case ManifestChange.SetNetwork(String id, var fields) when id.contains("/") -> {
        OfObject own = of(NetworkOperation.KIND, id);
        // A node's exception to an entry for all nodes needs its type.
        List<String> rest =
            fields.stream()
                .filter(one -> name(one).equals("type") || own.takes(name(one)))
                .toList();
        yield rest.stream()
                .anyMatch(one ->
                    own.takes(name(one)) && (fields.size() == 1 || !name(one).equals("type")))
            ? new ManifestChange.SetNetwork(id, rest)
            : null;
      }
      default -> change;
    };
  }

  /** Cuts the edits of firewalls down to these fields. */
  public Map<FirewallScope, List<String>> firewalls(Map<FirewallScope, List<String>> fields) {
    var rest = new LinkedHashMap<>(fields);
    rest.replaceAll((owner, edits) -> {
      OfObject own =
          owner.vmid() == 0 ? of(FirewallOperation.KIND, owner.word()) : ofGuest(owner.vmid());
      return edits.stream()
          .filter(one ->
              own.takes(DeclaredFirewall.path(name(one)))
                  && own.takes(DeclaredFirewall.path(name(one).toLowerCase(Locale.ROOT))))
          .toList();
    });
    rest.values().removeIf(List::isEmpty);
    return rest;
  }

  private static String name(String assignment) {
    return assignment.substring(0, assignment.indexOf('='));
  }
}
