package pivm.engine.model.manifest.read;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;

/** Reads {@code setup}. */
final class SetupReader {
  private final Findings findings;

  SetupReader(Findings findings) {
    this.findings = findings;
  }

  @Nullable GuestSetup read(JsonTree.@Nullable Member member) {
    if (member == null || member.value() instanceof JsonTree.Null) {
      return null;
    }
    if (!(member.value() instanceof JsonTree.Obj object)) {
      findings.wrong(member.value(), "setup", "write {\"packages\": [\"NAME\"]}");
      return null;
    }
    var members = new MemberCheck(findings).read(object, SchemaFields.SETUP, "setup.");
    var reader = new FieldReader(findings, SchemaFields.SETUP, "setup.");
    List<String> packages = reader.names(members.get("packages"));
    String script = reader.text(members.get("script"));
    return packages.isEmpty() && script == null ? null : new GuestSetup(packages, script, "");
  }
}
