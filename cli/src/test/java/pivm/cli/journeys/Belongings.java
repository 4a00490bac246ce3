package pivm.cli.journeys;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxTasks;
import pivm.proxmox.TimeSource;
import pivm.proxmox.Upid;
import pivm.proxmox.json.Json;

/** What a journey may have in the cluster: its VMIDs, and names that begin with "journey-". */
final class Belongings {
  static final int VMIDS = 10;
  static final String PREFIX = "journey-";
  private static final Pattern SNIPPET = Pattern.compile("[\\w.-]+:snippets/pivm-[\\w.]+");

  private final Proxmox api;
  private final int first;

  Belongings(Proxmox api, int first) {
    this.api = api;
    this.first = first;
  }

  /** Returns the paths of all that {@link #remove} would start from. */
  List<String> all() {
    List<String> paths = new ArrayList<>();
    guests().forEach(guest -> paths.add(path(guest)));
    paths.addAll(volumes(this::owns));
    paths.addAll(named("/cluster/backup", "id"));
    paths.addAll(named("/storage", "storage"));
    return paths;
  }

  /**
   * @param began seconds since 1970 on the node. Older backups stay: a backup server that the
   *     journey has added may have them from another cluster
   */
  void remove(long began) throws InterruptedException {
    delete(named("/cluster/backup", "id"));
    Set<String> snippets = new TreeSet<>();
    for (Json.Obj guest : guests()) {
      String path = path(guest);
      SNIPPET
          .matcher(get(path + "/config").asObject().text("cicustom", ""))
          .results()
          .forEach(one -> snippets.add(one.group()));
      if (get(path + "/status/current").asObject().text("status", "").equals("running")) {
        send(ApiCall.post(path + "/status/stop").with("skiplock", true));
      }
      send(ApiCall.delete(path).with("purge", true));
    }
    Predicate<Json.Obj> made = volume -> owns(volume) && volume.integer("ctime", began) >= began;
    for (String path : volumes(made.and(volume -> volume.flag("protected")))) {
      send(ApiCall.put(path).with("protected", false));
    }
    delete(volumes(made.or(volume -> snippets.contains(volume.text("volid", "")))));
    delete(named("/storage", "storage"));
  }

  private boolean owns(Json.Obj object) {
    long vmid = object.integer("vmid", 0);
    return vmid >= first && vmid < first + VMIDS;
  }

  /** Clones come before their templates. */
  private List<Json.Obj> guests() {
    return get("/cluster/resources").objects().stream()
        .filter(this::owns)
        .sorted(Comparator.comparingLong(guest -> -guest.integer("vmid", 0)))
        .toList();
  }

  private static String path(Json.Obj guest) {
    return "/nodes/" + guest.text("node") + "/" + guest.text("id");
  }

  private List<String> volumes(Predicate<Json.Obj> wanted) {
    List<String> paths = new ArrayList<>();
    Set<String> shared = new TreeSet<>();
    for (Json.Obj node : get("/nodes").objects()) {
      if (!node.text("status", "").equals("online")) {
        continue;
      }
      String storages = "/nodes/" + node.text("node") + "/storage";
      for (Json.Obj storage : get(storages).objects()) {
        String id = storage.text("storage", "");
        if (storage.flag("active") && (!storage.flag("shared") || shared.add(id))) {
          String content = storages + "/" + id + "/content";
          get(content).objects().stream()
              .filter(wanted)
              .forEach(volume -> paths.add(content + "/" + volume.text("volid")));
        }
      }
    }
    return paths;
  }

  private List<String> named(String path, String key) {
    return get(path).objects().stream()
        .map(object -> object.text(key, ""))
        .filter(id -> id.startsWith(PREFIX))
        .map(id -> path + "/" + id)
        .toList();
  }

  private Json get(String path) {
    return api.call(ApiCall.get(path));
  }

  private void delete(List<String> paths) throws InterruptedException {
    for (String path : paths) {
      send(ApiCall.delete(path));
    }
  }

  private void send(ApiCall call) throws InterruptedException {
    Upid task = Upid.parse(api.call(call).asText());
    if (task != null) {
      new ProxmoxTasks(api, TimeSource.system()).await(task, _ -> {});
    }
  }
}
