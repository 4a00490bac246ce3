package pivm.engine.model.manifest.read;

import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.engine.text.calendar.ProxmoxSchedule;
import pivm.proxmox.config.WordList;

/** Reads {@code replicate} and {@code replicate_schedule}. */
record ReplicationReader(Findings findings, FieldReader reader) {
  GuestReplication read(JsonTree.@Nullable Member nodes, JsonTree.@Nullable Member schedule) {
    String when =
        schedule == null || schedule.value() instanceof JsonTree.Null ? "" : schedule(schedule);
    return nodes == null
        ? GuestReplication.UNDECLARED
        : new GuestReplication(
            true, nodes.value() instanceof JsonTree.Null ? List.of() : nodes(nodes), when);
  }

  private List<String> nodes(JsonTree.Member member) {
    List<String> nodes = WordList.split(String.join(",", reader.names(member)));
    nodes.stream()
        .filter(node -> !node.matches(SchemaFields.NODE_NAME))
        .forEach(node ->
            findings.error(
                member.value().start(),
                "replicate has '" + node + "', which is not the name of a node"));
    return nodes;
  }

  private String schedule(JsonTree.Member member) {
    String text = reader.text(member);
    if (text == null) {
      return "";
    }
    try {
      ProxmoxSchedule.parse(text.strip(), ZoneOffset.UTC);
    } catch (IllegalArgumentException wrong) {
      findings.error(
          member.value().start(),
          "replicate_schedule " + wrong.getMessage() + "; write for example \"*/5\" or \"hourly\"");
    }
    return text.strip();
  }
}
