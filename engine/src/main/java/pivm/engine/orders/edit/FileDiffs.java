package pivm.engine.orders.edit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import pivm.engine.answers.Query;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.manifests.UserFiles;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.GuestFile;
import pivm.engine.model.operation.CommitOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.SystemChange;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Step;
import pivm.engine.observe.ConfigReading;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.Actor;
import pivm.engine.run.workers.guestfile.SnippetShell;
import pivm.engine.run.workers.system.SystemReading;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;

/**
 * Shows the lines that a plan changes in guests' files and raw lines, and in the nodes' files and
 * scripts. Files may hold passwords, so this is never part of a plan. Only a person sees what root
 * reads on a node for it: anybody who can edit a manifest chooses these files.
 *
 * @param reader who gets to see the lines; the plan may be somebody else's
 */
public record FileDiffs(ClusterSession manager, PlanningResult planned, Actor reader) {

  private static final String WITHHELD =
      " (in full, because only a person may see the node's text)";

  /** The guests with the same difference share one. */
  private record Diff(String title, List<String> lines) {}

  public List<String> lines() throws IOException, InterruptedException {
    Map<Diff, List<String>> users = new LinkedHashMap<>();
    for (Step step : planned.plan().steps()) {
      if (step.operation() instanceof GuestFileOperation.PutFile put) {
        users
            .computeIfAbsent(of(put), _ -> new ArrayList<>())
            .add(planned.request().subject(put.vmid()));
      }
    }
    for (Change change : planned.plan().changes()) {
      Integer vmid = change.vmid();
      DesiredGuest entry = vmid == null ? null : planned.desired().guest(vmid);
      List<String> wanted = entry == null ? null : RawLines.declared(entry);
      if (entry != null
          && wanted != null
          && change.fields().stream()
              .anyMatch(one -> FieldSelection.key(one.path()).equals(GuestConfig.RAW))) {
        ObservedGuest guest = planned.inventory().guest(entry.vmid());
        List<String> present =
            guest == null
                ? List.of()
                : RawLines.own(
                    RawLines.text(ConfigReading.rawLines(manager.context().proxmox(), guest)));
        users
            .computeIfAbsent(
                new Diff(
                    "raw lines", LineDiff.of(present, wanted).stream().map(this::masked).toList()),
                _ -> new ArrayList<>())
            .add(change.subject());
      }
    }
    ofNodes(users);
    ofPackages(users);
    List<String> lines = new ArrayList<>();
    users.forEach((diff, guests) -> {
      lines.addAll(List.of("", diff.title() + ", for " + SpelledNumbers.list(guests) + ":"));
      diff.lines().forEach(line -> lines.add("  " + line));
    });
    return lines;
  }

  private String masked(String rawLine) {
    return rawLine.startsWith("+") || isForPerson()
        ? rawLine
        : RedactedValue.of(GuestConfig.RAW, rawLine);
  }

  private Diff of(GuestFileOperation.PutFile put) throws IOException, InterruptedException {
    GuestFile file = put.file();
    String text =
        file.filled(
            UserFiles.of(manager.workspace()).text(file.path()), put.vmid(), put.hostname());
    ObservedGuest guest = planned.inventory().guest(put.vmid());
    String volume = guest == null ? null : file.role().volumeIn(guest.value(file.role().key()));
    String title = file.path();
    String before = "";
    if (volume != null && !isForPerson()) {
      title += WITHHELD;
    } else if (volume != null) {
      var old = new VolumeName(volume, "");
      try {
        before =
            new SnippetShell(manager.context().shell())
                .text(put.nodes().getFirst(), old.storage(), old.file());
      } catch (IOException unread) {
        title += " (in full, because the present file can't be read: " + unread.getMessage() + ")";
      }
    }
    return new Diff(title, LineDiff.of(before.lines().toList(), text.lines().toList()));
  }

  /** The present text of a file that holds a secret stays hidden. */
  private void ofNodes(Map<Diff, List<String>> users) {
    SystemReading reading = manager.declared().systems(manager.context().shell());
    List<CommitOperation.Write> writes =
        planned.plan().steps().stream()
            .flatMap(step ->
                step.operation() instanceof SystemChange change
                    ? change.writes().stream()
                    : Stream.empty())
            .filter(one -> one.operation().values().containsKey(DeclaredContent.VERSION))
            .toList();
    ClusterCollection files = SystemRows.FILES;
    if (isForPerson()) {
      writes.forEach(one -> reading.withText("/" + files.key(one.operation().id())));
    }
    for (CommitOperation.Write write : writes) {
      ObjectOperation one = write.operation();
      String node = files.owner(one.id());
      boolean isFile = one.kind().equals(files.kind());
      String name = (isFile ? "/" : "script ") + files.key(one.id());
      String version = one.fields(Map.of()).getOrDefault(DeclaredContent.VERSION, "");
      String text = reading.content(version);
      String before =
          !isFile || one.action() == ChangeAction.CREATE
              ? ""
              : !isForPerson() || write.before().keySet().stream().anyMatch(files::isSecret)
                  ? null
                  : reading.of(node).content(name);
      Diff diff =
          text == null
              ? new Diff(
                  name,
                  List.of(
                      reading.bytes(version) == null
                          ? "an earlier version, which only the node has"
                          : "binary content, with the version " + version))
              : new Diff(
                  name + (before != null ? "" : isForPerson() ? " (in full)" : WITHHELD),
                  LineDiff.of(
                      before == null ? List.of() : before.lines().toList(), text.lines().toList()));
      users.computeIfAbsent(diff, _ -> new ArrayList<>()).add(node);
    }
  }

  /** A plan only names the first few of the further packages. */
  private void ofPackages(Map<Diff, List<String>> users) {
    for (Step step : planned.plan().steps()) {
      if (step.operation() instanceof SystemChange change) {
        List<String> lines =
            change.writes().stream()
                .map(CommitOperation.Write::operation)
                .filter(one -> one.kind().equals(SystemRows.PACKAGES.kind()))
                .flatMap(
                    one -> ObjectOperation.Risk.phrases(one.risks(), SpelledNumbers::list).stream())
                .toList();
        if (!lines.isEmpty()) {
          users
              .computeIfAbsent(new Diff("packages", lines), _ -> new ArrayList<>())
              .add(change.node());
        }
      }
    }
  }

  /** A build server sets {@code CI}, and others read its logs, as in a pull request. */
  private boolean isForPerson() {
    return isForPerson(reader, manager);
  }

  public static boolean isForPerson(Actor reader, ClusterSession manager) {
    return reader instanceof Actor.Human
        && List.of("", "false", "0")
            .contains(manager.workspace().environment().getOrDefault("CI", ""));
  }

  public static Query<List<String>> of(PlanningResult planned) {
    return (cluster, _) -> {
      try {
        return new FileDiffs(cluster, planned, cluster.caller().actor()).lines();
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable.getMessage(), unreadable);
      }
    };
  }
}
