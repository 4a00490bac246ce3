package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import pivm.engine.kinds.ResourceKinds;

/**
 * Makes changes with Proxmox's own tools, and undoes them by their rows in {@code pivm changes}.
 */
final class Clicks {
  /** Settings of seven kinds, on objects that {@link RealTestbed} removes afterwards. */
  static final String SETTINGS =
      """
      pct set {ct} --memory 384
      pct set {ct} --cpuunits 200
      pct set {ct} --delete onboot
      pct set {ct} --hostname renamed
      pct set {ct} --tags web,lab
      pct set {ct} --cmode shell
      pct set {ct} --protection 1
      pct stop {ct}
      qm set {vm} --cores 2
      qm set {vm} --name renamed
      qm set {vm} --net0 virtio,bridge=vmbr0,link_down=1
      qm set {vm} --delete ostype
      qm set {vm} --delete scsi0
      pvesh set /pools --poolid laws --vms {vm}
      pvesh set /pools --poolid laws --comment Other
      pvesh delete /pools/laws
      pvesh create /pools --poolid laws-new
      pvesm set laws-spare --content backup,iso
      pvesm set laws-spare --prune-backups keep-last=1
      pvesh set /cluster/backup/laws --schedule 04:00
      pvesh delete /cluster/backup/laws
      pvesh set /access/users/laws@pve --email other@example.org
      pvesh set /access/acl --path /vms/{vm} --users laws@pve --roles PVEVMAdmin
      pvesh create /nodes/{first-node}/lxc/{ct}/firewall/rules --type in --action ACCEPT --proto tcp --dport 23 --enable 1
      pvesh set /nodes/{first-node}/lxc/{ct}/firewall/options --policy_in ACCEPT
      pvesh set /nodes/{first-node}/lxc/{ct}/firewall/options --policy_in REJECT
      """;

  private final Scene scene;
  private final Set<String> known = new HashSet<>();

  /** Creates a running container, a stopped VM and some other objects, but no manifest. */
  Clicks(Scene scene) throws IOException {
    this.scene = scene;
    Files.delete(scene.manifests.resolve(ResourceKinds.GUESTS.path()));
    scene.prepare(
        "qm create {vm} --name db --memory 256 {kvm} --scsi0 {vm-disks}:1 --boot order=scsi0;net0 --net0 virtio,bridge=vmbr0 --ostype l26",
        "pct create {ct} {template} --hostname wiki --memory 256 --onboot 1 --rootfs {ct-disks}:2 --net0 name=eth0,bridge=vmbr0 --unprivileged 1",
        "pct start {ct}",
        "pvesm add dir laws-spare --path /var/lib/laws-spare --content backup",
        "pvesh create /pools --poolid laws --comment Lab",
        "pvesh create /cluster/backup --id laws --vmid {vm} --storage laws-spare --schedule 02:00 --enabled 0",
        "pvesh create /access/users --userid laws@pve --email anna@example.org");
    newRows();
  }

  /** Returns the ids of the rows that have appeared since the last call. */
  List<String> newRows() {
    return Words.all("\"(x[0-9a-f]{7})\"", scene.pivm(List.of("changes", "--json")).out()).stream()
        .filter(known::add)
        .toList();
  }

  /** Runs commands, separated by semicolons, and returns the id of their only row. */
  String make(String commands) {
    scene.testbed.pass(Duration.ofMinutes(1));
    scene.prepare(commands.split("; "));
    List<String> rows = newRows();
    assertThat(rows).as("%s%n%s", commands, scene.lastOutput()).hasSize(1);
    return rows.getFirst();
  }

  /** Checks that each line's undo leaves the cluster as it was, apart from safety copies. */
  void undoEach(String lines) {
    var all = new SoftAssertions();
    for (String line : lines.lines().toList()) {
      all.check(() -> {
        Dump before = scene.dump();
        scene.prepare("pivm undo --yes " + make(line));
        assertThat(before.until(scene.dump()))
            .filteredOn(one -> !one.toString().matches("(?s).*(pre_automation|backup/vzdump).*"))
            .as("%s%n%s", line, scene.lastOutput())
            .isEmpty();
      });
    }
    all.assertAll();
    assertThat(scene.manifestTexts()).isEmpty();
  }
}
