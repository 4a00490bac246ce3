package pivm.cli.kit;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.terminal.CommandCall;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.procedures.kit.Kit;
import pivm.engine.procedures.kit.KitRecord;
import pivm.engine.procedures.kit.KitSummary;
import pivm.engine.procedures.kit.KitWriter;
import pivm.engine.report.WrappedText;
import pivm.engine.store.RecordCodec;
import pivm.gitops.git.Commit;
import pivm.gitops.kit.KitRun;
import pivm.proxmox.json.Json;

/** Describes a kit without its secrets. */
final class KitText {
  private KitText() {}

  static Json.Obj json(Kit kit) {
    return RecordCodec.COMMON
        .write(kit.summary())
        .with("guests", RecordCodec.COMMON.json(kit.guests()));
  }

  static Json json(KitRun run) {
    return RecordCodec.COMMON.write(run.outcome()).with("kit", json(run.kit()));
  }

  static void print(CommandCall call, KitRun run) {
    KitWriter.Outcome outcome = run.outcome();
    outcome.written().forEach(copy -> call.output().line("Wrote " + copy.path()));
    outcome.current().forEach(copy -> call.printProgress(copy.path() + " is up to date."));
    if (!outcome.written().isEmpty() && !call.quiet()) {
      contents(run.kit()).forEach(call.output()::line);
    }
    run.risks().forEach(risk -> call.printProgress("warning: " + risk));
    (call.quiet() ? run.problems() : outcome.failures()).forEach(call::printReason);
  }

  static List<String> contents(Kit kit) {
    KitSummary summary = kit.summary();
    KitSummary.Repository repository = summary.repository();
    List<String> lines =
        new ArrayList<>(
            List.of(
                "",
                "It contains",
                "  the configuration of "
                    + CountedNouns.of(summary.nodes().size(), "node")
                    + ", "
                    + CountedNouns.of(kit.guests().size(), "guest")
                    + " and "
                    + CountedNouns.of(summary.storages().size(), "storage"),
                "  PIVM's key, "
                    + CountedNouns.of(kit.holds().size(), "hold")
                    + " and "
                    + CountedNouns.of(kit.runs(), "run")));
    if (kit.hasManifests()) {
      lines.add(
          "  the manifests"
              + (repository == null ? "" : ", at commit " + Commit.shortId(repository.commit())));
    }
    if (summary.root()) {
      lines.add("  passwords, second factors and token secrets");
    }
    for (KitSummary.KeptStorage storage : summary.storages()) {
      if (storage.password() || storage.key() != null) {
        lines.add(
            "  the "
                + (storage.key() == null
                    ? "password"
                    : storage.password() ? "password and encryption key" : "encryption key")
                + " of "
                + storage.id());
      }
    }
    if (!summary.missing().isEmpty()) {
      lines.add("It lacks");
      summary.missing().forEach(what -> lines.add("  " + what));
    }
    return lines;
  }

  static String sheet(KitRecord last) {
    KitSummary kit = last.summary();
    KitSummary.Repository repository = kit.repository();
    return "Recovery sheet for the cluster "
        + kit.name()
        + ", as of "
        + kit.written().atZone(ZoneId.systemDefault()).toLocalDate()
        + "\n"
        + section(
            "You need",
            Stream.of(
                "[ ] the newest kit, and a login for the place where it is kept",
                "[ ] the offline key, AGE-SECRET-KEY-1..., kept at: ____________________",
                "    Its public key: " + kit.recipient(),
                "[ ] the package of PIVM " + kit.version() + " or later",
                "[ ] an installer of Proxmox VE 9",
                "[ ] access to the machines' consoles"))
        + section(
            "Kits",
            last.copies().stream()
                .map(copy ->
                    copy.path()
                        + (copy.risk() == null
                            ? ""
                            : "\n  would be lost with the cluster: " + copy.risk())))
        + section("Nodes", kit.nodes().stream().map(node -> node.name() + "  " + node.address()))
        + section(
            "Backups",
            kit.storages().stream()
                .filter(KitSummary.KeptStorage::backups)
                .map(one ->
                    one.id()
                        + "  "
                        + one.type()
                        + "  "
                        + one.place()
                        + (one.key() == null
                            ? ""
                            : "\n  fingerprint of its key:\n" + halves(one.key()).indent(2))))
        + section(
            "Repository",
            Stream.ofNullable(repository)
                .filter(one -> !one.url().isEmpty())
                .map(one -> one.url() + ", branch " + one.branch()))
        + section(
            "Fingerprint of the cluster (a rebuilt one has another)",
            Stream.of(halves(kit.cluster())))
        + section("Not in the kit", kit.missing().stream().map(what -> WrappedText.fit(what, 76)))
        + section(
            "Steps",
            Stream.of(
                "1. Install the nodes with the same names and addresses, and join them.",
                "2. Install PIVM on one node, and copy the kit there.",
                "3. pivm kit verify KIT",
                "4. pivm rebuild --kit KIT",
                "To open the kit without PIVM: age -d -i KEYFILE KIT | tar x"));
  }

  private static String halves(String fingerprint) {
    return fingerprint.replaceFirst("^.{48}(?=.)", "$0\n");
  }

  private static String section(String title, Stream<String> lines) {
    String body = lines.map(line -> line.stripTrailing().indent(2)).collect(Collectors.joining());
    return body.isEmpty() ? "" : "\n" + title + "\n" + body;
  }
}
