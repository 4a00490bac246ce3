package pivm.engine.model.operation;

import java.util.List;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;

/** Changes one node's own system, with a way back on the node. */
@JournalName("change-node-system")
public record SystemChange(String node, List<CommitOperation.Write> writes) implements Transaction {
  public static final ObjectKind KIND =
      new ObjectKind(
          "node-system", "node system", "node_system", ObjectKind.CreationVerb.CREATED, false);

  public SystemChange {
    writes = List.copyOf(writes);
  }

  @Override
  public ObjectKind kind() {
    return KIND;
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.of(KIND.word(), node), "the system of " + node);
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("being changed", "changed").is(WorkDescription.Trait.ONLY_ROOT);
  }

  @Override
  public List<RequiredPrivileges> privileges(String on, boolean byCommit) {
    return List.of();
  }

  @Override
  public boolean needsShell() {
    return true;
  }

  @Override
  public List<String> commands(String on) {
    return writes.stream()
        .map(CommitOperation.Write::operation)
        .map(one -> "# " + one.action().word() + " " + one.subject())
        .toList();
  }
}
