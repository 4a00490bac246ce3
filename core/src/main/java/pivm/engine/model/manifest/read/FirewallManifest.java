package pivm.engine.model.manifest.read;

import java.util.LinkedHashMap;
import java.util.List;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredFirewall;
import pivm.engine.model.manifest.Promises;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.reach.ConnectionPromise;
import pivm.engine.text.JsonTree;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Reads {@code cluster/firewall.json}, and a guest's field {@code firewall}. */
public final class FirewallManifest {
  private FirewallManifest() {}

  public static ReadManifest<DesiredFirewall> read(String file, String text) {
    return ReadManifest.of(file, text, () -> DesiredFirewall.NONE, FirewallManifest::read);
  }

  static DeclaredFirewall ofGuest(JsonTree value, Findings findings) {
    return new FirewallSections(findings, Level.GUEST).read(value);
  }

  /** Reads one owner's firewall by itself. */
  public static ReadManifest<DeclaredFirewall> ofOwner(Level level, Json value) {
    return ReadManifest.of(
        "",
        JsonText.write(value),
        () -> DeclaredFirewall.NONE,
        (tree, findings) -> new FirewallSections(findings, level).read(tree));
  }

  private static DesiredFirewall read(JsonTree tree, Findings findings) {
    if (!(tree instanceof JsonTree.Obj top)) {
      findings.wrong(tree, "the manifest", "write {\"rules\": [...]}");
      return DesiredFirewall.NONE;
    }
    var owners = new LinkedHashMap<FirewallScope, DeclaredFirewall>();
    var cluster = new FirewallSections(findings, Level.CLUSTER);
    owners.put(
        FirewallScope.CLUSTER,
        cluster.read(
            new JsonTree.Obj(
                top.start(),
                top.end(),
                top.members().stream().filter(one -> !one.name().equals("$schema")).toList())));
    for (Level level : List.of(Level.NODE, Level.VNET)) {
      String noun = level.word();
      for (JsonTree.Member one :
          cluster.members(
              top.find(noun + "s"),
              name ->
                  name.matches(SchemaFields.NODE_NAME)
                      ? null
                      : "'" + name + "' isn't the name of a " + noun)) {
        owners.put(
            new FirewallScope(level, one.name()),
            new FirewallSections(findings, level).read(one.value()));
      }
    }
    PromiseList.read(top.find(Promises.LIST), FirewallManifest::checkPromise, findings);
    owners.values().removeIf(DeclaredFirewall::isEmpty);
    return new DesiredFirewall(owners);
  }

  /** The parser for a {@link PromiseList}. */
  public static List<String> checkPromise(String sentence) {
    ConnectionPromise.parse(sentence);
    return List.of();
  }
}
