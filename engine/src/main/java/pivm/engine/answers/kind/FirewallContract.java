package pivm.engine.answers.kind;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.FieldSource;
import pivm.engine.model.manifest.edit.FirewallEditor;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.report.PrintableText;
import pivm.engine.text.ManifestFormatter;

/**
 * The firewall. An id is an owner such as {@code node:pve-1}, and a field is one of its parts. A
 * guest's rules belong to its entry.
 */
public final class FirewallContract implements KindContract {
  private static final ResourceKind<DesiredFirewall> KIND = ResourceKinds.FIREWALL;

  @Override
  public @Nullable FieldSource source(String manifest, String id, String field) {
    return FirewallEditor.source(manifest, owner(id), field);
  }

  @Override
  public ObjectListing list(ClusterSession manager, Inventory inventory) {
    var listing = ObjectListing.empty();
    manager
        .declared()
        .of(KIND)
        .owners()
        .keySet()
        .forEach(owner -> listing.declared().put(owner.word(), true));
    for (FirewallImport one :
        new FirewallAdoption(manager)
            .readAll(
                inventory,
                List.of(),
                reason -> listing.unread().add(new UnreadPart(KIND.noun(), reason)))) {
      var values = new TreeMap<String, String>();
      FirewallParts.of(one.config())
          .forEach(part ->
              values.put(part, String.join("\n", FirewallParts.lines(one.config(), part)).strip()));
      listing.existing().put(one.owner().word(), values);
    }
    return listing;
  }

  @Override
  public Differences differences(ClusterSession manager) throws InterruptedException {
    return Differences.planned(manager, KIND);
  }

  @Override
  public boolean mayDeclare(AccessRights rights, Edit edit) {
    return rights.has("/nodes", "Sys.Modify");
  }

  @Override
  public ManifestChange write(Edit edit, DeclaredResources declared) {
    FirewallScope owner = owner(edit.id());
    return new ManifestChange.SetFirewalls(
        Map.of(
            owner,
            edit.verb() != Edit.Verb.IGNORE
                ? edit.written()
                : edit.set().stream()
                    .map(part -> undeclaring(part, declared.of(KIND).of(owner)))
                    .toList()));
  }

  @Override
  public Adoption adopt(ClusterSession manager, Adoption.Scope scope) {
    var guests = new TreeSet<Integer>();
    Consumer<String> note = text -> manager.workspace().remark("note: " + text);
    if (scope.id().isEmpty() && scope.depth() != Adoption.Depth.EXISTENCE) {
      manager.declared().guests().guests().stream()
          .filter(one ->
              one.power() != DesiredGuest.Power.ABSENT
                  && !one.ignored().contains(DeclaredFirewall.FIELD)
                  && scope.inventory().guest(one.vmid()) != null)
          .forEach(one -> guests.add(one.vmid()));
      scope.newcomers().forEach(one -> guests.add(one.vmid()));
      if (scope.named() && guests.size() < scope.inventory().guests().size()) {
        note.accept(
            "only declared guests get their rules; to import the others too: pivm import --all");
      }
    }
    var fields = new LinkedHashMap<FirewallScope, List<String>>();
    List<String> leftOut = new ArrayList<>();
    for (FirewallImport one :
        new FirewallAdoption(manager).readAll(scope.inventory(), guests, leftOut::add)) {
      if (scope.has(one.owner().word())
          && (scope.depth() != Adoption.Depth.NEW || one.declared().isEmpty())) {
        fields.put(
            one.owner(),
            one.all(
                leftOut::add,
                part ->
                    note.accept(
                        PrintableText.line(part)
                            + " stays as it is, undeclared, because Proxmox's API wouldn't accept it")));
      }
    }
    if (fields.values().stream().anyMatch(own -> !own.isEmpty())
        && scope.inventory().nodes().keySet().stream()
            .noneMatch(manager.context().shell()::reaches)) {
      note.accept(
          "at the first change, Proxmox drops a .fw file's comment lines and the lines that it can't parse, and its API doesn't show them; keep a copy of hand-written files");
    }
    return adoption(fields, leftOut, scope.named());
  }

  /**
   * @param required true if the result is incomplete once something is left out
   */
  public static Adoption adoption(
      Map<FirewallScope, List<String>> edits, List<String> leftOut, boolean required) {
    var fields = new LinkedHashMap<>(edits);
    fields.values().removeIf(List::isEmpty);
    return new Adoption(
        KIND,
        KIND.noun(),
        fields.keySet().stream().map(FirewallScope::word).toList(),
        fields.isEmpty() ? List.of() : List.of(new ManifestChange.SetFirewalls(fields)),
        () ->
            fields.entrySet().stream()
                .map(one -> manifest(one.getKey(), one.getValue()))
                .collect(Collectors.joining()),
        leftOut,
        leftOut.isEmpty() || !required);
  }

  private static String manifest(FirewallScope owner, List<String> own) {
    return owner.vmid() == 0
        ? FirewallEditor.shared(FirewallEditor.EMPTY, owner, own)
        : ManifestFormatter.format(
            FirewallEditor.guests("[{\"vmid\": " + owner.id() + "}]", Map.of(owner.vmid(), own)));
  }

  /** A firewall is never created, so to ignore a part is to stop declaring it. */
  private static String undeclaring(String field, DeclaredFirewall declared) {
    String part = field.replaceFirst("^firewall\\.", "");
    if (!declared.parts().contains(part)) {
      throw Order.refused(
          PrintableText.ended(
              "This firewall declares no " + part + NearestName.hint(part, declared.parts())));
    }
    if (FirewallParts.isNamed(part) && declared.others() != DesiredGuest.Others.IGNORE) {
      throw Order.refused(
          "The " + FirewallParts.words(part) + " can only be ignored with \"others\": \"ignore\".");
    }
    return part + "=";
  }

  private static FirewallScope owner(String id) {
    FirewallScope owner = FirewallScope.shared(id);
    if (owner == null) {
      throw Order.refused("A firewall's id is cluster, node:NAME or vnet:NAME.");
    }
    return owner;
  }
}
