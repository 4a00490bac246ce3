package pivm.engine.model.manifest.read;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.settings.SettingType;
import pivm.engine.text.JsonTree;

/** Reads {@code health}. */
final class HealthReader {
  private static final Duration USUAL = Duration.ofMinutes(1);

  private final Findings findings;

  HealthReader(Findings findings) {
    this.findings = findings;
  }

  @Nullable GuestHealth read(JsonTree.@Nullable Member member) {
    if (member == null || member.value() instanceof JsonTree.Null) {
      return null;
    }
    if (!(member.value() instanceof JsonTree.Obj object)) {
      findings.wrong(member.value(), "health", "write {\"tcp\": 443}");
      return null;
    }
    var members = new MemberCheck(findings).read(object, SchemaFields.HEALTH, "health.");
    var reader = new FieldReader(findings, SchemaFields.HEALTH, "health.");
    Integer tcp = reader.integer(members.get("tcp"));
    String http = reader.text(members.get("http"));
    boolean agent = Boolean.TRUE.equals(reader.flag(members.get("agent")));
    String command = reader.text(members.get("command"));
    String within = reader.text(members.get("within"));
    return tcp == null && http == null && !agent && command == null
        ? null
        : new GuestHealth(
            tcp, http, agent, command, within == null ? USUAL : SettingType.Duration.read(within));
  }
}
