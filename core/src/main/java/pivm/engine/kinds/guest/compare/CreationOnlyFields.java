package pivm.engine.kinds.guest.compare;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestSetup;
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
    Map<String, String> fields = values(now);
    fields.entrySet().removeAll(values(was).entrySet());
    if (now.node() != null && !now.node().equals(was.node())) {
      fields.put("node", now.node());
    }
    return fields.keySet().stream()
        .filter(field -> EffectTable.atCreation(now, field) != null)
        .toList();
  }

  /** Returns a text for each one that an entry declares, in a fixed order. */
  static Map<String, String> values(DesiredGuest entry) {
    var values = new LinkedHashMap<String, String>();
    String template = template(entry.writtenOrigin());
    if (template != null) {
      values.put("template", template);
    }
    if (entry.creation().get(KEYS) instanceof Setting.Value keys) {
      values.put("ssh_keys", keys.text());
    }
    if (entry.creation().get(PASSWORD) instanceof Setting.Secret secret) {
      values.put(PASSWORD, secret.reference().shown() + " " + secret.reference().version());
    }
    GuestSetup setup = entry.setup();
    if (setup != null) {
      values.put("setup", setup.packages() + " " + setup.digest());
    }
    return values;
  }

  /** Every plan asks this, and linking a switch over types takes longer than a thousand calls. */
  @SuppressWarnings("IfChainToSwitch")
  private static @Nullable String template(Origin origin) {
    if (origin instanceof Origin.ContainerTemplate template) {
      return template.volume();
    } else if (origin instanceof Origin.DiskImage image) {
      return image.volume();
    } else if (origin instanceof Origin.Iso iso) {
      return iso.volume();
    } else if (origin instanceof Origin.Clone clone) {
      return clone.source() + " " + clone.linked();
    }
    return origin instanceof Origin.Named named ? named.name() + " " + named.linked() : null;
  }
}
