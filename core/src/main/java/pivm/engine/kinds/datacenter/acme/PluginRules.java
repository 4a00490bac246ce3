package pivm.engine.kinds.datacenter.acme;

import java.util.List;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.json.Json;

/** Proxmox removes a plugin that is in use, and renewals then fail. */
final class PluginRules implements CollectionRules {

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return id.equals(AcmeDomain.STANDALONE);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    return entry.absent() && entry.id().equals(AcmeDomain.STANDALONE)
        ? List.of("Proxmox always has this plugin; delete the entry")
        : List.of();
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (change.written().get("data") instanceof Setting.Unset) {
      review.risk("delete {}, without which no certificate is renewed with it", "its data");
    }
  }
}
