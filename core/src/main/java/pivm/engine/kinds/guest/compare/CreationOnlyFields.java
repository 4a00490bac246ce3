package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.EffectTable;

/** The fields of an entry that Proxmox keeps no trace of, so that they can't be compared. */
public final class CreationOnlyFields {
  private static final String KEYS = "ssh-public-keys";
  private static final String PASSWORD = "password";

  private CreationOnlyFields() {}

  /** Returns those that have got a new value, which a guest that exists doesn't get. */
  public static List<String> changed(DesiredGuest was, DesiredGuest now) {
    List<String> fields = new ArrayList<>();
    if (!now.origin().equals(was.origin()) && !(now.origin() instanceof Origin.Existing)) {
      fields.add("template");
    }
    if (isNew(was, now, KEYS)) {
      fields.add("ssh_keys");
    }
    if (isNew(was, now, PASSWORD)) {
      fields.add(PASSWORD);
    }
    if (now.setup() != null && !now.setup().equals(was.setup())) {
      fields.add("setup");
    }
    if (now.node() != null && !now.node().equals(was.node())) {
      fields.add("node");
    }
    fields.removeIf(field -> EffectTable.atCreation(now, field) == null);
    return fields;
  }

  private static boolean isNew(DesiredGuest was, DesiredGuest now, String parameter) {
    Setting value = now.creation().get(parameter);
    return value != null && !Objects.equals(value, was.creation().get(parameter));
  }
}
