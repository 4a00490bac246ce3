package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.JournalNames;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/**
 * What the rails, the executor, the journal and the reports know about an {@link Operation.Call}.
 * Whatever a call leaves out is taken cautiously: only an administrator may send it, a person must
 * approve it, a snapshot precedes it, it isn't repeated after a lost answer, an undo says that it
 * can't take it back, and it explains no difference.
 */
public final class CallFacts {
  /** Patterns for {@link #changes(String...)}. */
  public static final String ANY = ".+";

  public static final String UNUSED = "unused\\d+";
  public static final String DISKS = "rootfs|(ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused)\\d+";
  public static final String POWER = "power|ha\\.state";

  /** Each of these spares a call a precaution, or says who carries it out. */
  public enum Trait {
    /** It needs no approval. */
    HARMLESS,
    /** It may be repeated after a lost answer, even if other changes were made in between. */
    REPEATABLE,
    /** It leaves the guest's fields as they are, so it needs no snapshot, and no undo. */
    NOTHING_TO_UNDO,
    /** It leaves the guest's data alone, so a person may send it despite a rollback's hold. */
    KEEPS_DATA,
    /** Proxmox accepts it while the guest is locked. */
    IGNORES_LOCK,
    /** For an HA resource, Proxmox only passes it on to HA. */
    ASKS_HA
  }

  private final Operation.Call call;
  private final String running;
  private final Function<OperationCalls.Destination, ApiCall> sent;
  private final List<RequiredPrivileges> privileges = new ArrayList<>();
  private String done = "";
  private List<String> tasks = List.of();
  private @Nullable DestructiveAction loss;
  private String changes = "";
  private Set<Trait> traits = Set.of();

  /**
   * @param running shown after the guest's name while the call runs: {@code backing up to pbs-1}
   * @param sent builds the call, as in the API schema of Proxmox VE 9.2
   */
  CallFacts(
      Operation.Call call, String running, Function<OperationCalls.Destination, ApiCall> sent) {
    this.call = call;
    this.running = running;
    this.sent = sent;
  }

  /** Names the result, unless "changed" or the power effect says enough: {@code restarted}. */
  CallFacts done(String words) {
    done = words;
    return this;
  }

  /**
   * Names the types of the tasks that the call may start, by which it is found after a lost answer.
   * See {@code fork_worker} in qemu-server, src/PVE/API2/Qemu.pm, and pve-container,
   * src/PVE/API2/LXC*.pm.
   */
  CallFacts task(String ofVm, String ofContainer, String... ofHa) {
    String own = call.type() == GuestType.QEMU ? ofVm : ofContainer;
    tasks = Stream.concat(Stream.of(own), Stream.of(ofHa)).filter(one -> !one.isEmpty()).toList();
    return this;
  }

  /** Adds a privilege on the guest. */
  CallFacts needs(String purpose, String... anyOf) {
    return needs(RequiredPrivileges.on("/vms/" + call.vmid(), purpose, anyOf));
  }

  CallFacts needs(RequiredPrivileges required) {
    privileges.add(required);
    return this;
  }

  /** Says what a person is asked to approve: {@code power off immediately}. */
  CallFacts asks(DestructiveAction.Kind kind, String words) {
    loss = new DestructiveAction(kind, words);
    return this;
  }

  /** Names the fields that may differ afterwards, as patterns; Proxmox's own edits included. */
  CallFacts changes(String... fields) {
    changes = String.join("|", fields);
    return this;
  }

  CallFacts is(Trait... all) {
    traits = Set.of(all);
    return this;
  }

  ApiCall sentTo(OperationCalls.Destination destination) {
    return sent.apply(destination);
  }

  String running() {
    return running;
  }

  /** Returns the result, to be shown after the guest's name; may be empty. */
  public String result() {
    return done;
  }

  /** Returns the possible types of its task; empty if it starts none. */
  public List<String> tasks() {
    return tasks;
  }

  public List<RequiredPrivileges> privileges() {
    return privileges.isEmpty()
        ? List.of(RequiredPrivileges.on("/", "send " + JournalNames.of(call), "Sys.Modify"))
        : List.copyOf(privileges);
  }

  /** Returns what must be approved, unless {@code DestructiveActions} knows more from the guest. */
  public List<DestructiveAction> destroys() {
    if (loss != null) {
      return List.of(loss);
    }
    return has(Trait.HARMLESS)
        ? List.of()
        : List.of(new DestructiveAction(DestructiveAction.Kind.STOP, JournalNames.of(call)));
  }

  /** Returns the pattern of the fields that may differ afterwards; empty if none does. */
  public String changedFields() {
    return changes;
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
