package pivm.engine.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.model.backup.GuestJobs;
import pivm.engine.model.backup.Retention;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.ConfiguredMemory;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.prediction.PredictedState;
import pivm.proxmox.config.GuestConfig;

/**
 * Compares the state that was predicted for a run with the state that is observed after it, in
 * every part that a question reads. Parts that the prediction calls unknown are left out.
 */
public final class PredictionCheck {
  private PredictionCheck() {}

  /** Call this after all steps of the plan that aren't blocked have succeeded. */
  public static void verify(PlanningResult run, Observer observer) {
    List<Step> steps =
        run.plan().steps().stream()
            .filter(step -> !run.reviewed().blockedSteps().contains(step.id()))
            .toList();
    Inventory predicted = PredictedState.after(run.inventory(), steps, run.request().now());
    var vmids = new TreeSet<Integer>();
    steps.stream().filter(Step::onGuest).forEach(step -> vmids.add(step.vmid()));
    Inventory observed =
        observer.details(
            observer.observe(ObservationRequest.of(vmids)),
            PlanningNeeds.snapshotsOf(vmids).and(PlanningNeeds.power(vmids)));
    for (int vmid : vmids) {
      Map<String, Object> expected = facts(predicted, vmid);
      Map<String, Object> actual = facts(observed, vmid);
      actual.keySet().retainAll(expected.keySet());
      assertThat(actual)
          .as("guest %d after %s", vmid, steps.stream().map(Step::operation).toList())
          .isEqualTo(expected);
    }
    for (Step step : steps) {
      if (step.operation() instanceof ObjectOperation write) {
        assertThat(facts(observed, write)).as("%s", write).isEqualTo(facts(predicted, write));
      }
    }
  }

  private static Map<String, Object> facts(Inventory state, int vmid) {
    var facts = new TreeMap<String, Object>();
    ObservedGuest guest = state.guest(vmid);
    facts.put("exists", guest != null);
    facts.put("listed in a job", state.cluster().listedForBackup(vmid));
    facts.put(
        "replication",
        state.cluster().replicationOf(vmid).stream()
            .filter(ReplicationJob::enabled)
            .map(ReplicationJob::target)
            .sorted()
            .toList());
    if (guest == null) {
      return facts;
    }
    facts.put("node", guest.node());
    facts.put("running", guest.running());
    facts.put("template", guest.template());
    facts.put("pool", String.valueOf(guest.pool()));
    facts.put("ha", guest.ha() == null ? "" : guest.ha().state());
    facts.put("ha rules", state.cluster().haRulesOf(OperationCalls.serviceId(guest.type(), vmid)));
    facts.put(
        "jobs", GuestJobs.of(state, guest).jobs().stream().map(BackupJob::id).sorted().toList());
    if (guest.snapshots() != null) {
      facts.put("snapshots", guest.snapshots().stream().map(Snapshot::name).sorted().toList());
    }
    if (guest.config() != null) {
      addConfig(GuestConfig.of(guest.type(), guest.config().nextValues()), facts);
    }
    return facts;
  }

  private static void addConfig(GuestConfig config, Map<String, Object> facts) {
    StartNeeds needs = StartNeeds.of(config);
    facts.put(
        "needs",
        needs.items().stream()
            .map(one -> one.key() + " " + one.sort() + " " + one.name())
            .sorted()
            .toList());
    facts.put("cpus", needs.cpus());
    facts.put("protected", config.isProtected());
    facts.put(
        "backed up",
        GuestDisk.of(config).stream().filter(GuestDisk::inBackup).map(GuestDisk::key).toList());
    if (config.value("memory") != null) {
      facts.put("memory", String.valueOf(ConfiguredMemory.bytes(config.value("memory"))));
    }
  }

  private static List<Object> facts(Inventory state, ObjectOperation write) {
    Storage storage = write.isOfStorage() ? state.storage(write.id()) : null;
    BackupJob job = write.isOfBackupJob() ? state.cluster().backups().job(write.id()) : null;
    if (storage != null) {
      return List.of(
          storage.type(),
          storage.content(),
          storage.enabled(),
          storage.shared(),
          storage.nodes(),
          retention(storage.fields()));
    }
    return job == null
        ? List.of()
        : List.of(
            job.selection(), job.schedule(), job.storage(), job.prunes(), retention(job.fields()));
  }

  private static String retention(Map<String, String> fields) {
    return String.valueOf(Retention.read(fields.get(Retention.FIELD)));
  }
}
