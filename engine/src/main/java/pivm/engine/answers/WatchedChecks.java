package pivm.engine.answers;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inside.CheckResult;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.observe.trouble.InsideRecords;
import pivm.engine.observe.trouble.InsideRecords.Looked;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.pipeline.PipelineContext;
import pivm.engine.run.workers.health.GuestHealthChecks;
import pivm.engine.run.workers.health.HealthDiagnosis;

/** Runs the declared health checks outside a run, and decides which failures are troubles. */
final class WatchedChecks {
  private static final Pattern STATUS = Pattern.compile(".* answers with (\\d{3})");

  private static final String SILENCE =
      "(?is).*(doesn't answer|no address|timed out|nothing answers|no route|unreachable).*";

  private final ClusterSession cluster;
  private final Inventory seen;
  private final DesiredState declared;
  private final InsideRecords records;

  WatchedChecks(ClusterSession cluster, Inventory seen, InsideRecords records) {
    this.cluster = cluster;
    this.seen = seen;
    this.records = records;
    this.declared = cluster.declared().ifValid(ResourceKinds.GUESTS);
  }

  /** Returns a result for each guest whose check is due. */
  Map<Integer, HealthDiagnosis> run(List<ObservedGuest> guests) throws InterruptedException {
    var results = new HashMap<Integer, HealthDiagnosis>();
    List<Integer> asked = new ArrayList<>();
    for (ObservedGuest guest : guests) {
      GuestHealth health = health(guest);

      if (health != null && isOutOfReach(guest, health)) {
        results.put(
            guest.vmid(),
            new HealthDiagnosis(
                HealthDiagnosis.State.UNKNOWN, "this machine isn't on its network"));
      } else if (health != null) {
        asked.add(guest.vmid());
      }
    }
    PipelineContext context = cluster.context();
    results.putAll(
        GuestHealthChecks.allowedBy(
                seen.rights(),
                context.settings().fromGit(),
                context.proxmox(),
                context.observer(),
                context.shell(),
                context.time())
            .now(asked, declared, seen));
    return results;
  }

  private @Nullable GuestHealth health(ObservedGuest guest) {
    DesiredGuest entry = declared.guest(guest.vmid());
    return entry != null && GuestHealthChecks.isDue(entry, guest) ? entry.health() : null;
  }

  /** Behind a tunnel, a guest's address would lead to another machine. */
  private boolean isOutOfReach(ObservedGuest guest, GuestHealth health) {
    ClusterConnection connection = cluster.connection();
    return !health.ports().isEmpty()
        && !connection.shell().reaches(guest.node())
        && !connection.sharesNetwork(cluster.workspace());
  }

  /**
   * @param at the time of the guest's uptime
   * @param result null if it has no check
   */
  Looked looked(
      ObservedGuest guest, Instant at, GuestInside inside, @Nullable HealthDiagnosis result) {
    Instant booted = at.minusSeconds(guest.uptime()).truncatedTo(ChronoUnit.SECONDS);
    return new Looked(guest, booted, inside, judged(guest, result));
  }

  private CheckResult judged(ObservedGuest guest, @Nullable HealthDiagnosis result) {
    GuestHealth health = health(guest);
    if (health == null || result == null) {
      // A command outside the manifests' folder knows of no check, and so mends none.
      return declared.guests().isEmpty() ? CheckResult.unknown("") : CheckResult.NONE;
    }
    if (result.works()) {
      return CheckResult.PASSES;
    }
    String doubt = result.fails() ? doubt(guest, health, result.reason()) : result.reason();
    return doubt == null
        ? CheckResult.fails(words(health, result.reason()))
        : CheckResult.unknown("its health check has no result: " + doubt);
  }

  /** Returns why a failure may not be the guest's; null if it is. */
  private @Nullable String doubt(ObservedGuest guest, GuestHealth health, String reason) {
    if (Duration.ofSeconds(guest.uptime()).compareTo(health.within()) < 0) {
      return "it has only just started";
    }
    if (answer(health, reason) == null && !records.hasPassed(guest)) {
      return "it has never answered from here, so it may be out of reach";
    }
    return cluster.changing() == null ? null : "a run is in progress";
  }

  /** The reason itself may quote the guest. */
  private static String words(GuestHealth health, String reason) {
    String answer = answer(health, reason);
    if (answer == null && reason.matches(SILENCE) && !health.ports().isEmpty()) {
      answer = port(health, reason) + " doesn't answer";
    }
    return "its health check fails" + (answer == null ? "" : ": " + answer);
  }

  /**
   * Returns what the guest itself has answered; null if nothing has come back, as behind a firewall
   * or in another VLAN.
   */
  private static @Nullable String answer(GuestHealth health, String reason) {
    Matcher status = STATUS.matcher(reason);
    if (reason.matches("(?s)(its health command exits|the command didn't end).*")) {
      return "its command doesn't succeed";
    }
    if (health.agent() && reason.contains("guest agent")) {
      return "its guest agent doesn't answer";
    }
    if (status.matches()) {
      return "its web page answers with " + status.group(1);
    }
    return !health.ports().isEmpty() && reason.contains("Connection refused")
        ? port(health, reason) + " is closed"
        : null;
  }

  private static String port(GuestHealth health, String reason) {
    List<Integer> ports = health.ports();
    return "port " + (reason.startsWith("port ") ? ports.getFirst() : ports.getLast());
  }
}
