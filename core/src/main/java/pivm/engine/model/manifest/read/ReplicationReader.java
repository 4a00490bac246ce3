package pivm.engine.model.manifest.read;

import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.GuestReplication;
import pivm.engine.text.JsonTree;
import pivm.engine.text.calendar.ProxmoxSchedule;

/** Reads {@code replicate} and {@code replicate_schedule}. */
record ReplicationReader(Findings findings, FieldReader reader) {
  GuestReplication read(JsonTree.@Nullable Member nodes, JsonTree.@Nullable Member schedule) {
    String when = schedule == null ? "" : schedule(schedule);
    return nodes == null
        ? GuestReplication.UNDECLARED
        : new GuestReplication(
            true, nodes.value() instanceof JsonTree.Null ? List.of() : reader.names(nodes), when);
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
