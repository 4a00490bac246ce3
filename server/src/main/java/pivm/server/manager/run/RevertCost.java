package pivm.server.manager.run;

import java.util.Collection;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/** Says whether a running guest takes its old values back without a restart. */
final class RevertCost {
  /** Returns an empty text if only the revert's plan can tell. */
  static String of(@Nullable ObservedGuest guest, Collection<FieldChange> made) {
    GuestConfig config = guest == null || !guest.running() ? null : guest.config();
    if (guest == null || config == null || made.isEmpty()) {
      return "";
    }
    boolean restarts = false;
    for (FieldChange field : made) {
      GuestKey key = GuestKeys.of(guest.type()).find(field.path());
      if (key == null) {
        return "";
      }
      EffectTable.Row row = EffectTable.row(config, field.path(), field.to(), field.from());
      restarts |= row != null && row.when() != EffectTable.When.AT_ONCE;
    }
    return restarts ? "needs a restart" : "no restart";
  }

  private RevertCost() {}
}
