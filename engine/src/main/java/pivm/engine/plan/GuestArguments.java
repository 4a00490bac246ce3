package pivm.engine.plan;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.identity.GuestMatch;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestSelector;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.observe.GuestFinder;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.plan.pipeline.EntryIdentities;
import pivm.engine.plan.pipeline.PipelineContext;

/**
 * Finds the guests that a command's arguments select. Plain VMIDs need neither a call nor a file.
 */
record GuestArguments(
    ClusterConnection connection,
    Workspace workspace,
    Supplier<PipelineContext> context,
    Supplier<DesiredState> entries) {
  /** On a larger cluster, a mistyped name is refused without reading every guest. */
  private static final int MOST_READ = 100;

  SortedSet<Integer> select(List<String> all) {
    List<String> words =
        all.stream()
            .flatMap(word -> Stream.of(word.split(",")))
            .flatMap(word ->
                NetworkQuery.of(word) == null
                    ? Stream.of(word)
                    : new GuestFinder(connection.proxmox(), connection.observer())
                        .resolved(word, workspace::remark))
            .toList();
    if (GuestChoice.isPlain(words)) {
      return GuestChoice.plain(words);
    }
    DesiredState desired = entries.get();
    try {
      Choice choice = choose(words, desired);
      SortedSet<Integer> vmids = choice.vmids();
      List<GuestSelector> selectors = words.stream().map(GuestSelector::of).toList();
      List<DesiredGuest> byEntry =
          choice.among().stream()
              .filter(one -> vmids.contains(one.vmid()) && !GuestChoice.any(selectors, one))
              .flatMap(one -> Stream.ofNullable(desired.guest(one.vmid())))
              .toList();
      if (!byEntry.isEmpty()) {
        requireOwnGuests(byEntry);
      }
      return vmids;
    } catch (IllegalArgumentException unclear) {
      throw new PivmException(
          ExitCode.FAILED,
          unclear,
          unclear.getMessage() + ". Nothing was changed.",
          "To list all guests: pivm guest list");
    }
  }

  private record Choice(SortedSet<Integer> vmids, Collection<ObservedGuest> among) {}

  /** Proxmox's list lags behind a rename, so the configurations decide before a name is refused. */
  private Choice choose(List<String> words, DesiredState desired) {
    Collection<ObservedGuest> listed = connection.observer().listed();
    try {
      return new Choice(GuestChoice.of(words, desired, listed), listed);
    } catch (GuestChoice.NoSuchGuest unknown) {
      if (listed.size() > MOST_READ) {
        throw unknown;
      }
      var read = connection.observer().observe(ObservationRequest.everything()).guests().values();
      return new Choice(GuestChoice.of(words, desired, read), read);
    }
  }

  /** A deleted guest's name or tag must not select the guest that has got its VMID. */
  private void requireOwnGuests(List<DesiredGuest> selected) {
    var identities =
        EntryIdentities.read(context.get(), selected.stream().map(DesiredGuest::vmid).toList());
    for (DesiredGuest entry : selected) {
      ObservedGuest guest = identities.seen().guest(entry.vmid());
      GuestMatch match = identities.of(entry);
      if (guest != null && match != null && match.fate().mayBeAnother()) {
        throw new IllegalArgumentException(
            "Only the entry of " + entry.subject() + " matches, but " + match.refusal(guest));
      }
    }
  }
}
