package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallDraft;
import pivm.engine.model.firewall.FirewallEdit;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.DestructiveAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;
import pivm.proxmox.command.NodeCommand;

/**
 * Takes the firewall of one owner from one configuration to another. A plan can have several for
 * the same owner, if other owners have to change in between.
 *
 * @param type only counts for a guest
 * @param from the lines of a {@link FirewallFile}
 * @param edits the calls, in their safe order
 * @param fresh true for a guest that hasn't started yet: whatever firewall it has is replaced
 * @param only unless empty, the {@link FirewallParts} that a fresh guest gets; it keeps the others,
 *     which are unknown
 * @param awaited true if later steps rely on the nodes having put the change into effect
 * @param guests the guests whose connections it may close
 * @param handWritten the file's text, if Proxmox drops some of its lines when it rewrites it;
 *     otherwise null
 */
@JournalName("change-firewall")
public record FirewallOperation(
    FirewallScope scope,
    GuestType type,
    List<String> from,
    List<FirewallEdit> edits,
    boolean fresh,
    List<String> only,
    WayBack wayBack,
    @Fingerprint.Omitted boolean awaited,
    @Fingerprint.Omitted List<Integer> guests,
    @Nullable String handWritten)
    implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("firewall", "firewall", "firewall", ObjectKind.CreationVerb.CREATED, false);

  /** Part of the message of a step that has failed, and left some of its writes. */
  public static final String NOT_AS_PLANNED = " isn't as planned: ";

  /**
   * The options of the cluster and its nodes that only log, or whose effect is among a plan's
   * consequences.
   */
  private static final Set<String> HARMLESS =
      Set.of(
          "enable",
          "policy_in",
          "policy_out",
          "policy_forward",
          "log_ratelimit",
          "log_level_in",
          "log_level_out",
          "log_level_forward",
          "log_nf_conntrack",
          "smurf_log_level",
          "tcp_flags_log_level");

  /** What reverts the step if PIVM is cut off or killed. */
  public enum WayBack {
    /** The step can't close a connection to or from a node. */
    NOT_NEEDED,
    /** Proxmox turns the firewall off again after a minute. */
    TRIAL_MINUTE,
    /** A timer on each node restores the file. */
    TIMER,
    NONE;

    /** Returns the plan's note; empty if there is nothing to say. */
    public String promise() {
      return switch (this) {
        case NOT_NEEDED -> "";
        case TRIAL_MINUTE ->
            "unless new connections to the nodes work, the firewall turns itself off again after a minute";
        case TIMER -> "unless new connections to the nodes work, a timer on each node reverts it";
        case NONE ->
            "if new connections to the nodes fail, PIVM tries to revert it; without root on a node, no timer does";
      };
    }
  }

  public FirewallOperation {
    from = List.copyOf(from);
    only = List.copyOf(only);
    edits = List.copyOf(edits);
    guests = List.copyOf(guests);
  }

  public FirewallConfig before() {
    return FirewallFile.stored(from);
  }

  public FirewallConfig after() {
    return FirewallDraft.after(before(), edits);
  }

  /** Returns the intended configuration, given the one that the owner turns out to have. */
  public FirewallConfig after(FirewallConfig found) {
    return only.isEmpty() ? after() : FirewallParts.taking(found, after(), Set.copyOf(only));
  }

  @Override
  public int vmid() {
    return scope.vmid();
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  /** Names an owner's firewall, for its change and its steps. */
  public static Subject subject(FirewallScope scope) {
    Address address =
        switch (scope.level()) {
          case CLUSTER -> Address.of(KIND.word(), ObjectKind.ONLY);
          case NODE -> new Address(KIND.word(), scope.id(), "");
          case GUEST -> Address.guest(scope.vmid());
          case VNET -> Address.of(KIND.word(), "vnet/" + scope.id());
        };
    return Subject.worded(address, "firewall of " + scope);
  }

  @Override
  public Subject asSubject() {
    return subject(scope);
  }

  @Override
  public WorkDescription description() {
    boolean guest = vmid() != 0;
    return new WorkDescription(
        guest ? "changing its firewall" : "being changed",
        guest ? "firewall changed" : "changed",
        Stream.concat(droppedLines().stream(), wideReach().stream()).toList(),
        null,
        guest ? Set.of(WorkDescription.Trait.MOSTLY_WAITS) : Set.of());
  }

  private List<DestructiveAction> droppedLines() {
    return handWritten == null
        ? List.of()
        : List.of(
            new DestructiveAction(
                DestructiveAction.Kind.WITHDRAW_OBJECT,
                "drop hand-written lines from /etc/pve/"
                    + scope.file()
                    + (vmid() == 0 ? ", by changing" : "")));
  }

  private List<DestructiveAction> wideReach() {
    if (scope.level() != FirewallScope.Level.CLUSTER && scope.level() != FirewallScope.Level.NODE) {
      return List.of();
    }
    String options =
        edits.stream()
            .flatMap(edit -> edit.options().keySet().stream())
            .filter(name -> !HARMLESS.contains(name))
            .distinct()
            .collect(Collectors.joining(", "));
    return options.isEmpty()
        ? List.of()
        : List.of(
            new DestructiveAction(
                DestructiveAction.Kind.WIDE_REACH,
                ObjectOperation.Risk.wide(options).words() + ", by changing"));
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    String purpose = "change the " + subject();
    return List.of(
        switch (scope.level()) {
          case CLUSTER -> RequiredPrivileges.on("/", purpose, "Sys.Modify");
          case NODE -> RequiredPrivileges.on("/nodes/" + scope.id(), purpose, "Sys.Modify");
          case GUEST ->
              RequiredPrivileges.on(
                  "/vms/" + scope.id(), "change its firewall", "VM.Config.Network");
          case VNET -> inZone(null);
        });
  }

  /**
   * Returns what a vnet's rules need.
   *
   * @param zone null if it is unknown, as just before the step; any zone counts then
   */
  public RequiredPrivileges inZone(@Nullable String zone) {
    return RequiredPrivileges.on(
        "/sdn/zones/" + (zone == null ? "localnetwork" : zone) + "/" + scope.id(),
        "change the " + subject(),
        "SDN.Allocate");
  }

  @Override
  public boolean needsShell() {
    return wayBack == WayBack.TIMER;
  }

  @Override
  public List<String> commands(String node) {
    List<String> commands = new ArrayList<>();
    // The edits start from nothing, but a restore or a clone may have left a firewall.
    if (fresh && vmid() != 0 && only.isEmpty() && before().equals(FirewallConfig.EMPTY)) {
      commands.add(removal(vmid()));
    }
    boolean unknown = fresh && !only.isEmpty();
    if (unknown && !edits.isEmpty()) {
      commands.add("# its backup may bring some of the following, so run only what is missing:");
    }
    for (FirewallEdit edit : edits) {
      commands.add(
          (unknown ? "# " : "") + NodeCommand.of(edit.call(scope.path(type, node))).printable());
    }
    return List.copyOf(commands);
  }

  /** Returns the command that removes a guest's whole firewall. */
  static String removal(int vmid) {
    return "rm -f /etc/pve/firewall/" + vmid + ".fw";
  }
}
