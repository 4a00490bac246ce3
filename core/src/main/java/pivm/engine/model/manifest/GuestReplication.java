package pivm.engine.model.manifest;

import java.util.List;

/**
 * The replication that a guest's entry declares.
 *
 * @param declared false if the entry leaves the guest's jobs alone
 * @param nodes the nodes that must have the guest or a replica, sorted
 * @param schedule empty if it isn't declared
 */
public record GuestReplication(boolean declared, List<String> nodes, String schedule)
    implements RecordText.Added {
  public static final GuestReplication UNDECLARED = new GuestReplication(false, List.of(), "");

  public GuestReplication {
    nodes = nodes.stream().distinct().sorted().toList();
  }

  @Override
  public boolean asBefore() {
    return !declared && nodes.isEmpty() && schedule.isEmpty();
  }
}
