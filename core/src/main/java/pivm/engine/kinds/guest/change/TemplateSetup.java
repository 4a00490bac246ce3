package pivm.engine.kinds.guest.change;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.DueWork;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.engine.model.plan.PlanOptions;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/** Turns a new guest into a template after it has run its setup. */
public final class TemplateSetup {
  private TemplateSetup() {}

  /**
   * Adds the steps that follow the setup.
   *
   * @param memory what the running guest takes, in bytes
   */
  public static void finish(
      DesiredGuest entry,
      GuestConfig config,
      long memory,
      PlanOptions options,
      StepChain chain,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    GuestType type = entry.type();
    int vmid = entry.vmid();
    var values = new TreeMap<>(config.values());
    values.putAll(Setting.values(entry.settings()));
    if (type == GuestType.QEMU && !GuestAgent.on(GuestConfig.of(type, values))) {
      obstacles.add(
          new Obstacle(
              entry.asSubject(),
              "a template's setup needs the guest agent, which tells when it has ended; add \"options\": {\"agent\": 1}"));
    }
    chain.add("seal", new SetupSeal(type, vmid), ChangeEffect.NONE);
    chain.add(
        "shutdown",
        new Operation.Shutdown(type, vmid, options.shutdownTimeoutSeconds()),
        ChangeEffect.NONE,
        -memory,
        Set.of());
    chain.add("template", new Operation.ConvertToTemplate(type, vmid), ChangeEffect.NONE);
    var set = new TreeMap<String, Setting>();
    var delete = new TreeSet<String>();
    if (DueWork.finished(entry, config.value(DueWork.KEY)) instanceof Setting.Value own) {
      set.put(DueWork.KEY, own);
    } else {
      delete.add(DueWork.KEY);
    }
    chain.add("describe", new Operation.Configure(type, vmid, set, delete), ChangeEffect.NONE);
    fields.add(
        new FieldChange(
            "template",
            null,
            "1",
            ChangeEffect.NONE,
            "after its setup, without its machine id and host keys"));
  }
}
