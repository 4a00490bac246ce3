package pivm.engine.orders.inside;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.observe.files.GuestPath;
import pivm.engine.observe.files.PastState;
import pivm.engine.observe.files.PastStates;
import pivm.engine.plan.ClusterSession;
import pivm.engine.report.PrintableText;

/**
 * Finds the newest of the selected snapshots and backups that has a path.
 *
 * @param from see {@link PastStates#selected}
 * @param backups how many of the newest are read; null for the usual number
 */
public record PathSearch(
    int vmid,
    String path,
    @Nullable String from,
    @Nullable Integer backups,
    Consumer<String> progress) {

  public PathSearch {
    path = GuestPath.typed(path);
  }

  @FunctionalInterface
  interface Attempt<T> {
    /** Returns null if the state lacks the path. */
    @Nullable T in(PastState state) throws IOException, InterruptedException;
  }

  /**
   * @param remarks on the newer ones that were passed over; they may hold the guest's words
   */
  record Hit<T>(PastState state, T found, List<String> remarks) {}

  List<PastState> candidates(PastStates states, ClusterSession cluster) {
    return states.selected(from, cluster.time().now().atZone(ZoneId.systemDefault()));
  }

  /**
   * @throws PivmException if none has it
   */
  <T> Hit<T> first(PastStates states, List<PastState> candidates, Attempt<T> attempt)
      throws InterruptedException {
    List<PastState> chosen = PastStates.bounded(candidates, backups);
    var failures = new LinkedHashMap<String, List<PastState>>();
    int lacking = 0;
    for (PastState state : chosen) {
      try {
        if (state.obstacle() == null) {
          progress.accept("Reading the " + state.words());
        }
        T found = attempt.in(state);
        if (found != null) {
          List<String> remarks = new ArrayList<>(unread(states, failures));
          if (states.earlier().contains(state)) {
            remarks.add("That backup may be of another guest with VMID " + vmid + ".");
          }
          if (lacking > 0) {
            remarks.add("It is missing from the " + newer(lacking) + ".");
          }
          return new Hit<>(state, found, remarks);
        }
        lacking++;
      } catch (IOException failed) {
        failures
            .computeIfAbsent(String.valueOf(failed.getMessage()), _ -> new ArrayList<>())
            .add(state);
      }
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        chosen.isEmpty()
            ? "No snapshot or backup of guest %d was found%s."
                .formatted(vmid, from == null ? "" : " for " + from)
            : lacking == 0
                ? path + " can't be read."
                : "%s isn't in the %s."
                    .formatted(
                        path,
                        chosen.size() == 1
                            ? chosen.getFirst().words()
                            : CountedNouns.of(
                                lacking,
                                "snapshot or backup that was read",
                                "snapshots and backups that were read")));
    lines.addAll(unread(states, failures));
    if (chosen.size() < candidates.size()) {
      lines.add(
          "%s weren't read; add --backups %d."
              .formatted(
                  CountedNouns.of(candidates.size() - chosen.size(), "older backup"),
                  candidates.stream().filter(one -> !one.isSnapshot()).count()));
    }
    throw new PivmException(
        ExitCode.FAILED, lines.stream().map(PrintableText::line).toList(), null);
  }

  private static String newer(int count) {
    return CountedNouns.of(count, "newer snapshot or backup", "newer snapshots and backups");
  }

  private List<String> unread(PastStates states, Map<String, List<PastState>> failures) {
    boolean named =
        Stream.concat(states.all().stream(), states.earlier().stream())
            .anyMatch(one -> from != null && one.isCalled(from));
    return Stream.concat(
            named
                ? Stream.empty()
                : Stream.concat(Stream.ofNullable(states.leftOut()), states.unreadLines()),
            grouped(failures).map(one -> "Not read: " + one.subject() + ": " + one.reason()))
        .toList();
  }

  static Stream<UnreadPart> grouped(Map<String, List<PastState>> byReason) {
    return byReason.entrySet().stream()
        .map(one ->
            new UnreadPart(
                one.getValue().getFirst().words()
                    + (one.getValue().size() == 1
                        ? ""
                        : " and " + (one.getValue().size() - 1) + " older"),
                one.getKey()));
  }
}
