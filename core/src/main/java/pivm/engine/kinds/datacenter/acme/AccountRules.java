package pivm.engine.kinds.datacenter.acme;

import java.util.List;
import java.util.Map;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectRunChanges;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.UndoRemainder;

/** An account lives at its certificate authority, which keeps only some of what it was sent. */
final class AccountRules implements CollectionRules {
  static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

  /** Let's Encrypt stores no contacts, and terms and binding only matter for registering. */
  @Override
  public boolean accepts(String field, Setting declared, Map<String, String> values) {
    return field.equals("contact") ? !values.containsKey(field) : !field.equals("directory");
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    String directory = change.after().getOrDefault("directory", LETS_ENCRYPT);
    if (change.removes()) {

      review.risk("deactivate {} at its certificate authority for good", "the account");
    } else if (change.action() == ChangeAction.CREATE
        && directory.contains(".api.letsencrypt.org/")
        && !change.after().containsKey("tos_url")) {
      review.block(
          "Let's Encrypt requires you to accept its terms of service; read them, and set tos_url to their URL, which this shows on a node: pvesh get /cluster/acme/meta");
    }
  }

  @Override
  public List<UndoRemainder> lasting(ObjectRunChanges done) {
    return done.lostIfRemoved(
        "the former account stays deactivated, so a new one is registered", "");
  }
}
