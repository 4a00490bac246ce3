package pivm.engine.run;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import pivm.engine.model.manifest.SecretReader;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Rail;
import pivm.engine.rails.Verdict;
import pivm.engine.store.secret.SecretUnavailable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.config.Variables;

/** Puts the values of {@link SecretVariables} into a call, right before it is sent. */
public record VariableFiller(Proxmox proxmox, SecretReader secrets) {

  /**
   * Proxmox only takes all variables at once, so the secrets that stay are read from the container.
   * The call's digest guards against an edit in between.
   *
   * @throws RuntimeException if a value is missing; the message says what to do
   */
  ApiCall filled(ApiCall call, Operation.Call operation) {
    if (!(operation instanceof Operation.Configure change)
        || !SecretVariables.areIn(change.set())) {
      return call;
    }
    Variables present =
        Variables.parse(proxmox.call(ApiCall.get(call.path())).asObject().text(Variables.KEY));
    Variables all =
        change.set().containsKey(Variables.KEY) ? SecretVariables.listed(change.set()) : present;
    SortedMap<String, SecretReference> sent = SecretVariables.in(change.set());
    ApiCall hiding = call;
    for (var one : sent.entrySet()) {
      all =
          all.withSecret(
              one.getKey(),
              SecretVariables.stamp(one.getValue()),
              read(change.vmid(), one.getKey(), one.getValue()));
    }
    for (var one : all.stamps().entrySet()) {
      String name = one.getKey();
      if (!all.values().containsKey(name)) {
        continue;
      }
      String value = (sent.containsKey(name) ? all : present).values().get(name);
      if (value == null
          || !(sent.containsKey(name) || one.getValue().equals(present.stamps().get(name)))) {
        throw new IllegalStateException(
            "the container doesn't have this secret for "
                + name
                + "; name its source in the entry's env, and apply that");
      }
      all = all.with(name, value);
      hiding = hiding.hiding(value);
    }
    return hiding.with(Variables.KEY, all.text());
  }

  /** Blocks the destruction of a guest whose successor couldn't get its secrets. */
  public List<Verdict> beforeRecreation(Plan plan) {
    List<Verdict> verdicts = new ArrayList<>();
    for (Step step : plan.steps()) {
      if (step.operation() instanceof Operation.Configure change
          && SecretVariables.areIn(change.set())) {
        for (Step end : plan.steps()) {
          if (end.vmid() == step.vmid() && end.operation().destroysGuest()) {
            try {
              SecretVariables.in(change.set())
                  .forEach((name, reference) -> read(step.vmid(), name, reference));
            } catch (SecretUnavailable missing) {
              verdicts.add(
                  Rail.DESTRUCTIVE.blocks(
                      end, "lxc " + step.vmid(), "can't be re-created: " + missing.getMessage()));
            }
          }
        }
      }
    }
    return verdicts;
  }

  private String read(int vmid, String name, SecretReference reference) {
    String value = secrets.read(reference, vmid, SecretVariables.key(name));
    if (!value.matches("[ -~]*[!-~]")) {
      throw new SecretUnavailable(
          reference,
          "Proxmox only keeps a variable intact if it is one line of ASCII that doesn't end in a space",
          "use another value, or encode it");
    }
    return value;
  }
}
