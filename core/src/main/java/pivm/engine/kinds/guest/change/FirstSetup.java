package pivm.engine.kinds.guest.change;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.GuestSetup;
import pivm.engine.model.operation.HealthOperation;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Obstacle;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Plans a guest's setup: packages and scripts to run after its first start. If the entry declares a
 * health check, the setup is complete when the check passes.
 */
public final class FirstSetup {

  /**
   * Adds the setup after the step that starts the guest.
   *
   * @param config the guest's config at that time; null if not known
   */
  public static void plan(
      DesiredGuest guest,
      @Nullable GuestConfig config,
      StepChain chain,
      List<FieldChange> fields,
      List<Obstacle> obstacles) {
    GuestSetup setup = guest.setup();
    if (setup == null) {
      return;
    }
    if (setup.isScriptMissing()) {
      obstacles.add(
          new Obstacle(
              guest.asSubject(),
              "its setup.script "
                  + setup.script()
                  + " can't be read; create the file, or remove the script from the entry"));
      return;
    }
    chain.add(
        "setup", SetupOperation.of(guest.type(), guest.vmid(), setup, false), ChangeEffect.NONE);
    fields.add(
        new FieldChange(
            "setup", null, words(setup), ChangeEffect.NONE, unseen(guest.type(), config)));
    check(guest, config, chain, fields);
  }

  /** Adds the entry's health check, if it can be run. */
  static void check(
      DesiredGuest guest, @Nullable GuestConfig config, StepChain chain, List<FieldChange> fields) {
    GuestHealth health = guest.health();
    if (health != null
        && (guest.type() == GuestType.LXC || (config != null && GuestAgent.on(config)))) {
      chain.add(
          "health", new HealthOperation(guest.type(), guest.vmid(), health), ChangeEffect.NONE);
      fields.add(new FieldChange("health", null, health.words()));
    }
  }

  public static List<FieldChange> shown(GuestSetup setup) {
    return List.of(new FieldChange("setup", null, words(setup)));
  }

  private static String unseen(GuestType type, @Nullable GuestConfig config) {
    return type == GuestType.LXC || config == null || GuestAgent.on(config)
        ? ""
        : "the result can't be checked without the guest agent; to enable it, add \"options\": {\"agent\": 1}";
  }

  /** Describes the setup: {@code install nginx, run setup/web.sh}. */
  private static String words(GuestSetup setup) {
    String packages = "install " + String.join(" ", setup.packages());
    String script = "run " + setup.script();
    return setup.script() == null
        ? packages
        : setup.packages().isEmpty() ? script : packages + ", " + script;
  }

  private FirstSetup() {}
}
