package pivm.engine.model.operation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.firewall.FirewallConfig;
import pivm.engine.model.firewall.FirewallFile;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * Takes the firewall of one owner from one configuration to another. A plan can have several for
 * the same owner, if other owners have to change in between.
 *
 * @param type only counts for a guest
 * @param from the lines of a {@link FirewallFile}, like {@code to}
 */
public record FirewallOperation(
    FirewallScope scope, GuestType type, List<String> from, List<String> to, WayBack wayBack)
    implements Work {
  public static final ObjectKind KIND =
      new ObjectKind("firewall", "firewall", "firewall", ObjectKind.CreationVerb.CREATED, false);

  /** The operation's name in journals. This name must never change. */
  static final Map<String, Class<? extends Record>> JOURNAL_WORDS =
      Map.of("change-firewall", FirewallOperation.class);

  /** What reverts the step if PIVM is cut off or killed. */
  public enum WayBack {
    /** The step can't close a connection to or from a node. */
    NOT_NEEDED,
    /** Proxmox turns the firewall off again after a minute. */
    TRIAL_MINUTE,
    /** A timer on each node restores the file. */
    TIMER,
    NONE
  }

  public FirewallOperation {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  public static FirewallOperation of(
      FirewallScope scope,
      GuestType type,
      FirewallConfig before,
      FirewallConfig after,
      WayBack wayBack) {
    return new FirewallOperation(
        scope, type, FirewallFile.lines(before), FirewallFile.lines(after), wayBack);
  }

  public FirewallConfig before() {
    return FirewallFile.parse(from);
  }

  public FirewallConfig after() {
    return FirewallFile.parse(to);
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
        List.of(),
        null,
        Set.of());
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
          case VNET ->
              RequiredPrivileges.on(
                  "/sdn/zones/localnetwork/" + scope.id(), purpose, "SDN.Allocate");
        });
  }

  @Override
  public @Nullable String permission() {
    return null;
  }

  @Override
  public boolean needsShell() {
    return wayBack == WayBack.TIMER;
  }

  @Override
  public List<String> commands(String node) {
    return List.of();
  }
}
