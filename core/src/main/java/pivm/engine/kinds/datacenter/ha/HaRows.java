package pivm.engine.kinds.datacenter.ha;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.IdPart;
import pivm.engine.kinds.collection.Membership;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.HaRule;
import pivm.engine.model.reference.Link;

/** HA rules and replication jobs. */
public final class HaRows {
  /** From pve-ha-manager, {@code PVE/API2/HA/Rules.pm}. */
  public static final ClusterCollection RULES =
      new ClusterCollection("HA rule", "/cluster/ha/rules", new AffinityShape())
          .listedAs("rules")
          .example("dns-apart type=resource-affinity affinity=negative resources=ct:104,ct:105")
          .changedWith("/", "Sys.Console")
          .field("type", "node-affinity ties guests to nodes, resource-affinity to each other")
          .field(
              "resources",
              "Its guests, such as vm:100 or ct:101, plus those that name it in ha.rules",
              AffinityFormats.RESOURCES)
          .field(
              "nodes",
              "For node-affinity: nodes with optional priorities, such as pve-1:2; the highest wins",
              AffinityFormats.NODES)
          .field("strict", "For node-affinity; true: the guests never run on other nodes")
          .field(
              "affinity",
              "positive keeps the guests together or on the nodes; negative keeps them apart or off the nodes")
          .unsetMeans("affinity", "positive")
          .field("disable", "true: HA ignores the rule")
          .field("comment", "Description")
          .withType(HaRule.NODE_AFFINITY, "resources nodes* affinity strict disable comment")
          .withType(HaRule.RESOURCE_AFFINITY, "resources affinity* disable comment")
          .prose("comment", AffinityFormats.COMMENT)
          .fixed("type")
          .computed("order", "errors")
          .links(Membership.list("resources"), Link.toNodes("nodes").each("([^:]+).*"))
          .guestEnd(new AffinityMembers())
          .rules(new AffinityRules());

  /** From pve-manager, {@code PVE/API2/ReplicationConfig.pm}. */
  public static final ClusterCollection REPLICATION_JOBS =
      new ClusterCollection("replication job", "/cluster/replication", new ReplicationShape())
          .example("100-0 target=pve-2 schedule=hourly")
          .idParts(
              IdPart.of("", "Guest", Address.GUESTS), IdPart.of("-", "Job number").usually("0"))
          .keys(
              "[1-9][0-9]{2,8}-(?:0|[1-9][0-9]{0,8})",
              "the guest's VMID, a dash and a number, such as 100-0")
          .seenWith("/vms/{vmid}", "VM.Audit")
          .changedWith("/vms/{vmid}", "VM.Replicate")
          .field(
              "target", "Node that gets the replica; the job turns round while the guest is there")
          .field("schedule", "When it runs; default: every 15 minutes")
          .field("rate", "Speed limit in MB/s")
          .field("disable", "true: the job doesn't run")
          .field("comment", "Description")
          .unsetMeans("schedule", "*/15")
          .prose(
              "comment",
              new FieldFormat(
                  "text",
                  text ->
                      text.contains("\n")
                          ? "must be one line"
                          : FieldFormat.COMMENT.check().apply(text)))
          .computed("type", "source", "guest", "jobnum", "remove_job")
          .links(
              Link.loose(Address.GUESTS, Link.ID)
                  .each("(\\d+)-.*")
                  .onRemoval(Link.OnRemoval.TAKES_ALONG),
              Link.toNodes("target"))
          .guestEnd(new ReplicatedGuests())
          .rules(new ReplicationRules());

  public static final Family FAMILY =
      Family.of(
          "ha", "HA rules and replication", "docs/guides/availability.md", RULES, REPLICATION_JOBS);

  private HaRows() {}
}
