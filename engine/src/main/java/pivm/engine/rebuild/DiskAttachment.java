package pivm.engine.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.request.Request;

/**
 * Gives restored guests their {@linkplain LostGuest#withheld withheld} disks, so that none starts
 * without them.
 *
 * @param finish true to leave out the passed-through disks that can't be attached
 */
record DiskAttachment(Stages stages, boolean finish) {
  private static final String FAILED = "its surviving disks couldn't be attached: ";

  void run() throws InterruptedException {
    for (LostGuest guest :
        stages
            .record()
            .guests(one -> one.state() == LostGuest.State.RESTORED && !one.withheld().isEmpty())) {
      List<String> notes = new ArrayList<>(guest.notes());
      notes.removeIf(note -> note.startsWith(FAILED));
      var rest = new TreeMap<>(guest.withheld());
      for (var disk : guest.withheld().entrySet()) {
        if (finish && disk.getValue().startsWith("/dev/")) {
          rest.remove(disk.getKey());
          attach(guest, Map.ofEntries(disk))
              .ifPresent(why -> notes.add(disk.getKey() + " was left out: " + why));
        }
      }
      if (!rest.isEmpty()) {
        attach(guest, rest).ifPresentOrElse(why -> notes.add(FAILED + why), rest::clear);
      }
      stages.keep(List.of(guest.withDisks(guest.survived(), rest).in(guest.state(), notes)));
    }
  }

  /** Returns why it has failed. */
  private Optional<String> attach(LostGuest guest, Map<String, String> settings)
      throws InterruptedException {
    var edit =
        new RebuildPlanner.Edit(
            new RebuildOperation.Attach(guest.type(), guest.vmid(), new TreeMap<>(settings)),
            "disks",
            "those that survived");
    StageResult result =
        stages.apply("Surviving disks", new Request.Rebuild(RebuildPlanner.editing(List.of(edit))));
    return result.outcome().wellDone(new TreeSet<>(List.of(guest.vmid()))).isEmpty()
        ? Optional.of(String.join("; ", result.problems()))
        : Optional.empty();
  }
}
