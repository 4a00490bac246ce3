package pivm.engine.model.operation;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import pivm.engine.model.inventory.HaRule;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.WordList;

/** The API calls that give a guest on a node an attachment. */
public record AttachmentCalls(GuestType type, int vmid, String node) {

  public static final String BACKUP_JOBS = "/cluster/backup";
  public static final String REPLICATION = "/cluster/replication";
  public static final String HA_RESOURCES = "/cluster/ha/resources";
  public static final String HA_RULES = "/cluster/ha/rules";

  public String firewall() {
    return type.path(node, vmid) + "/firewall";
  }

  public String service() {
    return OperationCalls.serviceId(type, vmid);
  }

  /**
   * Sorts attachments so that each follows those that it may refer to. Proxmox inserts a new
   * firewall rule at the top, so the rules are reversed.
   */
  public List<GuestAttachment> inOrder(List<GuestAttachment> attachments) {
    return attachments.reversed().stream()
        .sorted(Comparator.comparing(GuestAttachment::kind))
        .toList();
  }

  /** Returns the call that is needed after the guest has been destroyed. */
  ApiCall usual(GuestAttachment one) {
    return switch (one.kind()) {
      case BACKUP_JOB ->
          one.list(vmid).equals("vmid")
              ? rejoin(one, "vmid")
              : join(one, one.field(one.list(vmid)));
      case HA_RULE -> rejoin(one, "resources");
      case REPLICATION_JOB,
          ACCESS_RULE,
          FIREWALL_OPTIONS,
          FIREWALL_ALIAS,
          FIREWALL_SET,
          FIREWALL_ADDRESS,
          FIREWALL_RULE,
          HA_RESOURCE ->
          create(one);
    };
  }

  /** A job or HA rule only still exists if it has other guests. */
  private ApiCall rejoin(GuestAttachment one, String list) {
    return WordList.split(one.field(list)).size() > 1 ? join(one, one.field(list)) : create(one);
  }

  /** Gives the HA resource that the guest's entry has created its other former settings. */
  ApiCall updateHa(GuestAttachment one, Set<String> declared) {
    var fields = new TreeMap<>(one.fields());
    fields.keySet().removeAll(declared);
    return new ApiCall(ApiCall.Method.PUT, HA_RESOURCES + "/" + service(), fields);
  }

  /** Creates an attachment. Proxmox deletes a job or HA rule along with its last guest. */
  public ApiCall create(GuestAttachment one) {
    var fields = new TreeMap<>(one.fields());
    fields.remove(GuestAttachment.PRIVILEGES);
    ApiCall call =
        switch (one.kind()) {
          case BACKUP_JOB -> ApiCall.post(BACKUP_JOBS).with("id", one.id());
          case REPLICATION_JOB -> {
            // A guest that is now on the job's target replicates back to where it was.
            String source = fields.remove("source");
            String target = one.field("target");
            yield ApiCall.post(REPLICATION)
                .with("id", one.id())
                .with("target", target.equals(node) && source != null ? source : target);
          }
          case ACCESS_RULE -> ApiCall.put("/access/acl").with("path", "/vms/" + vmid);
          case FIREWALL_OPTIONS -> ApiCall.put(firewall() + "/options");
          case FIREWALL_ALIAS -> ApiCall.post(firewall() + "/aliases").with("name", one.id());
          case FIREWALL_SET -> ApiCall.post(firewall() + "/ipset").with("name", one.id());
          case FIREWALL_ADDRESS -> ApiCall.post(firewall() + "/ipset/" + one.id());
          case FIREWALL_RULE -> ApiCall.post(firewall() + "/rules");
          case HA_RESOURCE -> ApiCall.post(HA_RESOURCES).with("sid", service());
          case HA_RULE -> {
            fields.computeIfPresent("comment", (_, text) -> HaRule.encodedComment(text));
            yield ApiCall.post(HA_RULES).with("rule", one.id()).with("resources", service());
          }
        };
    fields.putAll(call.parameters());
    return new ApiCall(call.method(), call.path(), fields);
  }

  /**
   * Adds the guest to a backup job or HA rule.
   *
   * @param members the present members
   */
  public ApiCall join(GuestAttachment one, String members) {
    boolean rule = one.kind() == GuestAttachment.Kind.HA_RULE;
    var all = new LinkedHashSet<>(WordList.split(members));
    all.add(rule ? service() : Integer.toString(vmid));
    String list = String.join(",", all);
    return rule
        ? ApiCall.put(HA_RULES + "/" + one.id())
            .with("type", one.field("type"))
            .with("resources", list)
        : ApiCall.put(BACKUP_JOBS + "/" + one.id()).with(one.list(vmid), list);
  }

  /** Starts a replication job. */
  public ApiCall start(GuestAttachment job) {
    return ApiCall.post("/nodes/" + node + "/replication/" + job.id() + "/schedule_now");
  }
}
