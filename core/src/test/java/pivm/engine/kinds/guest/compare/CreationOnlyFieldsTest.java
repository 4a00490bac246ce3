package pivm.engine.kinds.guest.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.schema.SchemaFields;

class CreationOnlyFieldsTest {
  private static final String KEY =
      "'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGwzZFcE3vIT2ZVEXHWiHF1ZqxSGWpTV5uBx0rd2Kg0j ops'";

  private static final Map<String, String> SAMPLES =
      Map.ofEntries(
          Map.entry("hostname", "'b'"),
          Map.entry("template", "901"),
          Map.entry("clone", "'linked'"),
          Map.entry("ssh_keys", KEY),
          Map.entry("password", "{'secret': 'env:A'}"),
          Map.entry("memory", "640"),
          Map.entry("swap", "64"),
          Map.entry("cores", "3"),
          Map.entry("sockets", "2"),
          Map.entry("cpu", "'host'"),
          Map.entry("storage", "'local-lvm:9'"),
          Map.entry("net[n]", "'name=eth0,bridge=vmbr1'"),
          Map.entry("state", "'stopped'"),
          Map.entry("options", "{'onboot': 1}"),
          Map.entry("cloud_init", "{'user': 'ops'}"),
          Map.entry("hook", "'hook.sh'"),
          Map.entry("lxc", "['lxc.cap.drop: sys_time']"),
          Map.entry("setup", "{'packages': ['nginx']}"),
          Map.entry("node", "'pve-02'"),
          Map.entry("pool", "'shop'"),
          Map.entry("firewall", "{'rules': ['IN SSH(ACCEPT)']}"),
          Map.entry("ha", "{'state': 'started'}"));

  /** These select values, or steer PIVM whenever it acts. */
  private static final Set<String> NO_VALUES =
      Set.of(
          "type",
          "vmid",
          "except",
          "profile",
          "image_updates",
          "health",
          "update",
          "needs",
          "node_policy",
          "restart",
          "immovable",
          "others",
          "ignore",
          "snapshot",
          "keep_snapshots");

  /** These are compared as parts of jobs. */
  private static final Set<String> OF_JOBS =
      Set.of("backup_job", "replicate", "replicate_schedule");

  private static DesiredState read(String field, String more) {
    boolean vm = Set.of("sockets", "cpu", "cloud_init", "clone").contains(field);
    String entry = "'type': '%s', 'vmid': 310".formatted(vm ? "vm" : "lxc");
    String defaults = "'hostname': 'a', 'template': " + (vm ? "900" : "'local:vztmpl/a.tar.zst'");
    return PlanningWorld.read(
        "{'defaults': {%s}, 'guests': [{%s%s}]}"
            .formatted(defaults, entry, more)
            .replace('\'', '"'));
  }

  @Test
  void everyFieldOfAnEntryIsComparedOrNamed() {
    var known = new HashSet<>(SAMPLES.keySet());
    known.addAll(NO_VALUES);
    known.addAll(OF_JOBS);
    assertThat(SchemaFields.ENTRY.names()).containsExactlyInAnyOrderElementsOf(known);
    SAMPLES.forEach((field, value) -> {
      DesiredState was = read(field, "");
      DesiredState now = read(field, ", '%s': %s".formatted(field.replace("[n]", "0"), value));
      boolean compared = !GuestValues.between(was, now).ofGuest(310).isEmpty();
      boolean named =
          !CreationOnlyFields.changed(
                  Objects.requireNonNull(was.guest(310)), Objects.requireNonNull(now.guest(310)))
              .isEmpty();
      assertThat(compared).as(field).isNotEqualTo(named);
    });
  }
}
