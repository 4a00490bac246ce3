package pivm.engine.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.FirewallAdoption;
import pivm.engine.kinds.firewall.FirewallImport;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.firewall.MaintainedSet;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildChoices;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.command.NodeShell;

/** Gives restored guests the firewall that the kit has, if that is newer than their backups'. */
record NewerFirewalls(Stages stages) {

  private Path folder() {
    return stages.manager().context().store().downloads().resolve("rebuild");
  }

  private Path file(LostGuest guest) {
    return folder().resolve(guest.vmid() + "-newer.fw");
  }

  /**
   * Keeps a guest's firewall in a file until its restore has ended.
   *
   * @param text null if its backup's counts
   */
  void keep(LostGuest guest, @Nullable String text) throws IOException {
    if (text == null) {
      Files.deleteIfExists(file(guest));
    } else {
      OwnerOnly.makeFolder(folder());
      OwnerOnly.replace(file(guest), text);
    }
  }

  /** Call this before the guests' entries are applied, since those may be newer still. */
  void restore() throws IOException, InterruptedException {
    NodeShell shell = stages.manager().context().shell();
    RebuildChoices choices = stages.record().choices();
    List<LostGuest> due =
        stages
            .record()
            .guests(one -> one.state() == LostGuest.State.RESTORED && Files.exists(file(one)));
    if (due.isEmpty()) {
      return;
    }
    Inventory seen = stages.observe(new TreeSet<>());
    String node = seen.onlineNodes().stream().filter(shell::reaches).findFirst().orElse(null);
    // After a break-in, the newer rules may be the intruder's.
    if (node == null || choices.onlyDeclared() || choices.freshSecrets()) {
      for (LostGuest guest : due) {
        if (differs(guest)) {
          stages.keep(
              List.of(
                  guest.noting(
                      "it has its backup's firewall; for the kit's newer one, copy "
                          + file(guest)
                          + " to /etc/pve/"
                          + name(guest))));
        }
      }
      return;
    }
    var texts = new TreeMap<String, String>();
    for (LostGuest guest : due) {
      texts.put(name(guest), Files.readString(file(guest)));
    }
    KitRestore.replace(shell, node, texts);
    for (LostGuest guest : due) {
      keep(guest, null);
    }
  }

  private static String name(LostGuest guest) {
    return "firewall/" + guest.vmid() + ".fw";
  }

  /** Compares the parts that the guest's entry doesn't declare. */
  private boolean differs(LostGuest guest) throws IOException {
    FirewallImport present =
        new FirewallAdoption(stages.manager()).read(FirewallScope.guest(guest.vmid()));
    FirewallConfig newer = FirewallFile.parse(Files.readAllLines(file(guest)));
    return !present
        .declared()
        .parts()
        .containsAll(
            FirewallParts.differing(
                present.config(), MaintainedSet.written(newer, present.owner(), newer)));
  }
}
