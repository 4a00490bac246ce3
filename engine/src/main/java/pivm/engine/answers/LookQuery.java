package pivm.engine.answers;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.inside.InsideReader;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.edit.NamedGuest;
import pivm.engine.plan.observed.Readings;
import pivm.engine.rails.Actor;
import pivm.engine.rails.GrantCommands;
import pivm.engine.report.DateText;
import pivm.engine.report.inside.Diagnosis;
import pivm.engine.report.inside.Finding;

/**
 * Looks inside guests now, as far as the viewer may.
 *
 * @param seen has the guests' configurations
 * @param ports to try from outside, besides those of the health checks
 */
public record LookQuery(Inventory seen, Collection<Integer> vmids, List<Integer> ports)
    implements Query<List<GuestLook>> {

  /**
   * @throws pivm.engine.PivmException if one of the guests doesn't exist for the viewer
   */
  @Override
  public List<GuestLook> answer(ClusterSession cluster, Visibility viewer)
      throws InterruptedException {
    List<ObservedGuest> guests =
        vmids.stream()
            .map(vmid ->
                NamedGuest.existing(
                    viewer.seesGuest(vmid) ? seen.guest(vmid) : null,
                    vmid,
                    cluster.connection().place()))
            .toList();
    Instant began = cluster.time().now();
    boolean assistant = cluster.caller().actor() instanceof Actor.Assistant;
    DesiredState declared = cluster.declared().ifValid(ResourceKinds.GUESTS);
    var checking =
        new FutureTask<>(() -> new LookChecks(cluster, seen, declared, viewer).run(guests, ports));
    Thread.ofVirtual().name("checks").start(checking);
    try {
      Map<Integer, GuestInside> insides =
          new InsideReader(
                  cluster.connection().proxmox(),
                  cluster.connection().guests(cluster.time()),
                  cluster.time(),
                  viewer::lacksToEnter)
              .read(
                  guests.stream().filter(viewer::seesFileSystems).toList(), InsideReader.Depth.ALL);
      Map<Integer, List<GuestLook.Check>> checks = ParallelReads.result(checking);
      List<GuestLook> looks = new ArrayList<>();
      for (ObservedGuest guest : guests) {
        DesiredGuest entry = declared.guest(guest.vmid());
        boolean suggests = !assistant && (entry == null || entry.update() == null);
        GuestInside inside =
            guest.running() && !viewer.seesFileSystems(guest)
                ? GuestInside.unread(
                    cluster.time().now(), "you lack VM.GuestAgent.Audit on /vms/" + guest.vmid())
                : insides.get(guest.vmid());

        var look =
            new GuestLook(
                guest,
                inside,
                checks.getOrDefault(guest.vmid(), List.of()),
                List.of(),
                null,
                inside == null ? "" : access(cluster, guest, inside.unread().values()),
                inside == null || !suggests ? "" : inside.machine().updateCommand(),
                assistant);
        looks.add(explained(look, cluster, viewer, declared));
      }
      new InsideWatch(cluster)
          .renew(
              looks.stream().filter(one -> viewer.lacksToEnter(one.guest()) == null).toList(),
              seen,
              began);
      return looks;
    } finally {
      checking.cancel(true);
    }
  }

  /** Adds what is wrong outside, and the change that came before. Both take further calls. */
  private GuestLook explained(
      GuestLook look, ClusterSession cluster, Visibility viewer, DesiredState declared) {
    ObservedGuest guest = look.guest();
    List<Finding> wrong =
        Diagnosis.of(look, new DateText(ZoneOffset.UTC, Readings.now(), true)).stream()
            .filter(Finding::isWrong)
            .toList();
    if (wrong.isEmpty() && vmids.size() > 1) {
      return look;
    }
    List<ClusterHealth.Risk> outside =
        HealthQuery.reader(cluster).of(guest, seen, declared).stream()
            .filter(risk -> risk.inside().isEmpty() && viewer.sees(risk, seen))
            .toList();
    if (wrong.isEmpty()) {
      return look.with(outside, null);
    }
    // Times inside have whole seconds.
    Instant began =
        wrong.stream()
            .map(Finding::since)
            .filter(Objects::nonNull)
            .max(Instant::compareTo)
            .map(at -> at.plusSeconds(2))
            .orElse(Readings.now());
    var trouble =
        ClusterHealth.Risk.of(
            guest,
            ClusterHealth.Cause.GUEST_SERVICE_FAILED,
            wrong.stream().map(Finding::text).collect(Collectors.joining(" ")));
    return look.with(
        outside,
        new PrecedingChanges(cluster.context().store(), seen, viewer.rights(), began)
            .explain(List.of(trouble), cluster.connection())
            .getFirst()
            .before());
  }

  private String access(ClusterSession cluster, ObservedGuest guest, Collection<String> reasons) {
    return reasons.stream()
        .map(reason -> remedy(cluster, seen, guest, reason))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("");
  }

  /** Says how PIVM gets into a guest that it couldn't enter; null if that isn't known. */
  static @Nullable String remedy(
      ClusterSession cluster, Inventory seen, ObservedGuest guest, String reason) {
    return switch (reason) {
      case InsideReader.NO_ROOT ->
          "To let PIVM in, run it as root on a node, or set up ssh: pivm setup --ssh root@NODE";
      case InsideReader.NO_EXEC ->
          "To let PIVM in, run it as root on a node, or set up ssh (pivm setup --ssh root@NODE), or give its account root in the VM: "
              + new GrantCommands(cluster.connection().user(), seen.rights(), null)
                  .command("/vms/" + guest.vmid(), List.of("VM.GuestAgent.Unrestricted"));
      case InsideReader.NO_AGENT ->
          "To let PIVM in, install qemu-guest-agent in the VM, set its option agent=1, and restart it.";
      case InsideReader.SILENT_AGENT ->
          "The VM may still boot or may hang, or qemu-guest-agent doesn't run in it. Its console shows which: pivm guest console "
              + guest.vmid();
      case InsideReader.AGENT_REFUSES ->
          "To let PIVM in, allow guest-exec in the VM's /etc/sysconfig/qemu-ga.";
      default -> null;
    };
  }
}
