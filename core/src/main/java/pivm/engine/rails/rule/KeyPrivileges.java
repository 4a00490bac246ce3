package pivm.engine.rails.rule;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.ProjectedCluster;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.KeyPermissions;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.KeyAuthority;

/**
 * The privileges needed to set the config keys in a step.
 *
 * @param requirements privileges
 * @param rootOnly why only root can set some of them
 */
record KeyPrivileges(List<RequiredPrivileges> requirements, List<String> rootOnly) {

  static KeyPrivileges of(Step step, ProjectedCluster before) {
    var rights = new KeyPrivileges(new ArrayList<>(), new ArrayList<>());
    switch (step.operation()) {
      case Operation.Create create -> rights.add(create);
      case Operation.Configure configure -> {
        GuestConfig config = before.inventory().config(configure.vmid());
        boolean unprivileged = config == null || BooleanText.isOn(config.value("unprivileged"));
        configure
            .set()
            .forEach((name, setting) ->
                rights.add(
                    configure, name, value(config, name), text(setting), unprivileged, null));
        configure
            .delete()
            .forEach(
                name -> rights.add(configure, name, held(config, name), null, unprivileged, null));
        configure
            .revert()
            .forEach(
                name -> rights.add(configure, name, value(config, name), null, unprivileged, null));
      }
      default -> {}
    }
    AttachedVolumes.disks(step)
        .forEach((key, volume) -> rights.addOwner(key, volume, step.vmid(), before));
    return rights;
  }

  static KeyPrivileges of(Operation.Create create) {
    var rights = new KeyPrivileges(new ArrayList<>(), new ArrayList<>());
    rights.add(create);
    return rights;
  }

  private void add(Operation.Create create) {
    boolean unprivileged =
        !(create.parameters().get("unprivileged") instanceof Setting.Value(String text))
            || BooleanText.isOn(text);
    create
        .parameters()
        .forEach((name, setting) ->
            add(create, name, null, text(setting), unprivileged, poolOf(create)));
  }

  /** Another guest's volume takes privileges on that guest. */
  private void addOwner(String key, String volume, int vmid, ProjectedCluster before) {
    var name = new VolumeName(volume, "");
    int owner = volume.startsWith("/") ? 0 : name.diskOwner();
    if (owner != 0
        && owner != vmid
        && !before.inventory().rights().reachesDisks(name.storage(), owner)) {
      String what = "use the volume of guest " + owner + " as " + key;
      requirements.add(
          RequiredPrivileges.on("/storage/" + name.storage(), what, "Datastore.Audit"));
      requirements.add(RequiredPrivileges.on("/vms/" + owner, what, "VM.Config.Disk"));
    }
  }

  private static @Nullable String value(@Nullable GuestConfig config, String name) {
    return config == null ? null : config.value(name);
  }

  /**
   * A deletion is judged by the pending value if there is no current one (qemu-server,
   * src/PVE/API2/Qemu.pm {@code update_vm_api}).
   */
  private static @Nullable String held(@Nullable GuestConfig config, String name) {
    String current = value(config, name);
    return current != null || config == null ? current : config.next(name);
  }

  /** The required privileges don't depend on the value of a secret. */
  private static @Nullable String text(Setting setting) {
    return switch (setting) {
      case Setting.Value(String text) -> text;
      case Setting.Secret _ -> "secret";
      case Setting.Unset _ -> null;
    };
  }

  private static @Nullable String poolOf(Operation.Create create) {
    return create.parameters().get("pool") instanceof Setting.Value(String pool) ? pool : null;
  }

  private void add(
      Operation.Call operation,
      String name,
      @Nullable String from,
      @Nullable String to,
      boolean unprivileged,
      @Nullable String pool) {
    GuestKey key = GuestKeys.of(operation.type()).find(name);
    if (key == null) {
      return;
    }
    String guest = "/vms/" + operation.vmid();
    try {
      var permissions = KeyPermissions.of(operation.type(), operation.vmid(), unprivileged);
      KeyPermissions.Requirement needed = permissions.toChange(key, from, to);
      if (needed.rootOnly() != null) {
        boolean present = from != null && permissions.toChange(key, from, null).rootOnly() != null;
        rootOnly.add(name + ": " + needed.rootOnly() + (present ? "" : alternative(key)));
      }
      // Proxmox only checks the storages of a new VM's drives.
      boolean free =
          operation instanceof Operation.Create
              && operation.type() == GuestType.QEMU
              && key.authority() == KeyAuthority.DRIVE;
      needed.needs().stream()
          .filter(need -> !(free && need.path().equals(guest)))
          .forEach(need -> requirements.add(requirement(need, name, guest, pool)));
    } catch (PropertyString.Malformed malformed) {
      requirements.add(RequiredPrivileges.on(guest, "set " + name, key.authority().privilege()));
    }
  }

  /**
   * To create a guest, it is also enough to have the privileges on the guest's pool, except for its
   * tags (pve-guest-common, src/PVE/GuestHelpers.pm {@code assert_tag_permissions}).
   */
  private static RequiredPrivileges requirement(
      KeyPermissions.Need need, String name, String guest, @Nullable String pool) {
    List<String> paths = new ArrayList<>();
    paths.add(need.path());
    if (pool != null && need.path().equals(guest) && !name.equals("tags")) {
      paths.add("/pool/" + pool);
    }
    return new RequiredPrivileges(paths, need.anyOf(), "set " + name);
  }

  private static String alternative(GuestKey key) {
    return key.authority() == KeyAuthority.USB || key.authority() == KeyAuthority.PCI
        ? " (a " + key.authority() + " mapping, as mapping=NAME, needs no root)"
        : "";
  }
}
