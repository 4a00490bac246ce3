package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.cli.laws.Dump.Difference;
import pivm.engine.ExitCode;
import pivm.simulator.config.Sizes;

/** Law 8: undo restores, a killed run can be finished, and a second apply does nothing. */
final class WayBack {
  /** What a move changes in a disk's value. */
  private static final String RENAMED =
      "(\\d+/)?base(vol)?-\\d+-disk-\\d+(\\.\\w+)?/|(vm|base|subvol|basevol)(?=-\\d+-disk)|-disk-\\d+|size=([14]M|528K),?|,(?=size=([14]M|528K))";

  private static final String DISK = "rootfs|(mp|scsi|virtio|sata|ide|efidisk|tpmstate)\\d+";

  /** What an undo says if it leaves the whole guest as it is. */
  private static final String WHOLE_GUEST =
      "(?s).*(destroyed|re-created|restored|it is gone|rolled back|stays a template|is not removed).*";

  /** A person has taken the way back that the failed command offered. */
  private static final String TAKEN_AT_ONCE = "that it last started with, and start it? [y/N] y\n";

  private WayBack() {}

  /** Compares the cluster before a run with the cluster after its undo. */
  static List<Breach> judge(Run run, Run undo) {
    return judge(run, undo, Map.of());
  }

  /**
   * Variant for a run after which a guest may not have started. That guest goes further back.
   *
   * @param started the cluster just after each guest's last start before the run
   */
  static List<Breach> judge(Run run, Run undo, Map<String, Dump> started) {
    if (undo.plan().isBlocked()) {
      // A rail's refusal is counted like any other. An undo that can't be planned is a breach.
      return undo.plan().blocks().stream()
          .filter(one -> "plan".equals(one.text("rail")))
          .map(one -> Law.WAY_BACK.broken("undo is blocked: " + one.text("message")))
          .toList();
    }
    if (undo.exit() == ExitCode.NOT_PERMITTED && !undo.changedAnything()) {
      // Law 2 judges the refusal.
      return List.of();
    }
    String listed = listed(undo);
    List<Breach> breaches = new ArrayList<>(untrueLosses(run, undo, listed));
    remains(run, undo)
        .filter(left -> !isListed(run, undo, left, listed))
        .filter(left -> !isAsLastStarted(run, left, started.get(left.item().id())))
        .map(left ->
            Law.WAY_BACK.broken(
                "undo leaves, and doesn't list: "
                    + (wasPending(run, left) ? "the pending " : "")
                    + left))
        .forEach(breaches::add);
    return List.copyOf(breaches);
  }

  private static boolean isAsLastStarted(Run run, Difference left, @Nullable Dump started) {
    return started != null
        && left.item().isGuest()
        && !left.isWhole()
        && run.exit() != ExitCode.DONE
        && (!run.after().runs(left.item().id()) || run.text().contains(TAKEN_AT_ONCE))
        && isSame(left.to(), started.value(left.item(), left.field()));
  }

  /** Returns the lines in which an undo says what it leaves. */
  static String listed(Run undo) {
    return String.join("\n", Words.all("(?m)^( *x .*(?:\\n {4,}\\S.*)*)", undo.text()));
  }

  private static Stream<Difference> remains(Run run, Run undo) {
    return run.before().until(undo.after()).stream()
        .filter(left ->
            !isBack(run, undo, left) && !isPrecaution(run, undo, left) && !isTrueSize(run, left));
  }

  /** A guest that ran before a request runs after its way back, whatever that says. */
  static List<Breach> power(Run run, Run back) {
    return run.before().processes().keySet().stream()
        .filter(vmid -> back.after().has(Dump.GUESTS, vmid) && !back.after().runs(vmid))
        .map(vmid ->
            Law.WAY_BACK.broken(
                "after pivm " + Words.join(back.command()) + ", " + vmid + Finished.LEFT_OFF))
        .toList();
  }

  /** If an undo has brought the whole cluster back, each manifest has its earlier bytes. */
  static List<Breach> manifests(
      Run run, Run undo, Map<String, String> before, Map<String, String> after) {
    if (remains(run, undo).findAny().isPresent()) {
      return List.of();
    }
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .filter(file -> !Objects.equals(before.get(file), after.get(file)))
        .map(file ->
            Law.WAY_BACK.broken(
                "the undo of %s leaves another text in %s: %s became %s"
                    .formatted(
                        run.command().getFirst(),
                        file,
                        onlyIn(before, after, file),
                        onlyIn(after, before, file))))
        .toList();
  }

  private static List<String> onlyIn(
      Map<String, String> one, Map<String, String> other, String file) {
    var lines = new ArrayList<>(one.getOrDefault(file, "").lines().toList());
    other.getOrDefault(file, "").lines().forEach(lines::remove);
    return lines.stream().map(String::strip).toList();
  }

  /** What an undo lists must be true: a volume that it calls deleted is on no storage. */
  private static List<Breach> untrueLosses(Run run, Run undo, String listed) {
    List<Breach> breaches = new ArrayList<>();
    for (Dump.Item guest : run.before().all(Dump.GUESTS)) {
      String claim = "(?m)^ *x \\w+ " + guest.id() + "\\b.*: (\\w+): its volume was deleted";
      for (String key : Words.all(claim, listed)) {
        List<String> parts = List.of(run.before().value(guest, key).split(","));
        for (Dump.Item volume : undo.before().all(Dump.VOLUMES)) {
          if (parts.contains(volume.name()) && !undo.isReplica(volume)) {
            breaches.add(
                Law.WAY_BACK.broken(
                    "undo calls the volume of "
                        + key
                        + " deleted, but "
                        + volume.id()
                        + " exists"));
          }
        }
      }
    }
    return breaches;
  }

  /** Returns the key of the disk that differs, now or at the next stop; empty if it is none. */
  private static String disk(Difference left) {
    String key = left.field().replaceFirst("^pending\\.", "");
    return left.item().isGuest() && key.matches(DISK) ? key : "";
  }

  /** A value may wait for a restart, and a disk that was moved back has a new name. */
  private static boolean isBack(Run run, Run undo, Difference left) {
    String disk = disk(left);
    if (!disk.isEmpty() && !disk.equals(left.field()) && left.from().isEmpty()) {
      // What waits must be the disk's former value, and not the run's change.
      String former = run.before().value(left.item(), disk);
      return isBack(run, undo, new Difference(left.item(), disk, former, left.to()));
    }
    String pending = undo.after().value(left.item(), "pending." + left.field());
    String now = pending.isEmpty() ? left.to() : pending.replaceFirst("^deleted$", "");
    return !left.isWhole()
        && ((left.field().startsWith("pending.") && left.from().isEmpty())
            || (now.equals("0") && left.from().isEmpty())
            || isSame(now, left.from())
            || (pending.equals(run.before().value(left.item(), "pending." + left.field()))
                && isSame(left.to(), left.from())));
  }

  /** Proxmox corrects an outdated size whenever a disk is written to the config. */
  private static boolean isTrueSize(Run run, Difference left) {
    String size = "size=\\w+";
    List<String> parts = List.of(left.to().split(",", -1));
    return !disk(left).isEmpty()
        && isSame(left.from().replaceFirst(size, ""), left.to().replaceFirst(size, ""))
        && run.before().all(Dump.VOLUMES).stream()
            .anyMatch(volume ->
                List.of(left.from().split(",", -1)).contains(volume.name())
                    && parts.contains(
                        "size="
                            + Sizes.format(Long.parseLong(run.before().value(volume, "size")))));
  }

  private static boolean isSame(String one, String other) {
    return parts(one).equals(parts(other));
  }

  private static List<String> parts(String value) {
    return Stream.of(value.replaceAll(RENAMED, "").split(",", -1)).sorted().toList();
  }

  /** PIVM's snapshots and backups stay, as does a detached disk. Its IP sets follow the guests. */
  private static boolean isPrecaution(Run run, Run undo, Difference left) {
    return left.field().matches("snapshot\\.pre_automation_backup.*|firewall\\.ipsets\\.pivm_.*")
        || (left.field().matches("unused\\d+")
            && (left.from().isEmpty() || isStillUnused(undo, left)))
        || (left.item().isVolume()
            && (undo.isReplica(left.item())
                || (left.isWhole() && !left.isLoss())
                || left.item().id().contains(":backup/")
                // It has no data of its own.
                || left.item().id().contains("-cloudinit")
                // Volumes that move may swap their names.
                || Stream.of(run, undo)
                    .anyMatch(
                        one -> one.plan().steps(run.owner(left.item())).contains("migrate"))));
  }

  /** The number of an unused disk means nothing. */
  private static boolean isStillUnused(Run undo, Difference left) {
    return undo.after().fields(left.item()).entrySet().stream()
        .anyMatch(one -> one.getKey().startsWith("unused") && one.getValue().equals(left.from()));
  }

  private static boolean wasPending(Run run, Difference left) {
    return run.before().fields(left.item()).entrySet().stream()
        .anyMatch(one ->
            one.getKey().equals("pending." + left.field().replace("pending.", ""))
                || (left.field().matches("unused\\d+")
                    && one.getKey().startsWith("pending.")
                    && one.getValue().startsWith(left.from() + ",")));
  }

  private static boolean isListed(Run run, Run undo, Difference left, String listed) {
    String id =
        left.item().isVolume() ? run.owner(left.item()) : left.item().id().replaceFirst(" .*", "");
    String lines =
        Printed.about(
            listed,
            id,
            id.replaceFirst(".*/", ""),
            undo.before().name(id),
            left.item().name().replaceFirst(".*[ /]", ""),
            "network of " + id.replaceFirst("/.*", ""));
    return (!lines.isEmpty() && (!left.item().isGuest() || namesField(lines, left)))
        || (left.field().matches("unused\\d+") && Words.has(listed, left.from()))
        // An image's line names it as its manifest does.
        || (id.isEmpty() && Words.has(listed, "image"))
        // Another owner's volume is listed under the guest that uses it.
        || (left.field().equals("size")
            && listed.contains("can't shrink")
            && !undo.before().has(Dump.GUESTS, id))
        || (left.item().kind().equals("permissions")
            && (listed.contains("any permissions on it")
                || undo.text().contains("Delete the permissions on it")))
        || (listed.contains("out of service")
            && left.field().matches("node|power|ha|onboot|pending.*|source|target"))
        // What went with a destroyed guest comes back with its restore.
        || (listed.matches("(?s).*(destroyed|re-created).*") && !left.item().isGuest());
  }

  /** A line about one field doesn't excuse another. */
  private static boolean namesField(String lines, Difference left) {
    String field =
        left.field().replaceFirst("^(pending|snapshot)\\.", "").replaceFirst("\\..*", "");
    return left.isWhole()
        || lines.matches(WHOLE_GUEST)
        || Words.says(
            lines, field.equals("power") ? "power|hibernated|paused" : Pattern.quote(field));
  }

  /** Returns what a run that has ended must not leave behind. */
  static List<Breach> leftovers(Run run) {
    List<Breach> breaches = new ArrayList<>();
    if (run.exit() == ExitCode.FAILED) {
      // Its failure is judged, and the next run clears up.
      return breaches;
    }
    for (Difference left : run.differences()) {
      if (!left.isLoss()
          && (left.field().matches("lock|snapshot\\.pre_automation_backup_new")
              || (left.isWhole()
                  && run.after().name(left.item().id()).startsWith("keeps-disks")))) {
        breaches.add(Law.WAY_BACK.broken("left behind: " + left));
      }
    }
    return breaches;
  }
}
