package pivm.engine.kinds.guest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.adopt.EntryUpdate;
import pivm.engine.kinds.guest.adopt.GuestImport;
import pivm.engine.kinds.guest.adopt.GuestImport.Form;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.OperationCalls;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.engine.testing.Seeds;
import pivm.engine.testing.SimulatedProxmox;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.simulator.SimulatedCluster;
import pivm.simulator.config.Kind;

/**
 * Importing, destroying and re-creating any guest restores it, except for volume names and values
 * that Proxmox generates. Importing it again after any change makes its entry match. {@code
 * -Dpivm.cases=N} tests N new guests, {@code -Dpivm.seed=N} repeats one.
 */
@Tag("random")
final class ImportRoundTripPropertyTest {
  private static final int USUAL_CASES = 150;
  private static final long USUAL_SEED = 1;
  private static final int MOST_SHOWN = 8;

  private static final Pattern MADE_ANEW = Pattern.compile("smbios1|net\\d+[.](macaddr|hwaddr)");

  /** For new Windows VMs, Proxmox adds a version to these machine types. */
  private static final Set<String> UNPINNED = Set.of("pc", "q35", "virt");

  @Test
  void everyGuestComesBackAsItWas() {
    holdsFor(ImportRoundTripPropertyTest::comesBack);
  }

  @Test
  void anEntryFollowsItsGuestThroughAnyManualChange() {
    holdsFor(ImportRoundTripPropertyTest::follows);
  }

  private static void holdsFor(LongConsumer property) {
    Long given = Long.getLong("pivm.seed");
    Integer asked = Integer.getInteger("pivm.cases");
    int cases = given != null ? 1 : asked == null ? USUAL_CASES : asked;
    long first = Seeds.or(USUAL_SEED);
    List<String> failures = new ArrayList<>();
    for (long seed = first; seed < first + cases; seed++) {
      try {
        property.accept(seed);
      } catch (AssertionError | RuntimeException failure) {
        failures.add(
            "-Dpivm.seed=%s: %s\n%s"
                .formatted(seed, failure.getMessage(), new RandomFoundGuest(seed).text()));
      }
    }
    assertThat(failures.stream().limit(MOST_SHOWN).toList())
        .as("%s of %s cases failed", failures.size(), cases)
        .isEmpty();
  }

  private static void comesBack(long seed) {
    var found = new RandomFoundGuest(seed);
    SimulatedCluster cluster = cluster(found);
    var proxmox = new SimulatedProxmox(cluster, null);
    Inventory before = observe(proxmox);
    ObservedGuest was = Objects.requireNonNull(before.guest(found.vmid()));
    String manifest = manifest(was, before, found.type());
    destroy(was, proxmox);
    apply(plan(read(manifest), observe(proxmox)), proxmox);
    Inventory after = observe(proxmox);
    ObservedGuest is = Objects.requireNonNull(after.guest(found.vmid()));

    assertThat(fields(plan(read(manifest), after))).isEmpty();
    assertThat(fields(plan(read(manifest(is, after, found.type())), before))).isEmpty();
    assertThat(keysOfEither(is, was)).isEmpty();
  }

  private static void follows(long seed) {
    var first = new RandomFoundGuest(seed);
    Inventory before = observe(new SimulatedProxmox(cluster(first), null));
    String manifest =
        manifest(Objects.requireNonNull(before.guest(first.vmid())), before, first.type());
    Inventory after = observe(new SimulatedProxmox(cluster(first.changedByHand()), null));

    EntryUpdate.Result result =
        new EntryUpdate(
                Objects.requireNonNull(after.guest(first.vmid())),
                after,
                KnownKeys.builtIn(),
                path -> {
                  throw new IOException("there is no file " + path);
                },
                ImportedFields.OfObject.ALL,
                null)
            .in(manifest);

    assertThat(result.left()).as(result.text()).isEmpty();
    assertThat(plan(read(result.text()), after).steps()).as(result.text()).isEmpty();
  }

  private static List<String> fields(Plan plan) {
    return plan.changes().stream()
        .flatMap(change -> change.fields().stream())
        .filter(field -> field.from() != null || !MADE_ANEW.matcher(field.path()).matches())
        .filter(field ->
            !(field.path().equals("machine") && UNPINNED.contains(String.valueOf(field.from()))))
        .map(field -> field.path() + ": " + field.from() + " -> " + field.to())
        .toList();
  }

  private static Set<String> keysOfEither(ObservedGuest one, ObservedGuest other) {
    Set<String> common = keys(one);
    common.retainAll(keys(other));
    Set<String> all = keys(one);
    all.addAll(keys(other));
    all.removeAll(common);
    return all;
  }

  private static Set<String> keys(ObservedGuest guest) {
    var keys = new TreeSet<>(Objects.requireNonNull(guest.config()).values().keySet());
    keys.removeAll(List.of("meta", "vmgenid", "smbios1", "cipassword"));
    keys.removeIf(key -> key.startsWith("unused"));
    return keys;
  }

  private static SimulatedCluster cluster(RandomFoundGuest found) {
    return SimulatedCluster.builder()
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
  }

  private static Inventory observe(SimulatedProxmox proxmox) {
    proxmox.sleep(Duration.ofSeconds(30));
    return Observer.over(proxmox).observe(ObservationRequest.everything());
  }

  /** Adds a template, since an adopted guest is never created. */
  private static String manifest(ObservedGuest guest, Inventory inventory, GuestType type) {
    String manifest =
        ManifestWriter.manifest(
            List.of(GuestImport.entry(guest, inventory.cluster(), Form.COMPLETE).json()));
    return type == GuestType.LXC
        ? manifest.replace(
            "local:vztmpl/EXISTING", "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst")
        : manifest.replace("\"template\": \"local:iso/EXISTING\",", "");
  }

  private static DesiredState read(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("imported.json", manifest);
    assertThat(read.hasErrors()).as(read.findings().toString()).isFalse();
    return read.value();
  }

  private static Plan plan(DesiredState desired, Inventory inventory) {
    Plan plan =
        new Planner(List.of(new GuestPlanner())).plan(desired, inventory, PlanOptions.defaults());
    assertThat(plan.obstacles()).isEmpty();
    assertThat(plan.unknown()).isEmpty();
    return plan;
  }

  private static void destroy(ObservedGuest guest, SimulatedProxmox proxmox) {
    String path = "/nodes/" + guest.node() + "/" + guest.type().apiName() + "/" + guest.vmid();
    send(ApiCall.put(path + "/config").with("protection", false), proxmox);
    send(ApiCall.delete(path).with("purge", true), proxmox);
  }

  private static void apply(Plan plan, SimulatedProxmox proxmox) {
    for (Step step : plan.steps()) {
      send(
          new OperationCalls(_ -> "").of((Operation.Call) step.operation(), step.node(), null),
          proxmox);
    }
  }

  private static void send(ApiCall call, SimulatedProxmox proxmox) {
    String task = proxmox.call(call).asText();
    if (task != null) {
      assertThat(proxmox.cluster().await(task)).isEqualTo("OK");
    }
  }
}
