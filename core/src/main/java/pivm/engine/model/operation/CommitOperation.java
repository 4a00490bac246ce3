package pivm.engine.model.operation;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeCommand;

/**
 * Writes several objects of a family and puts them into effect, all or none.
 *
 * @param writes in the order of their calls
 * @param activation the call that puts them into effect
 * @param bridges the nodes that have each affected bridge afterwards
 * @param changing the guests that the same plan changes; this step doesn't check their health
 */
@JournalName("commit-objects")
public record CommitOperation(
    ObjectKind kind,
    List<Write> writes,
    ApiCall activation,
    @Fingerprint.Omitted List<RequiredPrivileges> needs,
    @Fingerprint.Omitted SortedMap<String, List<String>> bridges,
    @Fingerprint.Omitted List<Integer> changing)
    implements Transaction {

  /**
   * The change of one object.
   *
   * @param before the object's fields when the plan was made
   */
  public record Write(ObjectOperation operation, SortedMap<String, String> before) {}

  public CommitOperation {
    writes = List.copyOf(writes);
    needs = List.copyOf(needs);
    bridges = Collections.unmodifiableSortedMap(new TreeMap<>(bridges));
    changing = List.copyOf(changing);
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.of(kind.word(), ObjectKind.ONLY), kind.noun());
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("being applied", "applied");
  }

  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return needs;
  }

  @Override
  public List<String> commands(String node) {
    return Stream.concat(
            writes.stream().flatMap(one -> one.operation().commands(node).stream()),
            Stream.of(NodeCommand.of(activation).printable()))
        .toList();
  }
}
