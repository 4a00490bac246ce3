package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.adopt.GuestImport.Form;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.testing.RandomGuestConfigs;
import pivm.proxmox.config.GuestConfig;

/**
 * Any guest can be adopted into a manifest with any defaults, even with keys and values that PIVM
 * doesn't know, or without a root disk.
 */
@Tag("long")
@Tag("random")
final class GuestAdoptionPropertyTest {
  private static final int CASES = 3000;
  private static final int MOST_SHOWN = 5;

  private static final Cluster CLUSTER =
      Clusters.plain(
          null, "9.2.11", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false);

  private static final List<String> ODD =
      List.of(
          "redhat",
          "-5",
          "1e9",
          "ä ö",
          "a=b,c=d",
          "Web, db;PROD",
          "\"quoted\" 'twice'",
          "\\",
          "0",
          "a:b:c",
          "local-lvm:-3",
          "local:12,size=-1G",
          "1.50",
          "{\"json\": [1]}",
          "07",
          "{vmid}",
          "a {{vmid-3:02}} b{vmid",
          "//",
          "%0A");

  private static final List<String> UNKNOWN_KEYS =
      List.of(
          "quantum", "quantum3", "net77", "sockets", "agent", "mp999", "scsi99", "odd_key", "x");

  private static final List<String> DEFAULTS =
      List.of(
          "\"memory\": 2048",
          "\"type\": \"vm\"",
          "\"hostname\": \"web-{vmid-100}\"",
          "\"swap\": 512",
          "\"cores\": 2",
          "\"cpu\": \"host\"",
          "\"storage\": \"local-lvm:8\"",
          "\"state\": \"running\"",
          "\"pool\": \"prod\"",
          "\"clone\": \"linked\"",
          "\"restart\": \"allowed\"",
          "\"node_policy\": \"pin\"",
          "\"net0\": \"virtio,bridge=vmbr0\"",
          "\"ssh_keys\": [\"ssh-ed25519 AAAA a\"]",
          "\"password\": {\"secret\": \"env:X\"}",
          "\"ha\": {\"state\": \"started\", \"max_restart\": 2}",
          "\"cloud_init\": {\"user\": \"ops\", \"ipconfig0\": \"ip=dhcp\"}",
          "\"options\": {\"onboot\": 1, \"nameserver\": \"1.1.1.1\", \"tags\": \"a;b\", \"arch\":"
              + " \"amd64\", \"unprivileged\": 1, \"ostype\": \"l26\", \"ciuser\": \"ops\","
              + " \"protection\": true}");

  private final RandomGuestConfigs configs = RandomGuestConfigs.seeded();
  private final Random random = new Random(configs.seed());

  @Test
  void planningAnAdoptedGuestIsEmptyWhateverItHoldsAndWhateverTheDefaultsSay() {
    List<String> failures = new ArrayList<>();
    for (int i = 0; i < CASES; i++) {
      try {
        adopt(i);
      } catch (AssertionError | RuntimeException failure) {
        failures.add(String.valueOf(failure.getMessage()));
      }
    }
    assertThat(failures.stream().limit(MOST_SHOWN)).as("%s failed", failures.size()).isEmpty();
  }

  private void adopt(int i) {
    ObservedGuest guest = odd(configs.guest());
    Form form = random.nextInt(4) == 0 ? Form.MINIMAL : Form.COMPLETE;
    Inventory inventory = inventory(guest);
    String before = manifest();
    var adoption = new GuestAdoption(List.of(guest), inventory, form);
    String text = adoption.into(before, KnownKeys.builtIn());
    String context = configs + " case " + i + "\n" + guest.config() + "\n" + text;

    ReadManifest<DesiredState> read = ManifestReader.read("imported.json", text);
    assertThat(read.hasErrors()).as("%s\n%s", read.findings(), context).isFalse();
    Plan plan =
        new Planner(List.of(new GuestPlanner()))
            .plan(read.value(), inventory, PlanOptions.defaults());

    assertThat(plan.obstacles()).as(context).isEmpty();
    if (!guest.isBeingCreated()) {
      assertThat(plan.unknown()).as(context).isEmpty();
      assertThat(plan.changes())
          .as(context)
          .allMatch(change -> change.action() == ChangeAction.PENDING);
      assertThat(adoption.readBack(text, KnownKeys.builtIn()).differing()).as(context).isEmpty();
    }
  }

  /** Text around the guests that must be kept, and random defaults. */
  private String manifest() {
    if (random.nextInt(3) == 0) {
      return "[]";
    }
    List<String> chosen = new ArrayList<>(DEFAULTS);
    Collections.shuffle(chosen, random);
    return "{\n  // ours\n  \"defaults\": {"
        + String.join(", ", chosen.subList(0, random.nextInt(chosen.size() + 1)))
        + "},\n  \"guests\": []\n}\n";
  }

  private ObservedGuest odd(ObservedGuest guest) {
    GuestConfig config = guest.config();
    if (config == null) {
      throw new AssertionError(configs);
    }
    var values = new TreeMap<>(config.values());
    for (String key : UNKNOWN_KEYS) {
      if (random.nextInt(6) == 0) {
        values.put(key, oddValue());
      }
    }
    for (String key : List.copyOf(values.keySet())) {
      if (random.nextInt(12) == 0 && !List.of("template", "lock", "lxc").contains(key)) {
        values.put(key, oddValue());
      }
    }
    var pending = new TreeMap<>(config.pending());
    if (random.nextInt(8) == 0) {
      values.remove("rootfs");
      pending.remove("rootfs");
    }
    return guest.withConfig(new GuestConfig(config.type(), values, pending, config.digest()));
  }

  private String oddValue() {
    return ODD.get(random.nextInt(ODD.size()));
  }

  private static Inventory inventory(ObservedGuest guest) {
    var nodes = new TreeMap<String, Node>();
    nodes.put(
        guest.node(),
        new Node(
            guest.node(), true, 64L << 30, 1L << 30, null, null, 0.1, 16, 60, null, null, null));
    var guests = new TreeMap<Integer, ObservedGuest>();
    guests.put(guest.vmid(), guest);
    return new Inventory(CLUSTER, nodes, guests, new TreeMap<>(), AccessRights.all(), List.of());
  }
}
