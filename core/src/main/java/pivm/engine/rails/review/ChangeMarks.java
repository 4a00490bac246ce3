package pivm.engine.rails.review;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.Fingerprint;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.Hold;
import pivm.engine.rails.ReviewRequest;

/**
 * Identifies changes as a person reads them: one mark for each field with its two values, and one
 * for an object that is created or destroyed. Marks don't depend on steps, rails or the rest of the
 * plan, so a refusal finds its changes in any later plan, on any machine.
 *
 * <p>A command's own plan has no marks, since no other run would carry it out.
 */
final class ChangeMarks {
  private final ReviewRequest request;
  private final Map<Integer, List<Change>> byGuest;

  ChangeMarks(ReviewRequest request) {
    this.request = request;
    this.byGuest =
        request.plan().changes().stream()
            .collect(Collectors.groupingBy(one -> one.vmid() == null ? 0 : one.vmid()));
  }

  /** Returns the marks of the changes that the steps are part of. */
  SortedSet<String> of(Collection<Step> steps) {
    var marks = new TreeSet<String>();
    for (Step step : request.plan().coverage().compares() ? steps : List.<Step>of()) {
      List<String> own =
          byGuest.getOrDefault(step.vmid(), List.of()).stream()
              .filter(change -> change.includes(step))
              .flatMap(this::of)
              .toList();
      marks.addAll(own.isEmpty() ? List.of(mark(Fingerprint.of(step).text())) : own);
    }
    return marks;
  }

  /** Includes the changes without steps, such as those that wait for a restart. */
  SortedSet<String> all() {
    SortedSet<String> marks = of(request.plan().steps());
    marks.addAll(request.plan().changes().stream().flatMap(this::of).toList());
    return marks;
  }

  private Stream<String> of(Change change) {
    Address address = change.about().address();
    String object = String.join(" ", address.kind(), address.scope(), address.id());
    List<String> fields =
        change
            .planned()
            .map(field -> mark(object, field.path(), "" + field.from(), "" + field.to()))
            .toList();
    Integer vmid = change.vmid();
    DesiredGuest entry = vmid == null ? null : request.entry(vmid);
    if (change.action() == ChangeAction.CREATE) {
      // Each plan may choose another node for a new guest.
      return Stream.of(
          mark(object, "create", entry == null ? String.join(" ", fields) : Hold.entry(entry)));
    }
    return change.action() == ChangeAction.DESTROY
        ? Stream.of(mark(object, "destroy", change.subject()))
        : fields.stream();
  }

  private static String mark(String... parts) {
    var hash = new TextDigest();
    Stream.of(parts).forEach(hash::add);
    return hash.hex(6);
  }
}
