package pivm.comparison;

import java.util.List;
import java.util.Map;
import pivm.proxmox.ApiCall;

/**
 * Sequences about storages, backup jobs, pools, HA and replication. Their storages and jobs are
 * always disabled and HA never starts their guest, so the cluster doesn't act on any of them.
 */
record DatacenterCalls(Sequence sequence, Playground playground, Layout layout, Subject guest) {

  private Map<String, String> names() {
    return Map.of(
        "NODE", playground.node(),
        "PEER", layout.nodes().getLast(),
        "STORAGE", sequence.pick(playground.storages()),
        "VMID", "" + guest.vmid(),
        "SID", guest.sid(),
        "OWN", playground.prefix());
  }

  void storages() throws InterruptedException {
    String type = sequence.pick("dir", "dir", "nfs", "lvmthin", "btrfs");
    String id = playground.prefix() + type;
    ApiCall creation =
        ApiCall.post("/storage").with("storage", id).with("type", type).with("disable", true);
    creation =
        switch (type) {
          case "nfs" -> creation.with("server", "localhost").with("export", "/" + id);
          case "lvmthin" -> creation.with("vgname", id).with("thinpool", "data");
          default -> creation.with("path", "/var/tmp/" + id);
        };
    edit(creation, "/storage/" + id, "storage", 40);
  }

  void backupJobs() throws InterruptedException {
    String id = playground.prefix() + "job";
    edit(
        ApiCall.post("/cluster/backup")
            .with("id", id)
            .with("enabled", false)
            .with("schedule", "sat 03:00")
            .with("vmid", guest.vmid()),
        "/cluster/backup/" + id,
        "backup job",
        40);
  }

  /** Runs through HA, pools and replication, which need a guest. */
  void memberships() throws InterruptedException {
    if (!guest.create()) {
      return;
    }
    pools();
    String resource = "/cluster/ha/resources/" + guest.sid();
    ApiCall managed =
        ApiCall.post("/cluster/ha/resources").with("sid", guest.sid()).with("state", "ignored");
    edit(managed, resource, "HA resource", 15);
    sequence.send(managed, resource);
    String rule = playground.prefix() + "rule";
    edit(
        ApiCall.post("/cluster/ha/rules")
            .with("rule", rule)
            .with("type", "node-affinity")
            .with("resources", guest.sid())
            .with("nodes", playground.node()),
        "/cluster/ha/rules/" + rule,
        "HA rule",
        15);
    String job = guest.vmid() + "-0";
    edit(
        ApiCall.post("/cluster/replication")
            .with("id", job)
            .with("type", "local")
            .with("disable", true)
            .with(
                "target",
                layout.nodes().stream()
                    .filter(node -> !node.equals(guest.node()))
                    .findFirst()
                    .orElse(guest.node())),
        "/cluster/replication/" + job,
        "replication",
        15);
    guest.send(
        ApiCall.delete(guest.path()).with("purge", sequence.chance(50)),
        resource,
        "/cluster/ha/rules/" + rule,
        "/cluster/replication/" + job);
  }

  /** Creates, changes and removes one object. It gives up if the object can't be created. */
  private void edit(ApiCall creation, String path, String section, int calls)
      throws InterruptedException {
    boolean exists = false;
    int refusals = 0;
    for (int call = 0; call < calls && refusals < 4; call++) {
      ApiCall update = ApiCall.put(path);
      if (section.equals("HA rule")) {
        update = update.with("type", "node-affinity");
      }
      int choice = sequence.below(20);
      if (exists ? choice == 0 : choice > 2) {
        exists |=
            sequence
                .send(
                    sequence.chance(70) ? sequence.with(creation, section, names()) : creation,
                    path)
                .accepted();
        refusals = exists ? 0 : refusals + 1;
      } else if (choice == 1) {
        ApiCall removal = ApiCall.delete(path);
        exists &=
            !sequence
                .send(section.equals("replication") ? removal.with("force", true) : removal, path)
                .accepted();
      } else if (choice < 5) {
        sequence.send(update.with("delete", sequence.pick(Values.of(section)).key()), path);
      } else {
        sequence.send(sequence.with(update, section, names()), path);
      }
    }
  }

  private void pools() throws InterruptedException {
    String first = playground.prefix() + "a";
    List<String> pools = List.of(first, playground.prefix() + "b", first + "/inner");
    for (int calls = 0; calls < 20; calls++) {
      String pool = sequence.pick(pools);
      ApiCall update = ApiCall.put("/pools").with("poolid", pool);
      ApiCall call =
          switch (calls < 2 ? 0 : sequence.below(10)) {
            case 0, 1 ->
                ApiCall.post("/pools")
                    .with("poolid", sequence.mostly(pool, first + " b", first + "/b/c/d"))
                    .with("comment", "new");
            case 2 -> ApiCall.delete("/pools").with("poolid", pool);
            case 3, 4 -> update.with("vms", guest.vmid()).with("allow-move", sequence.chance(50));
            case 5 -> update.with("vms", guest.vmid()).with("delete", true);
            default -> sequence.with(update, "pool", names());
          };
      sequence.send(call, "/pools?poolid=" + pool);
    }
  }
}
