package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/** Work on a container that follows an OCI image. */
public sealed interface ContainerImageOperation extends Work {
  ObjectKind KIND =
      new ObjectKind(
          "container-images", "container image", "guest", ObjectKind.CreationVerb.CREATED, false);

  /**
   * Temporary containers stay far from the usual VMIDs: destroying one also removes the permissions
   * and firewall rules of its VMID, which may be waiting for a restore.
   */
  int FIRST_TEMPORARY_VMID = 999_000_000;

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  @Override
  default Subject asSubject() {
    return Subject.guest(GuestType.LXC, vmid(), "");
  }

  @Override
  default List<String> commands(String node) {
    return List.of();
  }

  /** Pulls a pinned image to a storage, unless it is there. */
  @JournalName("pull-container-image")
  record PullImage(int vmid, ImageReference image, String storage, String architecture)
      implements ContainerImageOperation {
    public String archive() {
      return image.archiveOn(storage);
    }

    /** Proxmox appends the file extension to the name. */
    public ApiCall call(String node) {
      return ApiCall.post("/nodes/" + node + "/storage/" + storage + "/oci-registry-pull")
          .with("reference", image.tagged())
          .with("filename", archive().replaceFirst(".*/(.*)\\.tar", "$1"));
    }

    @Override
    public WorkDescription description() {
      return WorkDescription.of("pulling " + image.brief(), "")
          .runsCode("run the image " + image.brief() + " in")
          .is(Trait.WITHOUT_GUEST, Trait.REPEATABLE);
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(
          RequiredPrivileges.on(
              "/storage/" + storage, "store its image", "Datastore.AllocateTemplate"),
          RequiredPrivileges.on("/nodes/" + node, "pull its image", "Sys.AccessNetwork"));
    }

    @Override
    public List<String> commands(String node) {
      return List.of(NodeCommand.of(call(node)).printable());
    }
  }

  /**
   * Gives a new container its {@link ImageMark}.
   *
   * @param declared the entry's values for the keys that Proxmox overwrites with the image's
   */
  @JournalName("mark-container-image")
  record MarkImage(int vmid, ImageReference image, SortedMap<String, String> declared)
      implements ContainerImageOperation {
    @Override
    public WorkDescription description() {
      return WorkDescription.of("recording its image", "").is(Trait.REPEATABLE);
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of();
    }
  }

  /**
   * Gives a container another root disk, checks it, and goes back if it fails.
   *
   * @param from the image that it must still run; null if that is unknown
   * @param source null to go back to its previous root disk
   * @param declared the names of the entry's {@link ImageMark#settings}, which keep their values
   * @param runs true if the container runs afterwards
   * @param failures how often this image has failed here, so that each attempt needs its own
   *     approval
   */
  @JournalName("replace-root")
  record ReplaceRoot(
      int vmid,
      @Nullable ImageReference from,
      @Nullable PullImage source,
      List<String> declared,
      boolean runs,
      @Nullable GuestHealth health,
      int shutdownSeconds,
      @Nullable String permission,
      int failures)
      implements ContainerImageOperation {
    public ReplaceRoot {
      declared = List.copyOf(declared);
    }

    @Override
    public boolean windowed() {
      return ManifestPermission.IMAGE_UPDATES_IN_WINDOW.equals(permission);
    }

    @Override
    public WorkDescription description() {
      return new WorkDescription(
          "replacing its root disk",
          source == null ? "has its previous image again" : "updated to " + source.image().brief(),
          List.of(
              new DestructiveAction(
                  DestructiveAction.Kind.REPLACE_ROOT, "replace the root disk of", true)),
          null,
          runs ? Set.of(Trait.CHANGES_GUEST, Trait.RESTARTS_GUEST) : Set.of(Trait.CHANGES_GUEST));
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      List<RequiredPrivileges> all = new ArrayList<>();
      for (String privilege :
          List.of("VM.Allocate", "VM.Config.Disk", "VM.Config.Options", "VM.PowerMgmt")) {
        all.add(RequiredPrivileges.on("/vms/" + vmid, "replace its root disk", privilege));
      }
      if (health != null) {
        all.addAll(new HealthOperation(GuestType.LXC, vmid, health).privileges(node, byCommit));
      }
      return all;
    }
  }
}
