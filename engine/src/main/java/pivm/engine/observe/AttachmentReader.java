package pivm.engine.observe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.AttachmentCalls;
import pivm.engine.model.operation.GuestAttachment;
import pivm.engine.model.operation.GuestAttachment.Kind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.WordList;
import pivm.proxmox.json.Json;

/** Reads everything that belongs to a guest but is stored outside its configuration. */
public final class AttachmentReader {

  /** Members of Proxmox's answers that it doesn't accept as parameters. */
  private static final Set<String> DERIVED =
      Set.of("digest", "errors", "guest", "ipversion", "jobnum", "next-run", "order", "pos");

  private final Proxmox proxmox;
  private final AttachmentCalls paths;
  private final List<GuestAttachment> all = new ArrayList<>();
  private final List<String> unread = new ArrayList<>();

  private AttachmentReader(Proxmox proxmox, AttachmentCalls paths) {
    this.proxmox = proxmox;
    this.paths = paths;
  }

  /**
   * Reads all attachments. Those that the user may not read are reported as unread.
   *
   * @throws ProxmoxException if Proxmox can't be reached
   */
  public static GuestAttachment.Found of(Proxmox proxmox, ObservedGuest guest) {
    var reader =
        new AttachmentReader(
            proxmox, new AttachmentCalls(guest.type(), guest.vmid(), guest.node()));
    reader.read(Kind.BACKUP_JOB.noun(), reader::backupJobs);
    reader.read("replication jobs", reader::replication);
    reader.read("access rules", reader::access);
    reader.read("firewall rules", reader::firewall);
    if (guest.ha() != null) {
      reader.read("HA settings", reader::ha);
    }
    // Proxmox lists access rules in a random order, which would change the plan's id.
    reader.all.sort(
        Comparator.comparing(GuestAttachment::kind)
            .thenComparing(one -> one.kind() == Kind.FIREWALL_RULE ? "" : one.id() + one.fields()));
    return new GuestAttachment.Found(reader.all, reader.unread);
  }

  /**
   * Reads a guest's firewall.
   *
   * @throws ProxmoxException if it can't be read
   */
  public static List<GuestAttachment> firewall(Proxmox proxmox, AttachmentCalls paths) {
    var reader = new AttachmentReader(proxmox, paths);
    reader.firewall();
    return reader.all;
  }

  private void firewall() {
    String path = paths.firewall();
    SortedMap<String, String> options =
        fields(proxmox.call(ApiCall.get(path + "/options")).asObject());
    if (!options.isEmpty()) {
      all.add(new GuestAttachment(Kind.FIREWALL_OPTIONS, "", options));
    }
    rows(path + "/aliases").forEach(alias -> add(Kind.FIREWALL_ALIAS, "name", alias));
    for (Json.Obj set : rows(path + "/ipset")) {
      add(Kind.FIREWALL_SET, "name", set);
      String name = set.text("name", "");
      rows(path + "/ipset/" + name)
          .forEach(one -> all.add(new GuestAttachment(Kind.FIREWALL_ADDRESS, name, fields(one))));
    }
    rows(path + "/rules").forEach(rule -> add(Kind.FIREWALL_RULE, "pos", rule));
  }

  private void read(String noun, Runnable read) {
    int before = all.size();
    try {
      read.run();
    } catch (ProxmoxException refused) {
      refused.rethrowIfGeneral();
      all.subList(before, all.size()).clear();
      unread.add(
          noun + ", which can't be read (" + String.valueOf(refused.getMessage()).strip() + ")");
    }
  }

  private void backupJobs() {
    for (Json.Obj row : rows(AttachmentCalls.BACKUP_JOBS)) {
      var job = new GuestAttachment(Kind.BACKUP_JOB, row.text("id", ""), fields(row, "id", "type"));
      if (!job.list(paths.vmid()).isEmpty()) {
        all.add(job);
      }
    }
  }

  private void replication() {
    rows(AttachmentCalls.REPLICATION).stream()
        .filter(job -> job.integer("guest", 0) == paths.vmid() && job.text("remove_job") == null)
        .map(
            job -> new GuestAttachment(Kind.REPLICATION_JOB, job.text("id", ""), fields(job, "id")))
        .forEach(job -> all.add(job.with("source", paths.node())));
  }

  private void access() {
    for (Json.Obj rule : rows("/access/acl")) {
      if (("/vms/" + paths.vmid()).equals(rule.text("path"))) {
        String role = rule.text("roleid", "");
        var fields = new TreeMap<String, String>();
        fields.put(rule.text("type", "user") + "s", rule.text("ugid", ""));
        fields.put("roles", role);
        fields.put("propagate", rule.text("propagate", "1"));
        Json.Obj privileges = proxmox.call(ApiCall.get("/access/roles/" + role)).asObject();
        fields.put(
            GuestAttachment.PRIVILEGES,
            String.join(",", new TreeSet<>(privileges.members().keySet())));
        all.add(new GuestAttachment(Kind.ACCESS_RULE, rule.text("ugid", ""), fields));
      }
    }
  }

  private void ha() {
    rows(AttachmentCalls.HA_RESOURCES).stream()
        .filter(row -> paths.service().equals(row.text("sid")))
        .forEach(
            row -> all.add(new GuestAttachment(Kind.HA_RESOURCE, "", fields(row, "sid", "type"))));
    rows(AttachmentCalls.HA_RULES).stream()
        .filter(rule -> WordList.split(rule.text("resources")).contains(paths.service()))
        .forEach(rule -> add(Kind.HA_RULE, "rule", rule));
  }

  private List<Json.Obj> rows(String path) {
    return proxmox.call(ApiCall.get(path)).objects();
  }

  private void add(Kind kind, String id, Json.Obj row) {
    all.add(new GuestAttachment(kind, row.text(id, ""), fields(row, id)));
  }

  private static SortedMap<String, String> fields(Json.Obj row, String... without) {
    var fields = new TreeMap<String, String>();
    row.members().forEach((name, value) -> fields.put(name, parameter(value)));
    fields.keySet().removeAll(DERIVED);
    List.of(without).forEach(fields::remove);
    fields.values().removeIf(String::isEmpty);
    return fields;
  }

  /** Proxmox returns some property strings as objects, and repeated parameters as arrays. */
  private static String parameter(Json value) {
    if (value instanceof Json.Obj parts) {
      return new TreeMap<>(parts.members())
          .entrySet().stream()
              .map(part -> part.getKey() + "=" + parameter(part.getValue()))
              .collect(Collectors.joining(","));
    }
    String text = value.asText();
    return text != null
        ? text
        : value.elements().stream()
            .map(AttachmentReader::parameter)
            .collect(Collectors.joining("\n"));
  }
}
