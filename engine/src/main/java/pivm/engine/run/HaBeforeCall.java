package pivm.engine.run;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/**
 * What HA has stored about a guest right before a call changes it. The guest's own status won't do,
 * because it hides a resource in the state {@code ignored}.
 *
 * @param settings the resource's settings; empty if the call doesn't change an existing one
 * @param rules the rules that the call takes the guest out of, or adds it to
 */
record HaBeforeCall(SortedMap<String, String> settings, List<Json.Obj> rules) {

  static HaBeforeCall read(Operation.Call operation, ApiCall call, Proxmox proxmox) {
    return switch (operation) {
      case Operation.SetHa set when set.exists() ->
          new HaBeforeCall(settings(call, proxmox), List.of());
      case Operation.RemoveHa _ ->
          new HaBeforeCall(
              settings(call, proxmox),
              proxmox.call(ApiCall.get(AttachmentCalls.HA_RULES)).objects().stream()
                  .filter(rule -> members(rule).contains(service(operation)))
                  .toList());
      case Operation.JoinHaRule _ ->
          new HaBeforeCall(
              new TreeMap<>(), List.of(proxmox.call(ApiCall.get(call.path())).asObject()));
      default -> new HaBeforeCall(new TreeMap<>(), List.of());
    };
  }

  private static SortedMap<String, String> settings(ApiCall call, Proxmox proxmox) {
    Json.Obj resource = proxmox.call(ApiCall.get(call.path())).asObject();
    var settings = new TreeMap<String, String>();
    resource.members().keySet().forEach(name -> settings.put(name, resource.text(name, "")));
    settings.keySet().removeAll(Set.of("sid", "type", "digest", "group"));
    settings.put("state", resource.text("state", "started").replace("enabled", "started"));
    List.of("failback", "auto-rebalance")
        .forEach(flag -> settings.replace(flag, Boolean.toString(resource.flag(flag))));
    return settings;
  }

  /**
   * Joining replaces the rule's list, which other guests may have joined or left since the plan.
   */
  ApiCall withCurrentMembers(ApiCall call, Operation.Call operation) {
    if (!(operation instanceof Operation.JoinHaRule)) {
      return call;
    }
    var services = new TreeSet<>(members(rules.getFirst()));
    services.add(service(operation));
    String digest = rules.getFirst().text("digest");
    return (digest == null ? call : call.with("digest", digest))
        .with("resources", String.join(",", services));
  }

  private static List<String> members(Json.Obj rule) {
    return WordList.split(rule.text("resources", ""));
  }

  private static String service(Operation.Call operation) {
    return OperationCalls.serviceId(operation.type(), operation.vmid());
  }
}
