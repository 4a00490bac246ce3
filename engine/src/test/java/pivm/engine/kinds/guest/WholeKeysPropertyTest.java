package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.kinds.guest.adopt.GuestImport.Form;
import pivm.engine.kinds.guest.compare.OmittedParts;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.RandomGuestConfigs;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.config.ProxmoxWrittenParts;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.SubKey;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/**
 * Removing any part of a declared key removes it from the guest, and the next plan is empty. {@code
 * -Dpivm.seed=N} repeats one guest.
 */
final class WholeKeysPropertyTest {
  private static final int CASES = 60;

  /** A part of a guest's key. */
  private record Part(String name, GuestKey key, String part) {
    @Override
    public String toString() {
      return name + "." + part;
    }
  }

  @Test
  void everyPartThatIsTakenOutOfAnEntryIsTakenAway() {
    Long given = Long.getLong("pivm.seed");
    long first = given == null ? 1 : given;
    List<String> failures = new ArrayList<>();
    int tried = 0;
    for (long seed = first; seed < first + (given == null ? CASES : 1); seed++) {
      var found = new RandomFoundGuest(seed);
      for (Part part : parts(found)) {
        try {
          tried += isTakenAway(found, part) ? 1 : 0;
        } catch (AssertionError | RuntimeException failure) {
          failures.add("-Dpivm.seed=%s, %s: %s".formatted(seed, part, failure.getMessage()));
        }
      }
    }
    assertThat(failures.stream().limit(5).toList()).as("%s failed", failures.size()).isEmpty();
    assertThat(tried).isGreaterThan(given == null ? 100 : 0);
  }

  private static List<Part> parts(RandomFoundGuest found) {
    List<Part> parts = new ArrayList<>();
    GuestConfig config = guest(observe(proxmox(found)), found).config();
    Objects.requireNonNull(config)
        .values()
        .forEach((name, text) -> {
          GuestKey key = GuestKeys.of(found.type()).find(name);
          if (key == null || key.parts().isEmpty() || name.startsWith("unused")) {
            return;
          }
          var meant = ValueComparison.normalParts(key, text).keySet();
          if (PropertyString.parseLeniently(key, text).values().keySet().stream()
              .anyMatch(part -> part.startsWith("bps"))) {
            // Proxmox rejects this together with the limit in MiB.
            return;
          }
          for (String part : PropertyString.parseLeniently(key, text).values().keySet()) {
            SubKey known = key.parts().get(part);
            if (known != null
                && !known.required()
                && meant.contains(part)
                && !ProxmoxWrittenParts.of(key).contains(part)) {
              parts.add(new Part(name, key, part));
            }
          }
        });
    return parts;
  }

  /**
   * @return false if Proxmox doesn't allow the value without the part
   */
  private static boolean isTakenAway(RandomFoundGuest found, Part part) {
    SimulatedProxmox proxmox = proxmox(found);
    Inventory before = observe(proxmox);
    ObservedGuest guest = guest(before, found);
    GuestConfig config = Objects.requireNonNull(guest.config());
    if (("1".equals(config.value("protection")) && part.key().holdsVolume())
        || !config.values().keySet().containsAll(BootDevices.of(config.value("boot")))) {
      return false;
    }
    String text = Objects.requireNonNull(config.value(part.name()));
    String less = PropertyString.parseLeniently(part.key(), text).with(part.part(), null).print();
    if ((part.name().equals("machine") && !RandomGuestConfigs.isAllowedMachine(less))
        || !found.usable(part.name(), less).equals(less)
        // The simulator doesn't know the names of a linked clone's volumes.
        || less.contains("base-9000-")
        || (part.key().base().equals("dev") && !less.contains("/dev/"))
        || (found.type() == GuestType.LXC && part.part().equals("bridge"))) {
      return false;
    }
    var values = new TreeMap<>(config.values());
    values.put(part.name(), less);
    String manifest =
        ManifestWriter.manifest(
            List.of(
                GuestImport.entry(
                        guest.withConfig(GuestConfig.of(found.type(), values)),
                        before.cluster(),
                        Form.COMPLETE)
                    .json()));
    ReadManifest<DesiredState> read = ManifestReader.read("whole.json", manifest);
    if (less.isEmpty()
        || read.hasErrors()
        || !read.value().guests().getFirst().doubts().isEmpty()) {
      return false;
    }
    Plan plan = plan(read, before, found);
    boolean named =
        plan.changes().stream()
            .flatMap(change -> change.fields().stream())
            .anyMatch(field -> isGone(part, field.to()) && field.path().startsWith(part.name()));
    assertThat(plan.obstacles()).isEmpty();
    if (plan.steps().isEmpty()
        && OmittedParts.isShort(read.value().guests().getFirst(), part.name())) {
      return false;
    }
    assertThat(named).as("%s -> %s: %s", text, less, plan).isTrue();
    for (Step step : plan.steps()) {
      String task =
          proxmox
              .call(
                  new OperationCalls(_ -> "")
                      .of((Operation.Call) step.operation(), step.node(), null))
              .asText();
      if (task != null) {
        assertThat(proxmox.cluster().await(task)).isEqualTo("OK");
      }
    }
    Inventory after = observe(proxmox);
    String now = Objects.requireNonNull(guest(after, found).config()).value(part.name());
    String left = PropertyString.parseLeniently(part.key(), String.valueOf(now)).get(part.part());
    assertThat(isGone(part, left)).as("%s", now).isTrue();
    assertThat(plan(read, after, found).changes()).isEmpty();
    return true;
  }

  /** The import of a volume that isn't backed up spells that out. */
  private static boolean isGone(Part part, @Nullable String value) {
    return value == null || (part.toString().matches("mp\\d+\\.backup") && value.equals("0"));
  }

  private static Plan plan(
      ReadManifest<DesiredState> read, Inventory inventory, RandomFoundGuest found) {
    return new Planner(List.of(new GuestPlanner()))
        .plan(read.value(), inventory, PlanOptions.defaults().with(Base.complete(found.vmid())));
  }

  private static ObservedGuest guest(Inventory inventory, RandomFoundGuest found) {
    return Objects.requireNonNull(inventory.guest(found.vmid()));
  }

  private static Inventory observe(SimulatedProxmox proxmox) {
    proxmox.sleep(Duration.ofSeconds(30));
    return Observer.over(proxmox).observe(ObservationRequest.everything());
  }

  private static SimulatedProxmox proxmox(RandomFoundGuest found) {
    SimulatedCluster cluster =
        SimulatedCluster.builder()
            .nodes("pve-1", "pve-2")
            .storage("zfs", "zfspool", SimulatedCluster.options("pool", "tank"), 1L << 42)
            .storage("nfs", "nfs", SimulatedCluster.options("shared", "1"), 1L << 42)
            .file("local", "iso", "debian-13.1.iso", "iso", 700L << 20)
            .file("local", "snippets", "hook.pl", "snippet", 100)
            .file("nfs", "snippets", "user.yaml", "snippet", 100)
            .guest(
                Kind.QEMU,
                999,
                "pve-1",
                "name: other\nscsi0: nfs:999/vm-999-disk-0.qcow2,size=8G",
                false)
            .guest(
                found.type() == GuestType.QEMU ? Kind.QEMU : Kind.LXC,
                found.vmid(),
                "pve-1",
                found.text(),
                false)
            .build();
    return new SimulatedProxmox(cluster, null);
  }
}
