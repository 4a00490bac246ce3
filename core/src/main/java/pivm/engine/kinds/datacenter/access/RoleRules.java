package pivm.engine.kinds.datacenter.access;

import java.util.Set;
import java.util.TreeMap;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.manifest.schema.NearestName;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;

/** Protects Proxmox's and PIVM's own roles, and checks privileges against those of the cluster. */
final class RoleRules implements CollectionRules {
  private static final String ADMINISTRATOR = "Administrator";

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return seen.flag("special") || CachedPatterns.matches("PIVM(Log|-[0-9a-f]{6})?", id);
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    Json.Obj seen =
        change.action() == ChangeAction.CREATE
            ? null
            : facts.reader().object(AccessRows.ROLES, change.id());
    if (seen != null && seen.flag("special")) {
      review.block("Proxmox's own roles can't be changed; declare a role with another name");
    }
    Set<String> known =
        CollectionField.words(
            facts.objects().getOrDefault(ADMINISTRATOR, new TreeMap<>()).get("privs"));
    for (String privilege : CollectionField.words(change.after().get("privs"))) {
      if (!known.contains(privilege)) {
        review.block(
            "this cluster has no privilege "
                + privilege
                + (privilege.equals("VM.Monitor")
                    ? "; since Proxmox VE 9, use VM.GuestAgent.Audit or another VM.GuestAgent privilege for the guest agent, and Sys.Audit for the QEMU monitor"
                    : NearestName.hint(privilege, known)));
      }
    }
  }
}
