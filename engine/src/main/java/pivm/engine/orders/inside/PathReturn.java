package pivm.engine.orders.inside;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.guest.GuestActionPlanner;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.GuestCommand;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.files.FileEntry;
import pivm.engine.observe.files.FileTree;
import pivm.engine.observe.files.PastState;
import pivm.engine.observe.files.PastStates;
import pivm.engine.observe.files.Replacement;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.InsideFile;
import pivm.engine.orders.edit.FileDiffs;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.PathRestores;
import pivm.engine.rails.OwnSnapshot;
import pivm.engine.request.Request;
import pivm.engine.text.SpelledNumbers;

/**
 * Compares a path in a snapshot or a backup with the running guest, and makes the request that
 * writes it back. That request only replaces what the comparison has seen.
 *
 * @param snapshot false to write without a safety copy
 */
public record PathReturn(PathSearch search, boolean snapshot)
    implements Query<PathReturn.Prepared> {
  private static final int MOST_LISTED = 100;

  /** Each takes two commands in the guest. */
  private static final int MOST_WITH_LINES = 10;

  /**
   * @param differences by path; only for a person, like the omissions
   * @param request null if the guest has all of it already
   */
  public record Prepared(
      PastState source,
      Map<String, FileDelivery.Difference> differences,
      List<String> remarks,
      List<String> omissions,
      boolean whole,
      Request.@Nullable Act request) {}

  @Override
  public Prepared answer(ClusterSession cluster, Visibility viewer) throws InterruptedException {
    PathRestores restores = cluster.parts().restores();
    PastStates states = restores.states(search.vmid(), viewer.rights());
    ObservedGuest guest = enterable(states, viewer);
    List<PastState> candidates = search.candidates(states, cluster);
    PathSearch.Attempt<Replacement> attempt =
        state -> restores.compare(guest, state, search.path());
    PathSearch.Hit<Replacement> hit = search.first(states, candidates, attempt);
    if (OwnSnapshot.isName(hit.state().name()) && candidates.size() > 1) {
      hit = unlessRepeated(hit, states, candidates, attempt);
    }
    Replacement replacement = hit.found();
    List<Replacement.Change> changes = replacement.changes();
    boolean person = FileDiffs.isForPerson(cluster.caller().actor(), cluster);
    var differences = new LinkedHashMap<String, FileDelivery.Difference>();
    List<String> remarks = new ArrayList<>(hit.remarks());
    if (person) {
      var shell = cluster.connection().guests(cluster.time());
      int withLines = 0;
      for (Replacement.Change change : changes.subList(0, Math.min(MOST_LISTED, changes.size()))) {
        List<String> lines =
            hasOtherText(change) && withLines++ < MOST_WITH_LINES
                ? lines(change, replacement.tree(), shell, guest)
                : List.of();
        differences.put(change.path(), new FileDelivery.Difference(summary(change), lines));
      }
      if (changes.size() > MOST_LISTED) {
        remarks.add((changes.size() - MOST_LISTED) + " more differ.");
      }
    }
    if (Objects.requireNonNull(replacement.tree().summary()).kind() == FileEntry.Kind.FOLDER) {
      remarks.add("Files that were added since stay.");
    }
    List<String> omissions = replacement.omissions();
    return new Prepared(
        hit.state(),
        differences,
        remarks,
        person || omissions.isEmpty()
            ? omissions
            : List.of(CountedNouns.of(omissions.size(), "path")),
        replacement.isWhole(),
        changes.isEmpty() ? null : request(hit.state(), replacement));
  }

  private ObservedGuest enterable(PastStates states, Visibility viewer) {
    ObservedGuest guest = states.guest();
    String obstacle =
        guest == null ? "it doesn't exist" : InsideAccess.obstacle(guest, states.seen());
    if (guest != null && obstacle == null) {
      obstacle = viewer.lacksToEnter(guest);
    }
    if (guest == null || obstacle != null) {
      throw new PivmException(
          ExitCode.FAILED,
          "Nothing can be written into guest " + search.vmid() + ": " + obstacle + ".",
          "Without --in-place, a person can fetch it to their machine.");
    }
    return guest;
  }

  /** The safety snapshot of a restore holds what that has replaced, which mustn't come back. */
  private PathSearch.Hit<Replacement> unlessRepeated(
      PathSearch.Hit<Replacement> safety,
      PastStates states,
      List<PastState> candidates,
      PathSearch.Attempt<Replacement> attempt)
      throws InterruptedException {
    if (safety.found().changes().isEmpty()) {
      return safety;
    }
    try {
      List<PastState> older =
          candidates.subList(candidates.indexOf(safety.state()) + 1, candidates.size());
      PathSearch.Hit<Replacement> before = search.first(states, older, attempt);
      if (before.found().changes().isEmpty()) {
        String remark =
            "PIVM's newer safety snapshot differs; for that: --from " + safety.state().name();
        return new PathSearch.Hit<>(before.state(), before.found(), List.of(remark));
      }
    } catch (PivmException nowhereElse) {
      // Then no restore has brought it.
    }
    return safety;
  }

  private Request.Act request(PastState source, Replacement replacement) {
    List<Replacement.Change> changes = replacement.changes();
    long missing = changes.stream().filter(one -> one.present() == null).count();
    String title =
        "restore %s from %s (%d replaced, %d brought back)"
            .formatted(search.path(), source.words(), changes.size() - missing, missing);
    return new Request.Act(
        new TreeSet<>(Set.of(search.vmid())),
        new GuestActionPlanner.RestorePath(
            search.path(),
            source.name(),
            snapshot,
            new GuestCommand(replacement.words(), null, null, title)));
  }

  private static String summary(Replacement.Change change) {
    FileEntry present = change.present();
    FileEntry past = change.past();
    String link = past.kind() == FileEntry.Kind.LINK ? ", a link to " + past.target() : "";
    if (present == null) {
      return "missing, comes back as " + past.access() + link;
    }
    if (present.kind() != past.kind() && link.isEmpty()) {
      return "is %s now, and becomes a file of %s, %s"
          .formatted(
              present.kind() == FileEntry.Kind.LINK ? "a link" : "a device, a pipe or a socket",
              SpelledNumbers.size(past.size()),
              past.access());
    }
    List<String> parts = new ArrayList<>();
    if (present.kind() != past.kind() || !Objects.equals(present.checksum(), past.checksum())) {
      parts.add(
          link.isEmpty()
              ? SpelledNumbers.size(present.size()) + " → " + SpelledNumbers.size(past.size())
              : "becomes" + link.substring(1));
    }
    if (!Objects.equals(present.access(), past.access())) {
      parts.add(present.access() + " → " + past.access());
    }
    return "differs: " + String.join(", ", parts);
  }

  private static boolean hasOtherText(Replacement.Change change) {
    FileEntry present = change.present();
    return present != null
        && !Objects.equals(present.checksum(), change.past().checksum())
        && Stream.of(present, change.past())
            .allMatch(one ->
                one.kind() == FileEntry.Kind.FILE && one.size() <= FileDelivery.LARGEST_SHOWN);
  }

  private static List<String> lines(
      Replacement.Change change, FileTree tree, GuestShell shell, ObservedGuest guest)
      throws InterruptedException {
    try {
      var past = new ByteArrayOutputStream();
      tree.copy(change.past(), past);
      String text = FileDelivery.text(past.toByteArray());
      var file = new InsideFile(shell, change.path(), "");
      InsideFile.Facts facts = text == null ? null : file.facts(GuestLocation.of(guest));
      return text == null || facts == null
          ? List.of()
          : FileDelivery.lines(file, guest, facts, text);
    } catch (IOException unread) {
      return List.of("(its lines can't be compared)");
    }
  }
}
