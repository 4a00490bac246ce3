package pivm.engine.manager;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.kinds.guest.ReusedVmid;
import pivm.engine.manager.approval.DeclaredStore;
import pivm.engine.manager.connection.ClusterConnection;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.observe.GuestFinder;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.store.Store;
import pivm.engine.workspace.Workspace;

/**
 * Finds the guests that a command's arguments select. Plain VMIDs need neither a call nor a file.
 */
record GuestArguments(
    ClusterConnection connection,
    Workspace workspace,
    Supplier<Store> store,
    Supplier<DesiredState> entries) {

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
      var listed = connection.observer().listed();
      SortedSet<Integer> vmids = GuestChoice.of(words, desired, listed);
      for (ObservedGuest one : listed) {
        DesiredGuest entry = vmids.contains(one.vmid()) ? desired.guest(one.vmid()) : null;
        if (entry != null
            && !one.name().equalsIgnoreCase(entry.hostname())
            && words.stream().anyMatch(word -> word.equalsIgnoreCase(entry.hostname()))) {
          requireOwnGuest(entry);
        }
      }
      return vmids;
    } catch (IllegalArgumentException unclear) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of(
              unclear.getMessage() + ". Nothing was changed.",
              "To list all guests: pivm guest list"),
          unclear);
    }
  }

  /** A deleted guest's name must not select the guest that has got its VMID. */
  private void requireOwnGuest(DesiredGuest entry) {
    ObservedGuest guest =
        connection
            .observer()
            .observe(ObservationRequest.of(new TreeSet<>(List.of(entry.vmid()))))
            .guest(entry.vmid());
    String reused =
        guest == null
            ? null
            : ReusedVmid.problem(entry, guest, new DeclaredStore(store.get()).read());
    if (reused != null) {
      throw new IllegalArgumentException(
          "Only a manifest has the name " + entry.hostname() + ". " + reused);
    }
  }
}
