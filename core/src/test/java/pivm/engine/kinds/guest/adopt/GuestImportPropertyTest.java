package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.GuestPlanner;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.kinds.guest.adopt.GuestImport.Form;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Clusters;
import pivm.engine.model.inventory.ConfigFingerprint;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Node;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.edit.ManifestWriter;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.model.plan.Planner;
import pivm.engine.testing.RandomGuestConfigs;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

@Tag("random")
final class GuestImportPropertyTest {
  private static final int CASES = 2000;

  private static final Cluster CLUSTER =
      Clusters.plain(
          null, "9.2.11", true, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false);

  /** Keys that an entry never contains, or only under another name. */
  private static final Set<String> ELSEWHERE =
      Set.of("vmgenid", "cipassword", "lxc", "template", "name", "rootfs", "ciuser");

  @Test
  void everyKeyThatHoldsAfterTheNextStopIsDeclared() {
    var configs = RandomGuestConfigs.seeded();
    for (int i = 0; i < CASES; i++) {
      ObservedGuest guest = configs.guest();
      GuestConfig config = guest.config();
      if (config == null) {
        throw new AssertionError(configs);
      }
      Json.Obj entry = GuestImport.entry(guest, CLUSTER, Form.COMPLETE).json();
      Set<String> declared = new TreeSet<>(entry.members().keySet());
      declared.addAll(entry.get("options").asObject().members().keySet());
      declared.addAll(entry.get("cloud_init").asObject().members().keySet());
      if (entry.has("storage")) {
        declared.add("scsi0");
      }

      Set<String> expected = new TreeSet<>(config.nextValues().keySet());
      expected.removeAll(ConfigFingerprint.BOOKKEEPING);
      expected.removeAll(ELSEWHERE);

      assertThat(declared).as("%s: %s", configs, config).containsAll(expected);
    }
  }

  @Test
  void noEntryHoldsAPasswordOrAVolumeNameOfTheGuestsOwn() {
    var configs = RandomGuestConfigs.seeded();
    for (int i = 0; i < CASES; i++) {
      ObservedGuest guest = configs.guest();
      Json.Obj entry = GuestImport.entry(guest, CLUSTER, Form.COMPLETE).json();
      var text = new StringBuilder();
      entry.members().forEach((key, value) -> text.append(key).append(JsonText.write(value)));
      entry
          .get("options")
          .asObject()
          .members()
          .forEach((key, value) -> {
            if (!key.startsWith("unused")) {
              assertThat(String.valueOf(value.asText()))
                  .as("%s: %s", configs, key)
                  .doesNotContain("vm-" + guest.vmid() + "-disk");
            }
          });

      assertThat(text.toString()).as(configs.toString()).doesNotContain("*****");
    }
  }

  @Test
  void planningAfterImportIsEmpty() {
    var configs = RandomGuestConfigs.seeded();
    for (int i = 0; i < CASES; i++) {
      ObservedGuest guest = configs.guest();
      for (Form form : Form.values()) {
        String manifest =
            ManifestWriter.manifest(List.of(GuestImport.entry(guest, CLUSTER, form).json()));
        ReadManifest<DesiredState> read = ManifestReader.read("imported.json", manifest);

        assertThat(read.hasErrors())
            .as("%s: %s\n%s\n%s", configs, guest.config(), manifest, read.findings())
            .isFalse();

        Plan plan = plan(read.value(), guest);

        assertThat(plan.isEmpty())
            .as("%s: %s\n%s\n%s", configs, guest.config(), manifest, plan)
            .isTrue();
        assertThat(plan.unknown().isEmpty()).isNotEqualTo(guest.unfinished());
        assertThat(reported(plan)).as("%s: %s\n%s", configs, guest.config(), manifest).isEmpty();
      }
    }
  }

  @Test
  void aGuestWithAPendingNameAndCardIsStillItsEntrysGuest() {
    PlanningWorld world = PlanningWorld.standard();
    world.runningContainer(
        210, "hostname: old\nhostname> web\nnet0> name=eth0,hwaddr=BC:24:11:00:00:01");
    ObservedGuest guest = Objects.requireNonNull(world.inventory().guest(210));
    String manifest =
        ManifestWriter.manifest(List.of(GuestImport.entry(guest, CLUSTER, Form.COMPLETE).json()));
    DesiredGuest entry = ManifestReader.read("imported.json", manifest).value().guests().getFirst();
    assertThat(PlanOptions.defaults().match(entry, guest).fate().mayBeAnother()).isFalse();
  }

  private static List<String> reported(Plan plan) {
    return plan.changes().stream()
        .flatMap(change -> change.fields().stream())
        .filter(field -> field.effect() == ChangeEffect.REPORTED)
        .map(FieldChange::path)
        .toList();
  }

  @Test
  @Tag("long")
  void whateverSomebodyAddsToAnImportedGuestIsTold() {
    var configs = RandomGuestConfigs.seeded();
    int told = 0;
    for (int i = 0; i < CASES; i++) {
      ObservedGuest guest = configs.guest();
      GuestConfig config = guest.config();
      if (config == null || guest.unfinished()) {
        continue;
      }
      String manifest =
          ManifestWriter.manifest(List.of(GuestImport.entry(guest, CLUSTER, Form.COMPLETE).json()));
      DesiredState desired = ManifestReader.read("imported.json", manifest).value();
      for (GuestKey key : GuestKeys.of(guest.type()).all()) {
        String name = key.numbered() ? key.base() + key.lastIndex() : key.pattern();
        String value = configs.value(guest.type(), name, guest.vmid());
        if (value == null
            || config.next(name) != null
            || config.value(name) != null
            || NOT_ADDED.contains(key.base())
            || ConfigFingerprint.BOOKKEEPING.contains(name)
            || saysNothing(key, value)) {
          continue;
        }
        var values = new TreeMap<>(config.values());
        values.put(name, value);
        ObservedGuest changed =
            guest.withConfig(
                new GuestConfig(guest.type(), values, config.pending(), config.digest()));
        Plan plan = plan(desired, changed);
        boolean all =
            plan.changes().stream()
                .flatMap(change -> change.fields().stream())
                .anyMatch(field -> field.path().split("\\.", 2)[0].equals(name));
        assertThat(all || !plan.obstacles().isEmpty())
            .as("%s: %s: %s\n%s\n%s", configs, name, value, manifest, plan)
            .isTrue();
        told++;
      }
    }
    assertThat(told).isGreaterThan(CASES);
  }

  /**
   * Internal marks of Proxmox, an old name of ide2, keys that can't be declared, and those that
   * always exist.
   */
  private static final Set<String> NOT_ADDED =
      Set.of("unused", "cdrom", "vmgenid", "cipassword", "template", "name", "hostname", "ostype");

  private static boolean saysNothing(GuestKey key, String value) {
    // Proxmox rejects a second cloud-init drive and generates a VM's UUIDs itself.
    return value.contains("cloudinit")
        || key.base().equals("smbios1")
        || (!key.numbered() && isDefault(key, value));
  }

  private static boolean isDefault(GuestKey key, String value) {
    return (ValueComparison.same(key, null, value)
        || (!key.parts().isEmpty() && ValueComparison.normalParts(key, value).isEmpty()));
  }

  private static Plan plan(DesiredState desired, ObservedGuest guest) {
    var nodes = new TreeMap<String, Node>();
    nodes.put(
        guest.node(),
        new Node(
            guest.node(), true, 64L << 30, 1L << 30, null, null, 0.1, 16, 60, null, null, null));
    var guests = new TreeMap<Integer, ObservedGuest>();
    guests.put(guest.vmid(), guest);
    var inventory =
        new Inventory(CLUSTER, nodes, guests, new TreeMap<>(), AccessRights.all(), List.of());
    return new Planner(List.of(new GuestPlanner()))
        .plan(desired, inventory, PlanOptions.defaults());
  }
}
