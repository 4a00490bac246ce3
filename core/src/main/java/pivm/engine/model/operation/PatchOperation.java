package pivm.engine.model.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.operation.WorkDescription.Trait;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.UndoRemainder;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/** An operation that updates the packages of a container or VM. */
public sealed interface PatchOperation extends Work {
  ObjectKind KIND =
      new ObjectKind(
          "containers", "container", "container_updates", ObjectKind.CreationVerb.CREATED, false);

  /** Updates of containers and VMs are configured in the same manifest. */
  ObjectKind VM_KIND =
      new ObjectKind("vms", "VM", KIND.entry(), ObjectKind.CreationVerb.CREATED, false);

  /**
   * The time allowed for a container to shut down when it is restarted after an upgrade. The
   * restart is a single Proxmox call, because PIVM may be running in that container and couldn't
   * send a separate start call.
   */
  int RESTART_SECONDS = 180;

  /**
   * The settings for a container's update.
   *
   * @param healthCheck a command to run in the container, which is healthy if the command exits
   *     with 0; null for none
   * @param rollback true to roll back to this run's snapshot after a failure
   * @param unprotected true to allow updates without a snapshot or backup
   * @param lockWait seconds to wait for a locked package manager
   * @param timeout the time limit in minutes, for the packages and again for the command
   * @param app the command that follows the packages; null for none
   */
  record Terms(
      @Nullable String healthCheck,
      boolean rollback,
      boolean unprotected,
      int lockWait,
      int timeout,
      @Nullable AppUpdate app) {
    /** For ending a command at its time limit, and for the checks after that. */
    private static final Duration TIDYING = Duration.ofMinutes(3);

    public Terms(
        @Nullable String healthCheck,
        boolean rollback,
        boolean unprotected,
        int lockWait,
        int timeout) {
      this(healthCheck, rollback, unprotected, lockWait, timeout, null);
    }

    /** How long PIVM waits for the result. */
    public Duration longest() {
      Duration packages = Duration.ofMinutes(timeout);
      return app == null ? packages : packages.multipliedBy(2).plus(TIDYING);
    }
  }

  Terms terms();

  @Override
  default ObjectKind kind() {
    return kind(type());
  }

  static ObjectKind kind(GuestType type) {
    return type == GuestType.LXC ? KIND : VM_KIND;
  }

  static Upgrading upgrade(GuestType type, int vmid, String manager, boolean starts, Terms terms) {
    return type == GuestType.LXC
        ? new Upgrade(vmid, manager, starts, terms)
        : new UpgradeVm(vmid, manager, starts, terms);
  }

  static Restarting restart(GuestType type, int vmid, Terms terms) {
    return type == GuestType.LXC
        ? new RebootIfRequired(vmid, terms)
        : new RebootVmIfRequired(vmid, terms);
  }

  @Override
  default boolean needsShell() {
    return type() == GuestType.LXC;
  }

  @Override
  default WorkDescription description() {
    List<DestructiveAction> destroys = new ArrayList<>();
    Set<Trait> traits = EnumSet.of(Trait.MAINTENANCE);
    return switch (this) {
      case Upgrading upgrade -> {
        traits.add(Trait.CHANGES_GUEST);
        if (upgrade.starts()) {
          traits.add(Trait.STARTS_GUEST);
        }
        if (terms().unprotected()) {
          traits.add(Trait.UNPROTECTED);
        }
        addRollback(destroys);
        yield new WorkDescription(
            terms().app() == null ? "upgrading packages" : "updating packages and applications",
            "updated",
            destroys,
            new UndoRemainder(
                subject(),
                terms().app() == null
                    ? "its packages stay updated"
                    : "its packages and applications stay updated",
                "pivm rollback " + vmid() + " restores the snapshot taken before the update"),
            traits);
      }
      case Restarting _ -> {
        traits.add(Trait.RESTARTS_GUEST);
        destroys.add(
            new DestructiveAction(
                DestructiveAction.Kind.RESTART,
                type() == GuestType.QEMU
                    ? "restart if required"
                    : "restart if required (killed if it has not ended after "
                        + RESTART_SECONDS
                        + " s)"));
        addRollback(destroys);
        yield new WorkDescription("restarting if needed", "updated", destroys, null, traits);
      }
    };
  }

  private void addRollback(List<DestructiveAction> destroys) {
    if (terms().rollback()) {
      destroys.add(
          new DestructiveAction(
              DestructiveAction.Kind.UNDO_UPGRADE,
              "roll back (to this run's snapshot, if its update fails)"));
    }
  }

  @Override
  default List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    String guest = "/vms/" + vmid();
    var power = RequiredPrivileges.toSwitch(vmid());
    List<RequiredPrivileges> needed = new ArrayList<>();
    if (type() == GuestType.QEMU) {
      needed.add(RequiredPrivileges.on(guest, "run commands in it", "VM.GuestAgent.Unrestricted"));
    }
    switch (this) {
      case Upgrading upgrade -> {
        if (terms().app() != null && needsShell()) {
          needed.addAll(SetupOperation.toRunCommands(vmid(), byCommit));
        } else if (byCommit && needsShell()) {
          needed.add(RequiredPrivileges.on(guest, "run commands in it", "VM.Console"));
        }
        if (upgrade.starts()) {
          needed.add(power);
        }
        if (terms().rollback()) {
          needed.add(
              RequiredPrivileges.on(guest, "roll it back", "VM.Snapshot", "VM.Snapshot.Rollback"));
        }
      }
      case Restarting _ -> needed.add(power);
    }
    return needed;
  }

  @Override
  default Subject asSubject() {
    return Subject.guest(type(), vmid(), "");
  }

  /** Upgrades packages with the guest's package manager. */
  sealed interface Upgrading extends PatchOperation {
    /** The package manager's name: {@code apt}. */
    String manager();

    /**
     * True if the guest is stopped, in which case it is started for the upgrade and shut down
     * afterwards.
     */
    boolean starts();

    @Override
    default @Nullable String permission() {
      return terms().rollback() ? ManifestPermission.ROLL_BACK_UPGRADE : null;
    }

    @Override
    default List<String> commands(String node) {
      String line =
          switch (manager()) {
            case "apk" -> "apk update && apk upgrade";
            case "dnf", "yum" -> manager() + " -y upgrade";
            case "pacman" -> "pacman -Syu --noconfirm";
            case "zypper" -> "zypper --non-interactive update";
            default -> "apt-get update && apt-get -y upgrade";
          };
      String way = type() == GuestType.LXC ? "pct exec " : "qm guest exec ";
      AppUpdate app = terms().app();
      return Stream.of(manager().equals("none") ? null : line, app == null ? null : app.text())
          .filter(Objects::nonNull)
          .map(one -> way + vmid() + " -- sh -c " + NodeCommand.inQuotes(one))
          .toList();
    }
  }

  /** Restarts the guest if the upgrade requires it, and repeats the health check. */
  sealed interface Restarting extends PatchOperation {
    @Override
    default String permission() {
      return ManifestPermission.restartAfterUpgrade(terms().rollback());
    }

    @Override
    default List<String> commands(String node) {
      return List.of(type().command() + " reboot " + vmid() + "   # only if required");
    }
  }

  /** The upgrade of a container. */
  @JournalName("upgrade-container")
  record Upgrade(int vmid, String manager, boolean starts, Terms terms) implements Upgrading {}

  /** The restart of a container. */
  @JournalName("reboot-upgraded-container")
  record RebootIfRequired(int vmid, Terms terms) implements Restarting {}

  /** Upgrades a VM's packages through its guest agent. */
  @JournalName("upgrade-vm")
  record UpgradeVm(int vmid, String manager, boolean starts, Terms terms) implements Upgrading {
    @Override
    public GuestType type() {
      return GuestType.QEMU;
    }
  }

  /** The restart of a VM. */
  @JournalName("reboot-upgraded-vm")
  record RebootVmIfRequired(int vmid, Terms terms) implements Restarting {
    @Override
    public GuestType type() {
      return GuestType.QEMU;
    }
  }
}
