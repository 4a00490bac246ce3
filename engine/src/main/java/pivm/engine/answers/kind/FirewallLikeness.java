package pivm.engine.answers.kind;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.ManifestTexts;

/** The firewall of a new guest that is modelled on a declared one. */
public final class FirewallLikeness {
  private FirewallLikeness() {}

  /**
   * Returns the fields that give a new entry the model's firewall: what its entry declares, and the
   * rest as Proxmox has it. The {@code ipfilter} sets are left out, since they hold the model's
   * addresses.
   *
   * @throws PivmException if the firewall can't be read or copied
   */
  public static SequencedMap<String, String> of(ClusterSession manager, DesiredGuest model) {
    FirewallImport present = new FirewallAdoption(manager).read(FirewallScope.guest(model.vmid()));
    DeclaredFirewall declared = model.firewall();
    FirewallConfig config =
        FirewallParts.taking(present.config(), declared.config(), declared.parts());
    var fields = new LinkedHashMap<String, String>();
    if (config.equals(FirewallConfig.EMPTY)) {
      return fields;
    }
    var sets = new HashMap<>(config.ipsets());
    sets.keySet().removeIf(name -> name.startsWith("ipfilter-net"));
    Consumer<String> refuse =
        part -> {
          throw ManifestTexts.refused(ExitCode.FAILED, "PIVM can't copy the " + part + ".", "");
        };
    var copy =
        new FirewallImport(
            present.owner(),
            config.withIpsets(sets),
            fromDefaults(manager, model),
            declared.cards() || present.filtered());
    for (String field : copy.all(refuse, refuse)) {
      String[] parts = field.split("=", 2);
      fields.put(DeclaredFirewall.path(parts[0]), parts[1]);
    }
    return fields;
  }

  /** Returns what a new entry inherits anyway, and therefore doesn't have to repeat. */
  private static DeclaredFirewall fromDefaults(ClusterSession manager, DesiredGuest model) {
    var trial = new ManifestTexts(manager.workspace());
    trial.apply(new ManifestChange.RemoveGuests(model.vmid()));
    trial.apply(
        new ManifestChange.AddGuest(
            model.vmid(), List.of("type=" + model.type().manifestName(), "template=EXISTING")));
    DesiredGuest bare = trial.guests().guest(model.vmid());
    return bare == null ? DeclaredFirewall.NONE : bare.firewall();
  }
}
