package pivm.engine.answers;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import pivm.engine.answers.timeline.PrecedingChanges;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.model.inside.Barrier;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.GuestLook;
import pivm.engine.model.inside.InsideTrouble;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.observe.inside.InsideProbe;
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
    List<Looks.Look> taken =
        new Looks(cluster, seen, declared, viewer).take(guests, InsideProbe.ALL, ports);
    // What a limited viewer has missed mustn't replace the others' reading.
    new InsideWatch(cluster)
        .renew(
            taken.stream()
                .filter(one ->
                    viewer.seesFileSystems(one.guest()) && viewer.lacksToEnter(one.guest()) == null)
                .toList(),
            seen,
            began);
    List<GuestLook> looks = new ArrayList<>();
    for (Looks.Look one : taken) {
      ObservedGuest guest = one.guest();
      GuestInside inside = one.inside();
      Barrier barrier = inside == null ? null : inside.barrier();
      DesiredGuest entry = declared.guest(guest.vmid());
      boolean suggests = !assistant && (entry == null || entry.update() == null);
      var look =
          new GuestLook(
              guest,
              inside,
              one.checks(),
              List.of(),
              null,
              barrier == null ? "" : remedy(cluster, seen, guest, barrier),
              inside == null || !suggests ? "" : inside.machine().updateCommand(),
              assistant);
      looks.add(explained(look, cluster, viewer, declared));
    }
    return looks;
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
    List<ClusterHealth.Risk> risks = HealthQuery.reader(cluster).of(guest, seen, declared);
    List<ClusterHealth.Risk> outside =
        risks.stream().filter(risk -> risk.inside().isEmpty() && viewer.sees(risk, seen)).toList();
    if (wrong.isEmpty()) {
      return look.with(outside, null);
    }
    return look.with(
        outside,
        new PrecedingChanges(cluster.context().store(), seen, viewer.rights(), Readings.now())
            .explain(List.of(trouble(guest, wrong, risks)), cluster.connection())
            .getFirst()
            .before());
  }

  /**
   * Makes one trouble of what is wrong. If the guest doesn't tell when that began, the stored
   * trouble tells when it was first seen.
   */
  private static ClusterHealth.Risk trouble(
      ObservedGuest guest, List<Finding> wrong, List<ClusterHealth.Risk> stored) {
    String words = wrong.stream().map(Finding::text).collect(Collectors.joining(" "));
    var trouble = ClusterHealth.Risk.of(guest, ClusterHealth.Cause.GUEST_SERVICE_FAILED, words);
    Instant began =
        wrong.stream()
            .map(Finding::since)
            .filter(Objects::nonNull)
            .max(Instant::compareTo)
            .orElse(null);
    if (began != null) {
      // A guest's times are calculated from whole seconds.
      var failure =
          new InsideTrouble(
              InsideTrouble.Kind.SERVICE, "", words, began.plusSeconds(1), null, null, false);
      return trouble.with(List.of(failure), words);
    }
    boolean disks = wrong.stream().allMatch(one -> one.kind().matches("disk_full|no_inodes"));
    return stored.stream()
        .filter(one -> !one.inside().isEmpty() && (one.share() != null) == disks)
        .findFirst()
        .map(one -> one.with(one.inside(), words))
        .orElse(trouble);
  }

  /** Says how PIVM gets into a guest that it couldn't enter. */
  static String remedy(
      ClusterSession cluster, Inventory seen, ObservedGuest guest, Barrier barrier) {
    return switch (barrier) {
      case NO_ROOT ->
          "To let PIVM in, run it as root on a node, or set up ssh: pivm setup --ssh root@NODE";
      case NO_EXEC ->
          "To let PIVM in, run it as root on a node, or set up ssh (pivm setup --ssh root@NODE), or give its account root in the VM: "
              + new GrantCommands(cluster.connection().user(), seen.rights(), null)
                  .command("/vms/" + guest.vmid(), List.of("VM.GuestAgent.Unrestricted"));
      case NO_AGENT ->
          "To let PIVM in, install qemu-guest-agent in the VM, set its option agent=1, and restart it.";
      case SILENT_AGENT ->
          "The VM may still boot or may hang, or qemu-guest-agent doesn't run in it. Its console shows which: pivm guest console "
              + guest.vmid();
      case AGENT_REFUSES -> "To let PIVM in, allow guest-exec in the VM's /etc/sysconfig/qemu-ga.";
    };
  }
}
