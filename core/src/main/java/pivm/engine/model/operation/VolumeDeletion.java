package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/**
 * Deletes a disk, a backup or a file that nothing uses.
 *
 * @param key the {@code unusedN} key through which the volume is deleted; empty if no guest has one
 * @param type the type of that guest
 * @param created together with the size, tells the volume from a later one of the same name
 * @param guarded true if the backup's protection is removed first
 * @param shared true if all nodes have the same volume
 */
@JournalName("free-volume")
public record VolumeDeletion(
    String volume,
    String key,
    GuestType type,
    long size,
    long created,
    boolean guarded,
    boolean shared,
    Rank rank)
    implements Work {
  public static final ObjectKind KIND =
      new ObjectKind(Address.VOLUMES, "volume", "guest", ObjectKind.CreationVerb.CREATED, false);

  /** What a backup means to its guest. */
  public enum Rank {
    /** A newer backup remains, or the volume isn't a backup. */
    OTHER(""),
    NEWEST("leave its guest with older backups only, and "),
    /** No other backup is known to remain. */
    LAST("leave its guest without a backup, and ");

    private final String words;

    Rank(String words) {
      this.words = words;
    }
  }

  public VolumeName name() {
    return new VolumeName(volume, "");
  }

  @Override
  public int vmid() {
    return key.isEmpty() ? 0 : name().owner();
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  /** Names a volume; its file name is what a user types to approve its loss. */
  public static Subject subject(VolumeName name) {
    String noun = name.isBackup() ? "backup" : "volume";
    return new Subject(
        Address.of(Address.VOLUMES, name.id()), noun, name.file(), noun + " " + name.id());
  }

  @Override
  public Subject asSubject() {
    return key.isEmpty() ? subject(name()) : subject(name()).at(Address.guest(vmid()));
  }

  @Override
  public WorkDescription description() {
    String words =
        key.isEmpty()
            ? rank.words + "permanently delete" + (guarded ? " the protected" : "")
            : "permanently delete the unused disk " + volume;
    return WorkDescription.of(
            key.isEmpty() ? "being deleted" : "deleting " + key,
            key.isEmpty() ? "deleted" : "had its unused disk deleted")
        .asks(DestructiveAction.Kind.DELETE_VOLUME, words)
        .leaves(new UndoRemainder(subject(), "it was deleted permanently", ""))
        .is(WorkDescription.Trait.REPEATABLE);
  }

  /**
   * See pve-storage, src/PVE/API2/Storage/Content.pm, and the update of a guest's configuration.
   */
  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    String storage = "/storage/" + name().storage();
    String guest = "/vms/" + name().owner();
    boolean backup = name().isBackup() && name().owner() != 0;
    if (key.isEmpty() && !backup) {
      return List.of(RequiredPrivileges.on(storage, "delete a volume there", "Datastore.Allocate"));
    }
    return List.of(
        RequiredPrivileges.on(storage, "delete a guest's volume there", "Datastore.AllocateSpace"),
        backup
            ? RequiredPrivileges.on(guest, "remove its backups", "VM.Backup")
            : Operation.DeleteVolume.privilege(type, name().owner()));
  }

  /** Returns the volume's path in the API. */
  public String path(String node) {
    return "/nodes/" + node + "/storage/" + name().storage() + "/content/" + volume;
  }

  @Override
  public List<String> commands(String node) {
    if (!key.isEmpty()) {
      return List.of(StepCommand.of(new Operation.DeleteVolume(type, vmid(), key), node));
    }
    String delete = NodeCommand.of(ApiCall.delete(path(node))).printable();
    return guarded
        ? List.of(
            NodeCommand.of(ApiCall.put(path(node)).with("protected", false)).printable(), delete)
        : List.of(delete);
  }
}
