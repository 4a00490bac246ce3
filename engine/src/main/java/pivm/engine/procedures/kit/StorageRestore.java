package pivm.engine.procedures.kit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** Adds one of a kit's storages to a cluster, with its secrets. */
record StorageRestore(Kit kit, Proxmox proxmox, String id, UnaryOperator<String> nodes) {
  private static final String KEY = "encryption-key";
  private static final String MASTER_KEY = "master-pubkey";

  boolean run() {
    Json.Obj former = Kit.storage(kit.files(), id);
    SortedMap<String, String> secrets = kit.storageSecrets(id);
    Json.Obj present =
        proxmox.call(ApiCall.get("/storage")).objects().stream()
            .filter(one -> id.equals(one.text("storage")))
            .findFirst()
            .orElse(null);
    if (present == null) {
      if (former.members().isEmpty() || (former.text(KEY) != null && !secrets.containsKey(KEY))) {
        throw new PivmException(
            ExitCode.FAILED,
            "The kit doesn't have the storage "
                + id
                + " with its keys. Add it with pvesm add, then try again.");
      }
      Map<String, String> options = options(former);
      options.computeIfPresent("nodes", (_, names) -> nodes.apply(names));
      send(ApiCall.post("/storage"), options, secrets);
      return true;
    }
    return addKey(former, present, secrets) || addSettings(former, present);
  }

  /** The installer's storages lack what people have added, such as snippets. */
  private boolean addSettings(Json.Obj former, Json.Obj present) {
    Map<String, String> added =
        Kit.texts(former.only(List.of("prune-backups", "max-protected-backups", "bwlimit")));
    added.keySet().removeIf(present::has);
    var content = new TreeSet<>(WordList.split(present.text("content", "")));
    if (content.addAll(WordList.split(former.text("content", ""))) && !content.contains("none")) {
      added.put("content", String.join(",", content));
    }
    boolean lacks =
        !added.isEmpty()
            && Stream.of("type", "path", "server", "export", "share", "datastore", "namespace")
                .allMatch(field -> former.text(field, "").equals(present.text(field, "")));
    if (lacks) {
      added.put("digest", present.text("digest", ""));
      send(ApiCall.put("/storage/" + id), added, Map.of());
    }
    return lacks;
  }

  private boolean addKey(Json.Obj former, Json.Obj present, Map<String, String> secrets) {
    String key = present.text(KEY);
    if (!secrets.containsKey(KEY) || (key != null && key.equals(former.text(KEY)))) {
      return false;
    }
    if (key != null) {
      throw new PivmException(
          ExitCode.BLOCKED,
          "The storage "
              + id
              + " has another encryption key than the kit, so the backups can't be read.",
          "Keep a copy of /etc/pve/priv/storage/"
              + id
              + ".enc, then remove that key: pvesm set "
              + id
              + " --delete encryption-key");
    }
    secrets.keySet().retainAll(Set.of(KEY, MASTER_KEY));
    send(ApiCall.put("/storage/" + id), Map.of("digest", present.text("digest", "")), secrets);
    return true;
  }

  /** Proxmox shows some values that it derives, and refuses them as parameters. */
  private static Map<String, String> options(Json.Obj former) {
    Map<String, String> options = Kit.texts(former);
    String type = former.text("type", "");
    options.keySet().removeAll(Set.of("digest", KEY, MASTER_KEY));
    if (!Set.of("dir", "btrfs", "lvm").contains(type)) {
      options.remove("shared");
    }
    if (type.equals("pbs")) {
      options.remove("path");
    }
    if (former.get("content-dirs") instanceof Json.Obj folders) {
      options.put(
          "content-dirs",
          Kit.texts(folders).entrySet().stream()
              .map(one -> one.getKey() + "=" + one.getValue())
              .collect(Collectors.joining(",")));
    }
    return options;
  }

  private void send(ApiCall start, Map<String, String> options, Map<String, String> secrets) {
    ApiCall call = start;
    for (var option : options.entrySet()) {
      call = call.with(option.getKey(), option.getValue());
    }
    for (var secret : secrets.entrySet()) {
      call = call.withSecret(secret.getKey(), secret.getValue());
    }
    proxmox.call(call);
  }
}
