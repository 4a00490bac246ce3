package pivm.assistant;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.GuestDetails;
import pivm.engine.answers.GuestDetails.Cores;
import pivm.engine.answers.GuestQuery;
import pivm.engine.answers.GuestQuery.Part;
import pivm.engine.answers.PreflightQuery;
import pivm.engine.answers.records.RunQueries;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.memory.JournalRecord;
import pivm.engine.memory.Run;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.ChangeSummary;
import pivm.engine.model.plan.Coverage;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.Side;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.rails.PendingChange;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.SnapshotTree;
import pivm.engine.rails.review.PreflightText;
import pivm.engine.report.GuestAspect;
import pivm.engine.report.GuestState;
import pivm.engine.report.LoadJson;
import pivm.engine.report.LoadText;
import pivm.engine.report.plan.DiskGrowth;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.run.display.CompletedWork;
import pivm.engine.text.SpelledNumbers;
import pivm.gitops.status.ComparedGuests;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.RedactedValue;
import pivm.proxmox.json.Json;

/** {@code show_guest}. */
record GuestTools(ToolContext context, Visibility reader) {
  private static final int MOST_RUNS = 10;

  ToolAnswer show(int vmid, String part) throws InterruptedException {
    ComparedGuests compared = context.guests(Set.of(vmid));
    PlanReport report = compared.report();
    GuestState state = compared.state(vmid);
    if (compared.seen().guest(vmid) == null) {
      return ToolAnswer.error(
          "There is no guest "
              + vmid
              + ", or you can't see it. To list all guests, use list_guests.");
    }
    var parts = EnumSet.of(Part.AGAIN, Part.LOAD);
    if (part.equals("config")) {
      parts.add(Part.RAW_LINES);
    } else if (!part.matches("preflight|history|inside")) {
      parts.addAll(List.of(Part.ADDRESSES, Part.SNAPSHOTS, Part.BACKUPS));
    }
    GuestDetails details =
        context.manager().ask(new GuestQuery(vmid, context.seen(), parts), reader);
    ObservedGuest guest = details.guest();
    GuestLoad load = details.load();
    var text = new LoadText(context.dates(), UntrustedText::path);
    List<String> lines = new ArrayList<>();
    lines.add(
        guest.type().manifestName()
            + " "
            + GuestListTool.named(guest)
            + " on "
            + guest.node()
            + ", "
            + GuestListTool.power(guest)
            + ": "
            + (state == GuestState.SYNC ? "in sync with git" : state.text()));
    lines.addAll(HoldNotes.of(compared, held -> held == vmid));
    GuestConfig config = guest.config();
    switch (part) {
      case "config" -> {
        lines.addAll(config(config));
        List<String> raw = details.rawLines();
        if (raw != null) {
          lines.addAll(RawLinesText.of(raw));
          config = config == null ? null : RawLines.in(config, raw);
        } else {
          lines.add("Its raw lxc lines can't be read.");
        }
        lines.addAll(new FirewallText(context).ofGuest(vmid));
      }
      case "preflight" -> lines.addAll(preflight(vmid));
      case "history" -> lines.addAll(history(vmid));
      case "inside" -> lines.addAll(new InsideText(context, reader).look(vmid, true));
      default -> {
        lines.addAll(new InsideText(context, reader).look(vmid, false));
        lines.addAll(load(guest, load, text));
        lines.addAll(summary(details, report));
      }
    }
    return ToolAnswer.of(lines)
        .with(data(guest, state, config, report).with("load", LoadJson.of(load, text)));
  }

  /**
   * Describes the guest's load. If the guest is slow, explains why; if a disk is full, suggests a
   * request to grow it.
   */
  private List<String> load(ObservedGuest guest, GuestLoad load, LoadText text) {
    if (!guest.running()) {
      return List.of();
    }
    String figures = text.figures(load);
    if (load.fileSystems().isEmpty()) {
      figures += figures.isEmpty() ? "File systems unknown" : ", file systems unknown";
    }
    List<String> lines = new ArrayList<>();
    lines.add(text.summary(load) + (figures.isEmpty() ? "" : " " + figures + "."));
    String request = "plan_change, change guest " + guest.vmid() + ":";
    if (load.shortages().stream().anyMatch(one -> one.figure() == LoadFigure.CPU)) {
      lines.add("To relieve it: " + request + " cores=N. If its node is busy too: plan_task move.");
    }
    load.full().stream()
        .map(full -> DiskGrowth.of(guest, full))
        .map(growth ->
            growth.byAgent() && context.mayGrowFileSystems(guest.vmid())
                ? "To grow the disk and its file system: " + request + " " + growth.field()
                : growth.text(request))
        .distinct()
        .forEach(lines::add);
    return List.copyOf(lines);
  }

  private Json.Obj data(
      ObservedGuest guest, GuestState state, @Nullable GuestConfig config, PlanReport report) {
    Coverage coverage = report.coverage();
    List<Json.Obj> differences =
        report.changes().stream()
            .filter(change -> Objects.equals(change.vmid(), guest.vmid()))
            .map(change -> PlanData.change(change, coverage, context.seen()))
            .toList();
    Json.Builder values = Json.object();
    List<Json> pending = new ArrayList<>();
    if (config != null) {
      config.values().forEach((key, value) -> values.put(key, shown(key, value)));
      PendingChange.keys(guest.withConfig(config), context.seen())
          .forEach(key -> pending.add(Json.of(key)));
    }
    return GuestListTool.row(guest, state)
        .put("differences", Json.array(differences))
        .put("restart_pending", Json.array(pending))
        .put("config", values.build())
        .build();
  }

  private static String waiting(String path, @Nullable String from, @Nullable String to) {
    return path
        + " is "
        + shown(path, Objects.requireNonNullElse(from, "none"))
        + ", after a restart "
        + shown(path, Objects.requireNonNullElse(to, "none"));
  }

  private List<String> summary(GuestDetails details, PlanReport report) {
    ObservedGuest guest = details.guest();
    GuestConfig config = guest.config();
    List<String> lines = new ArrayList<>();
    Map<String, String> pendingSides = new HashMap<>();
    for (Change change : report.changes()) {
      if (Objects.equals(change.vmid(), guest.vmid())) {
        for (FieldChange field : change.fields()) {
          Side side = report.coverage().comparison().side(change, field);
          String where = side == Side.UNKNOWN ? "" : " (changed in " + side.shown() + ")";
          if (field.effect() != ChangeEffect.PENDING || change.action() != ChangeAction.PENDING) {
            lines.add(ToolPlanText.field(field, " now, git says ") + where);
          } else {
            pendingSides.put(field.path(), where);
          }
        }
      }
    }
    if (!lines.isEmpty()) {
      lines.add(
          "Answers (plan_change, id " + guest.vmid() + "): reset_to_git, update_git, ignore.");
    }
    if (config != null) {
      for (PendingChange change : PendingChange.of(config)) {
        String key = change.key();
        lines.add(
            waiting(key, change.from(), change.to())
                + pendingSides.getOrDefault(key, "")
                + (change.losing() == null
                    ? ": plan_task restart"
                    : ". Ask the user before a restart, which would " + change.loss()));
      }
      for (FieldChange field : details.stored()) {
        lines.add(waiting(field.path(), field.from(), field.to()) + ": plan_task restart");
      }

      lines.add(
          "Memory "
              + SpelledNumbers.memory(guest.maxMemory())
              + (details.cores() instanceof Cores.Limited(int each, int sockets)
                  ? ", cores " + each + (sockets > 1 ? " on each of " + sockets + " sockets" : "")
                  : ", no limit on cores")
              + (guest.uptime() == 0 ? "" : ", up " + guest.uptime() / 3600 + " h")
              + (config.value("description") == null
                  ? ". No description."
                  : ". Has a description."));
      var network =
          new GuestAspect.Network(new TreeMap<>(Map.of(guest.vmid(), details.addresses())));
      lines.add(
          UntrustedText.sentence(
              network.text(guest) + ". Start: " + new GuestAspect.Start().text(guest) + ".",
              context.seen()));
    }
    lines.add(snapshots(guest.vmid(), guest.snapshots()));
    lines.addAll(new BackupsText(context, reader).of(details.backups()));
    return lines;
  }

  private List<String> preflight(int vmid) throws InterruptedException {
    Preflight check = context.manager().ask(new PreflightQuery(vmid), reader);
    return PreflightText.lines(check, check.at(), UntrustedText::path).stream()
        .map(line -> UntrustedText.sentence(line, context.seen()))
        .toList();
  }

  private String snapshots(int vmid, @Nullable List<Snapshot> all) {
    if (all == null || all.isEmpty()) {
      return all == null ? "Its snapshots can't be read." : "No snapshots.";
    }
    var folded = FoldedSnapshots.of(vmid, SnapshotTree.latestFirst(all).reversed());
    List<String> words =
        folded.words(
            found ->
                UntrustedText.name(found.name())
                    + (found.taken() == null
                        ? ""
                        : " (" + context.dates().moment(found.taken()) + ")"),
            context.dates()::moment);
    return "Snapshots: "
        + String.join(", ", words)
        + (folded.scheduled().isEmpty() ? "." : ". roll_back takes a time, such as to=2h.");
  }

  private static List<String> config(@Nullable GuestConfig config) {
    if (config == null) {
      return List.of("Its configuration can't be read.");
    }
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, String> one : config.values().entrySet()) {
      if (!one.getKey().equals(GuestConfig.RAW)) {
        lines.add(one.getKey() + "=" + shown(one.getKey(), one.getValue()));
      }
    }
    return List.copyOf(lines);
  }

  /** Hides secrets and untrusted text. */
  private static String shown(String key, String value) {
    if (key.equals(GuestConfig.RAW)) {
      return String.join("\n", RawLinesText.of(RawLines.all(value)));
    }
    return ToolPlanText.isText(key)
        ? "(read_untrusted)"
        : key.equals("sshkeys")
            ? "(keys; to copy them: ssh_keys=from:VMID)"
            : UntrustedText.setting(key, RedactedValue.of(key, value));
  }

  private List<String> history(int vmid) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    for (Run run : context.manager().ask(RunQueries.affecting(vmid), reader)) {
      JournalRecord.RunStarted start = run.started();

      if (start != null && lines.size() < MOST_RUNS) {
        Collection<String> guestChanges =
            run.changes().stream()
                .filter(change -> change.vmid() == vmid)
                .map(ChangeSummary::sentence)
                .toList();
        lines.add(
            context.dates().moment(start.at())
                + " "
                + UntrustedText.name(start.actor())
                + ", "
                + CompletedWork.of(run, change -> change.vmid() == vmid).state().word()
                + ": "
                + UntrustedText.change(String.join(", ", guestChanges), context.seen()));
      }
    }
    return lines.isEmpty()
        ? List.of("PIVM hasn't changed it yet. To see all changes, use list_changes.")
        : lines;
  }
}
