package pivm.engine.rails.rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.ReplicationJob;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.NodeFailures;
import pivm.engine.rails.rebuild.RebuildForecast.ManualStep;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;

/** The steps that replace one lost node (pve-docs, pvecm.adoc, pmxcfs.adoc and pveceph.adoc). */
record ReplacementSteps(Disaster loss, String node, List<GuestForecast> guests) {
  List<ManualStep> all() {
    var install = new InstallSteps(loss);
    List<ManualStep> steps = new ArrayList<>();
    steps.add(
        new ManualStep(
            "Make sure that "
                + node
                + " is off, and never starts again with its old installation."));
    if (!loss.inventory().hosting().votes().without(node, loss.inventory())) {
      steps.add(
          new ManualStep(
              "If pvecm status on "
                  + member()
                  + " shows no quorum, lower the expected votes to those that are left.",
              "pvecm expected " + votesLeft()));
    }
    if (install.hasCeph() && !loss.keepsCephMonitors()) {
      steps.add(
          new ManualStep(
              "If ceph status hangs, the monitors have no quorum. Remove "
                  + node
                  + " from a surviving monitor's map, or rebuild a monitor from the OSDs, as Ceph's manual describes."));
    }
    steps.add(
        new ManualStep(
            "If a timer or the git agent applies the manifests, pause it: it would put back what these steps remove. Use the first command on each machine with the timer, or the second for git.",
            "systemctl disable --now pivm-guests.timer",
            "pivm gitops suspend"));
    if (jobs().findAny().isPresent() || guests.stream().anyMatch(one -> one.guest().byHa())) {
      steps.add(
          new ManualStep(
              "Declare the replication jobs and HA rules, so that an apply can put them back.",
              "pivm import ha"));
    }
    steps.addAll(moves());
    steps.addAll(removal(install));
    steps.add(install.install());
    steps.add(
        new ManualStep(
            "On "
                + node
                + ", set up the network as it was, and join. With a separate cluster network, add --link0 and the node's address in it.",
            InstallSteps.join(member()),
            "pvecm updatecerts"));
    steps.add(
        new ManualStep(
            "Take the node's own files from a kit of before the loss, and put back what it needs, such as mounts, snippets, hook scripts, subuid and subgid.",
            "age -d -i KEY KIT | tar x nodes/" + node));
    steps.addAll(install.afterJoining());
    addIfNeeded(
        steps,
        "Restore the guests whose disks are lost. Set their configurations aside first, so that no surviving disk is deleted.",
        guests.stream().flatMap(ReplacementSteps::restore));
    steps.add(
        new ManualStep(
            "Put back what the manifests declare, such as HA and replication jobs. First save what you need from the replicas of restored guests: a job can delete them.",
            "pivm apply"));
    steps.add(
        new ManualStep(
            "Turn on what you paused.",
            "systemctl enable --now pivm-guests.timer",
            "pivm gitops resume"));
    return steps;
  }

  private Stream<String> remaining() {
    return loss.inventory().nodes().keySet().stream()
        .filter(one -> !one.equals(node))
        .sorted(Comparator.comparing(one -> !loss.inventory().online(one)));
  }

  private String member() {
    return remaining().findFirst().orElseThrow();
  }

  private int votesLeft() {
    return remaining()
        .filter(loss.inventory()::online)
        .mapToInt(one -> loss.inventory().hosting().votes().nodes().getOrDefault(one, 1))
        .sum();
  }

  private List<ManualStep> moves() {
    var failures = new NodeFailures(loss.inventory());
    List<String> byHa = new ArrayList<>();
    List<String> moves = new ArrayList<>();
    List<String> unsure = new ArrayList<>();
    for (GuestForecast one : guests) {
      ObservedGuest guest = one.guest();
      if (one.source() instanceof GuestSource.Disks) {
        GuestOutcome outcome = failures.of(guest.vmid());
        if (guest.byHa()) {
          byHa.add(
              guest.subject()
                  + (outcome == null || outcome.fate() == GuestOutcome.Result.STARTS
                      ? ""
                      : " (but " + outcome.reason() + ")"));
        } else {
          target(one).ifPresent(target -> moves.add(move(guest, folder(guest, target))));
        }
      } else if (one.source() instanceof GuestSource.Unknown && !guest.byHa()) {
        loss.jobs(guest)
            .findFirst()
            .ifPresent(job -> unsure.add(move(guest, folder(guest, job.target()))));
      }
    }
    List<ManualStep> steps = new ArrayList<>();
    if (!byHa.isEmpty()) {
      steps.add(
          new ManualStep(
              "Wait until HA has recovered " + SpelledNumbers.list(byHa) + ".",
              "ha-manager status"));
    }
    addIfNeeded(
        steps,
        "On " + member() + ", move the guests whose disks survive, and start them.",
        moves.stream());
    addIfNeeded(
        steps,
        "Move these guests if zfs list on the target shows all their disks.",
        unsure.stream());
    return steps;
  }

  /** A guest whose storages no other node has waits for the new node. */
  private Optional<String> target(GuestForecast one) {
    return Optional.ofNullable(one.replica())
        .or(() ->
            remaining()
                .filter(other ->
                    Dependencies.storagesOf(one.guest()).stream()
                        .map(loss.inventory()::storage)
                        .allMatch(storage -> storage != null && storage.usableOn(other)))
                .findFirst());
  }

  private List<ManualStep> removal(InstallSteps install) {
    List<ManualStep> steps = new ArrayList<>();
    addIfNeeded(
        steps,
        "Remove the replication jobs from and to " + node + ".",
        jobs().map(job -> "pvesr delete " + job.id() + " --force"));
    if (install.hasCeph()) {
      steps.addAll(cephRemoval());
    }
    steps.add(
        new ManualStep(
            "On "
                + member()
                + ", remove the node. Keep /etc/pve/nodes/"
                + node
                + ", which has its guests' configurations.",
            "pvecm delnode " + node));
    if (install.hasQuorumDevice()) {
      // The manual does this first, but pvecm refuses it while a member is offline.
      steps.add(
          new ManualStep(
              "Remove the QDevice; all remaining nodes must be online. If the quorum is gone now, first run pvecm expected "
                  + votesLeft()
                  + ".",
              "pvecm qdevice remove"));
    }
    return steps;
  }

  /**
   * Leftovers in ceph.conf block the new services (pve-manager, PVE/API2/Ceph/MON.pm and MDS.pm).
   */
  private List<ManualStep> cephRemoval() {
    return List.of(
        new ManualStep(
            "Remove its Ceph monitor. In /etc/pve/ceph.conf, delete its address from mon_host, and its mon and mds sections.",
            "ceph mon remove " + node),
        new ManualStep(
            "Purge only those of its OSDs whose disks are lost, and only if ceph pg stat shows all placement groups as active. A purge can't be undone.",
            "ceph osd tree",
            "ceph osd purge ID --yes-i-really-mean-it"));
  }

  private Stream<ReplicationJob> jobs() {
    return loss.inventory().cluster().replication().orElse(List.of()).stream()
        .filter(this::involves);
  }

  private boolean involves(ReplicationJob job) {
    ObservedGuest guest = loss.inventory().guest(job.vmid());
    return job.target().equals(node) || (guest != null && guest.node().equals(node));
  }

  private static Stream<String> restore(GuestForecast one) {
    ObservedGuest guest = one.guest();
    if (one.backup() == null) {
      return Stream.of();
    }
    String restore = "pivm guest restore " + guest.vmid() + " --to " + guest.node();
    // HA moves the configuration to another node, whether the disks are there or not.
    return guest.byHa()
        ? Stream.of(
            "ha-manager remove " + guest.vmid(),
            "mv " + folder(guest, "*") + guest.vmid() + ".conf /root/",
            restore,
            addToHa(guest.vmid(), Objects.requireNonNull(guest.ha())))
        : Stream.of(move(guest, "/root/"), restore);
  }

  private static String addToHa(int vmid, HaResource ha) {
    return "ha-manager add "
        + vmid
        + " --state "
        + ha.state()
        + (Boolean.FALSE.equals(ha.failback()) ? " --failback 0" : "")
        + (ha.isBalanced() ? "" : " --auto-rebalance 0")
        + (ha.maxRestart() == null ? "" : " --max_restart " + ha.maxRestart())
        + (ha.maxRelocate() == null ? "" : " --max_relocate " + ha.maxRelocate());
  }

  private static String move(ObservedGuest guest, String to) {
    return "mv " + folder(guest, guest.node()) + guest.vmid() + ".conf " + to;
  }

  private static String folder(ObservedGuest guest, String on) {
    return "/etc/pve/nodes/" + on + (guest.type() == GuestType.QEMU ? "/qemu-server/" : "/lxc/");
  }

  private static void addIfNeeded(List<ManualStep> steps, String text, Stream<String> commands) {
    List<String> all = commands.toList();
    if (!all.isEmpty()) {
      steps.add(new ManualStep(text, all));
    }
  }
}
