package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.manifest.schema.NearestName;

/** Checks the {@code needs} of all entries together, since they may be in different files. */
public final class NeedsCheck {
  private static final int LONGEST_CYCLE = 10;

  /** Each hint compares a name with all others. */
  private static final int MOST_HINTS = 20;

  /**
   * Adds the findings only if the manifest has no other errors, because entries with errors are
   * left out, which would make their guests appear to be undeclared.
   */
  public static ReadManifest<DesiredState> add(ReadManifest<DesiredState> read) {
    if (read.hasErrors()) {
      return read;
    }
    var findings = new ArrayList<>(read.findings());
    findings.addAll(findings(read.value()));
    return new ReadManifest<>(read.value(), findings, read.doubts());
  }

  /** Finds undeclared names, cycles, and needed guests that will be destroyed. */
  public static List<Finding> findings(DesiredState desired) {
    StartOrder order = StartOrder.of(desired);
    var findings = new ArrayList<Finding>();
    var reported = new HashSet<String>();
    for (DesiredGuest guest : desired.guests()) {
      for (String name : guest.needs().names()) {
        if (guest.power() != DesiredGuest.Power.ABSENT && reported.add(guest.place() + name)) {
          named(guest, name, order.named(name), desired, findings);
        }
      }
    }
    for (List<Integer> cycle : order.cycles()) {
      List<DesiredGuest> guests = cycle.stream().map(vmid -> entry(desired, vmid)).toList();
      List<String> names =
          Stream.concat(guests.stream(), Stream.of(guests.getFirst()))
              .map(guest -> guest.hostname() == null ? guest.subject() : guest.hostname())
              .collect(Collectors.toCollection(ArrayList::new));
      if (names.size() > LONGEST_CYCLE) {
        List<String> middle = names.subList(3, names.size() - 2);
        String more = "… " + middle.size() + " more …";
        middle.clear();
        middle.add(more);
      }
      findings.add(
          finding(
              Finding.Severity.ERROR,
              guests.getFirst(),
              "the needs fields form a cycle: "
                  + String.join(" → ", names)
                  + "; remove one of these dependencies"));
    }
    return findings;
  }

  private static void named(
      DesiredGuest guest,
      String name,
      SortedSet<Integer> vmids,
      DesiredState desired,
      List<Finding> findings) {
    if (vmids.isEmpty()) {
      List<String> names =
          findings.size() >= MOST_HINTS
              ? List.of()
              : desired.guests().stream()
                  .map(DesiredGuest::hostname)
                  .filter(Objects::nonNull)
                  .toList();
      String hint = NearestName.hint(name, names);
      findings.add(
          finding(
              Finding.Severity.ERROR,
              guest,
              "the needs field refers to "
                  + name
                  + ", which is not declared"
                  + (hint.isEmpty()
                      ? "; declare it (pivm import), or remove it from that field"
                      : hint)));
    } else if (vmids.stream()
        .allMatch(vmid -> entry(desired, vmid).power() == DesiredGuest.Power.ABSENT)) {
      findings.add(
          finding(
              Finding.Severity.WARNING,
              guest,
              "the needs field refers to " + name + ", whose state is absent"));
    }
  }

  private static DesiredGuest entry(DesiredState desired, int vmid) {
    return Objects.requireNonNull(desired.guest(vmid));
  }

  private static Finding finding(Finding.Severity severity, DesiredGuest guest, String message) {
    return new Finding(
        severity, guest.place(), guest.subject(), message, Address.guest(guest.vmid()));
  }

  private NeedsCheck() {}
}
