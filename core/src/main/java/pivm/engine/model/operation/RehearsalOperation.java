package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/** An operation on temporary copies of guests. It never changes the original guests. */
public sealed interface RehearsalOperation extends Work {

  ObjectKind KIND =
      new ObjectKind("rehearsals", "rehearsal", "guest", ObjectKind.CreationVerb.REHEARSED, false);

  @Override
  default ObjectKind kind() {
    return KIND;
  }

  /**
   * Proxmox has no API call for running a command in a container or for creating a temporary
   * bridge.
   */
  @Override
  default boolean needsShell() {
    return true;
  }

  /**
   * A guest in a rehearsal.
   *
   * @param copy the VMID of its copy
   * @param backup the backup's volume
   * @param health null if none is declared
   * @param needed true if guests that are rehearsed later depend on it, in which case its copy is
   *     kept until the end
   * @param trial changes to try on its copy; null for none
   */
  record Member(
      GuestType type,
      int vmid,
      String name,
      int copy,
      String backup,
      @Nullable GuestHealth health,
      boolean needed,
      @Nullable Trial trial) {}

  /**
   * Changes to try on a copy.
   *
   * @param set values of config keys
   * @param upgrade true to upgrade its packages
   */
  record Trial(SortedMap<String, String> set, SortedSet<String> delete, boolean upgrade) {
    public static final Trial UPGRADE = new Trial(new TreeMap<>(), new TreeSet<>(), true);

    public Trial {
      set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
      delete = Collections.unmodifiableSortedSet(new TreeSet<>(delete));
    }

    /**
     * Returns a description of the changes being tried: {@code memory}, {@code package upgrades}.
     */
    public List<String> parts() {
      return Stream.of(
              set.keySet(), delete, upgrade ? List.of("package upgrades") : List.<String>of())
          .flatMap(Collection::stream)
          .toList();
    }
  }

  /**
   * Restores, starts, checks and removes copies of guests, in this order.
   *
   * @param storage the storage for the copies' disks; null to use the storages that the backups
   *     name
   */
  @JournalName("rehearse")
  record Rehearse(List<Member> members, @Nullable String storage) implements RehearsalOperation {
    public Rehearse {
      members = List.copyOf(members);
    }

    @Override
    public Subject asSubject() {
      List<String> names = members.stream().filter(one -> !one.needed()).map(Member::name).toList();
      return Subject.of("rehearsal", String.join(", ", names))
          .at(Address.of(Address.REHEARSALS, Integer.toString(members.getLast().vmid())));
    }

    @Override
    public WorkDescription description() {
      boolean tries = members.getLast().trial() != null;
      return WorkDescription.of(
              tries ? "trying on a copy" : "rehearsing", tries ? "tried on a copy" : "rehearsed")
          .is(WorkDescription.Trait.ONLY_TESTS);
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      List<RequiredPrivileges> all = new ArrayList<>();
      for (Member one : members) {
        String holder = one.backup().substring(0, one.backup().indexOf(':'));
        all.add(RequiredPrivileges.on("/vms/" + one.vmid(), "read its backups", "VM.Backup"));
        all.add(
            RequiredPrivileges.on(
                "/storage/" + holder, "read a backup there", "Datastore.AllocateSpace"));
        if (one.trial() != null && byCommit) {
          all.add(onCopy(one, "run commands in a copy", "VM.Console"));
        }
        for (String privilege :
            List.of(
                "VM.Allocate",
                "VM.PowerMgmt",
                "VM.Config.Options",
                "VM.Config.Network",
                "VM.Config.Disk")) {
          all.add(onCopy(one, "make a copy", privilege));
        }
      }
      return all;
    }

    /**
     * The advice names {@code /vms}, because Proxmox deletes a grant on the copy's own path
     * together with the copy.
     */
    private static RequiredPrivileges onCopy(Member member, String purpose, String privilege) {
      return new RequiredPrivileges(
          List.of("/vms", "/vms/" + member.copy()), List.of(privilege), purpose);
    }

    @Override
    public List<String> commands(String node) {
      List<String> all = new ArrayList<>();
      for (Member one : members) {
        String restore =
            one.type() == GuestType.QEMU
                ? "qmrestore " + one.backup() + " " + one.copy()
                : "pct restore " + one.copy() + " " + one.backup();
        all.add(restore + "   # then take it off the network, start, check and destroy it");
      }
      return all;
    }
  }

  /** Removes a copy left by an interrupted rehearsal. */
  @JournalName("remove-copy")
  record RemoveCopy(GuestType type, int copy) implements RehearsalOperation {
    @Override
    public Subject asSubject() {
      return Subject.of("leftover", Integer.toString(copy));
    }

    @Override
    public WorkDescription description() {
      return WorkDescription.of("removing", "removed");
    }

    @Override
    public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
      return List.of(
          RequiredPrivileges.on("/vms/" + copy, "stop it", "VM.PowerMgmt"),
          RequiredPrivileges.on("/vms/" + copy, "destroy it", "VM.Allocate"));
    }

    @Override
    public List<String> commands(String node) {
      return List.of(
          StepCommand.of(new Operation.Stop(type, copy), node),
          StepCommand.of(new Operation.Destroy(type, copy), node));
    }
  }
}
