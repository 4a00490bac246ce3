package pivm.engine.model.operation;

import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/** Writes the parts of a guest that Proxmox's API can't: snippets and raw lines. */
public sealed interface GuestFileOperation extends Work {
  ObjectKind KIND =
      new ObjectKind("guest-files", "guest file", "guest", ObjectKind.CreationVerb.CREATED, false);

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default boolean needsShell() {
    return true;
  }

  /**
   * Copies a file from the manifest folder to a storage. A file with another digest is not copied.
   *
   * @param hostname fills the file's placeholder
   * @param nodes the nodes to write on; one is enough for a shared storage
   */
  @JournalName("put-guest-file")
  record PutFile(
      GuestType type,
      int vmid,
      String hostname,
      String storage,
      GuestFile file,
      @Fingerprint.Omitted List<String> nodes)
      implements GuestFileOperation {
    public PutFile {
      nodes = List.copyOf(nodes);
    }

    @Override
    public WorkDescription description() {
      var traits =
          EnumSet.of(WorkDescription.Trait.WITHOUT_GUEST, WorkDescription.Trait.REPEATABLE);
      if (file.role() == FileRole.HOOK) {
        traits.add(WorkDescription.Trait.ONLY_ROOT);
      }
      return new WorkDescription(
          "copying " + file.path(),
          "",
          List.of(
              new DestructiveAction(
                  DestructiveAction.Kind.RUN_SCRIPT, "give " + file.path() + " to", true)),
          null,
          traits);
    }

    /** Cloud-init runs commands as root in the guest, as a setup does. */
    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return SetupOperation.toRunCommands(vmid, byCommit && !has(WorkDescription.Trait.ONLY_ROOT));
    }

    @Override
    public Subject asSubject() {
      return Subject.worded(
          Address.guest(vmid),
          "the " + file.role().shown() + " of " + type.manifestName() + " " + vmid);
    }

    @Override
    public @Nullable String permission() {
      return has(WorkDescription.Trait.ONLY_ROOT)
          ? null
          : ManifestPermission.cloudInitFile(file.path());
    }

    @Override
    public List<String> commands(String node) {
      return List.of(
          "# copy "
              + file.path()
              + " to "
              + file.volume(storage)
              + " on "
              + String.join(", ", nodes));
    }
  }

  /**
   * Replaces the {@link RawLines#own} lines of a stopped container.
   *
   * @param lxc the lines; journals hide the passwords in a member of this name
   * @param before the digest of the lines that the plan replaces; null for a new container
   */
  @JournalName("set-raw-lines")
  record SetRawLines(int vmid, String lxc, @Nullable String before) implements GuestFileOperation {
    public static final String STEP = "raw-lines";

    public List<String> lines() {
      return RawLines.all(lxc);
    }

    @Override
    public WorkDescription description() {
      return WorkDescription.of("writing its raw lines", "")
          .runsCode("write the raw lines of")
          .is(
              WorkDescription.Trait.ONLY_ROOT,
              WorkDescription.Trait.CHANGES_GUEST,
              WorkDescription.Trait.REPEATABLE);
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of();
    }

    @Override
    public Subject asSubject() {
      return Subject.worded(Address.guest(vmid), "writing the raw lines of lxc " + vmid);
    }

    @Override
    public @Nullable String permission() {
      return null;
    }

    @Override
    public List<String> commands(String node) {
      return List.of(
          "# replace the lxc. lines in the first section of /etc/pve/lxc/" + vmid + ".conf");
    }
  }
}
