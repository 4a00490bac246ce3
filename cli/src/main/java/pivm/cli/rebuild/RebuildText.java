package pivm.cli.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.plan.PlanPrinter;
import pivm.cli.terminal.CommandCall;
import pivm.engine.ExitCode;
import pivm.engine.answers.ConnectionQuery;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.RebuildRecord;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRestore;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.rebuild.ManifestAdditions;
import pivm.engine.rebuild.RebuildResult;
import pivm.engine.report.PrintableText;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.JsonText;

/** What a rebuild prints before and after its run. */
record RebuildText(CommandCall call) {
  void overview(RebuildRecord record, @Nullable Kit kit, Manager manager)
      throws InterruptedException {

    List<String> lines = new ArrayList<>();
    lines.add(
        kit == null
            ? "Rebuild without a kit: only declared guests come back, and no keys or logins."
            : "Rebuild "
                + kit.summary().name()
                + " from its kit of "
                + WayBack.time(kit.summary().written())
                + ".");
    lines.add("Manifests: " + record.manifests());
    lines.addAll(
        List.of(
            "",
            "  1. Bridges, users"
                + (kit == null || record.choices().freshSecrets() ? " without" : " with")
                + " their logins, storages, datacenter objects and images",
            "  2. These guests, from surviving disks or else their newest usable backups:"));
    Set<Integer> present =
        manager.ask(new InventoryQuery.Listed()).stream()
            .map(ObservedGuest::vmid)
            .collect(Collectors.toSet());
    for (LostGuest guest : record.guests()) {
      String node = guest.node();
      lines.add(
          "       "
              + guest.subject()
              + (present.contains(guest.vmid())
                  ? ": a guest with its VMID exists, and stays as it is"
                  : guest.state() == LostGuest.State.SKIPPED
                      ? ": skipped"
                      : node == null ? "" : " on " + record.choices().node(node)));
    }
    lines.addAll(
        List.of(
            "  3. The firewall, then the guests' start and health checks",
            "  4. Permissions, replication, HA and backup jobs, then PIVM's timers",
            "",
            "The stages run without further questions. No guest is overwritten or created empty."));
    Stream.of(record.choices().nodes(), record.choices().storages())
        .forEach(names ->
            names.forEach(
                (old, next) -> lines.add(old + " becomes " + next + ", also in the manifests.")));
    if (!present.isEmpty()) {
      lines.add(
          "warning: this cluster already has "
              + CountedNouns.of(present.size(), "guest")
              + ", and gets the lost cluster's firewall, users and jobs.");
    }
    if (kit != null) {
      lines.addAll(additions(new ManifestAdditions(manager, kit, record.choices())));
      new KitRestore(kit)
          .missingFiles()
          .forEach(file -> lines.add("The kit writes " + file + " on this machine."));
      lines.add("Kits aren't signed: whoever wrote this one controls the new cluster.");
      kit.summary().missing().forEach(one -> lines.add("warning: the kit lacks " + one));
    }
    lines.addAll(
        List.of(
            "The old cluster must stay off.",
            "",
            "The CA of " + manager.ask(new ConnectionQuery()).place() + " has the fingerprint",
            "  " + manager.ask(ConnectionQuery.FINGERPRINT),
            "Compare it with that of pve-root-ca.pem, on a new node's console: pvenode cert info"));
    lines.forEach(line -> call.printReason(PrintableText.line(line)));
  }

  private static List<String> additions(ManifestAdditions additions) {
    List<String> lines = new ArrayList<>();
    if (!additions.lines().isEmpty()) {
      lines.add(
          "These were undeclared. They come back and get entries in the manifests, unless you add --only-declared:");
      additions.lines().forEach(line -> lines.add("  " + line));
    }
    lines.addAll(additions.leftOut());
    return lines;
  }

  ExitCode result(RebuildResult result, String fingerprint) {
    PlanningResult left = result.left();
    boolean inSync = left != null && left.report().inSync();
    boolean complete = result.guests().stream().noneMatch(LostGuest::isOpen);
    if (call.output().json()) {
      call.output()
          .line(
              JsonText.write(
                  RecordCodec.COMMON
                      .with(
                          RecordCodec.Adapter.word(
                              LostGuest.State.class,
                              state -> state.name().toLowerCase(Locale.ROOT)))
                      .write(
                          new Form(
                              1,
                              "rebuild",
                              fingerprint,
                              left != null,
                              result.halt(),
                              inSync,
                              result.guests(),
                              result.problems(),
                              result.notes(),
                              result.clients()))));
    } else {
      text(result, complete);
    }
    return inSync && complete && result.problems().isEmpty() ? ExitCode.DONE : ExitCode.PARTLY_DONE;
  }

  private record Form(
      int format,
      String event,
      String fingerprint,
      boolean ended,
      @Nullable String halt,
      boolean inSync,
      List<LostGuest> guests,
      List<String> problems,
      List<String> notes,
      List<String> clients) {}

  private void text(RebuildResult result, boolean complete) {
    PlanningResult left = result.left();
    if (left != null) {
      call.output().line("");
      PlanPrinter.show(call, left);
    }
    List<LostGuest> back = result.guests().stream().filter(LostGuest::isBack).toList();
    section(
        "Back",
        back.stream()
            .flatMap(one ->
                lines(
                    one,
                    one.isRestoredByHand() ? ", restored by hand" : ", from " + one.source())));
    section(
        "Missing",
        Stream.concat(
            result.guests().stream()
                .filter(one -> !one.isBack())
                .flatMap(
                    one -> lines(one, one.state() == LostGuest.State.SKIPPED ? ", skipped" : "")),
            result.problems().stream()));
    if (left != null) {
      section(
          "These need the new fingerprints (pvenode cert info)",
          Stream.concat(
              Stream.of(
                  "browsers and ssh's known_hosts",
                  "PIVM on other machines, which also needs new tokens: pivm setup --token-only"),
              result.clients().stream().map("the client of the token "::concat)));
    }
    long partly = back.stream().filter(LostGuest::lacksData).count();
    section("Notes", result.notes().stream());
    call.output().line("");
    call.output()
        .line(
            back.size()
                + " of "
                + CountedNouns.of(result.guests().size(), "guest")
                + " came back"
                + (partly == 0 ? "." : ", " + partly + " of them without some data."));
    if (result.halt() != null) {
      call.output()
          .line("The rebuild is unfinished. " + result.halt() + ", then run: pivm rebuild");
      call.output().line("To go on as it is: pivm rebuild --finish");
    } else if (!complete) {
      call.output().line("To try the missing and stopped guests again: pivm rebuild");
      call.output()
          .line("To create one empty, from the template in its entry: pivm guest recreate VMID");
    }
  }

  private static Stream<String> lines(LostGuest guest, String rest) {
    return Stream.concat(
        Stream.of(guest.subject() + rest), guest.notes().stream().map("  "::concat));
  }

  private void section(String title, Stream<String> content) {
    List<String> lines = content.toList();
    if (!lines.isEmpty()) {
      call.output().line("");
      call.output().line(title);
      lines.forEach(line -> call.output().line("  " + PrintableText.line(line)));
    }
  }
}
