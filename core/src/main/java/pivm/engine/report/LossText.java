package pivm.engine.report;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.VolumeName;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.rails.Preflight;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;

/** Explains to the user in advance what will happen if a guest is destroyed or stopped. */
public final class LossText {

  private final Preflight check;
  private final DateText dates;
  private final List<String> sentences = new ArrayList<>();

  private LossText(Preflight check, DateText dates) {
    this.check = check;
    this.dates = dates;
  }

  /**
   * The consequences of destroying a guest.
   *
   * @param services its uptime and services
   * @param restored the backup that replaces the guest; null for none
   */
  public static List<String> byDestroying(
      Preflight check, List<String> services, @Nullable String restored, DateText dates) {
    var losses = new LossText(check, dates);
    losses.snapshots();
    if (restored == null) {
      losses.backup();
    } else {
      losses.restored(restored);
    }
    String saved = String.join(" ", losses.sentences);
    losses.sentences.clear();
    if (!saved.isEmpty()) {
      losses.sentences.add(saved);
    }
    losses.sentences.addAll(services);
    losses.list(check.dependents(), "Needed by: ");
    losses.list(check.goesToo(), "Also destroyed: ");
    return losses.sentences;
  }

  /**
   * Describes how to recover the data lost in a change that doesn't destroy the guest, such as a
   * rollback.
   */
  public static String recovery(Preflight check, DateText dates) {
    var losses = new LossText(check, dates);
    losses.backup();
    if (!(check.backup() instanceof Reading.Known(var all))) {
      return losses.sentences.getFirst();
    }
    return all.isEmpty()
        ? "The data that would be lost is not in any backup."
        : losses.sentences.getFirst() + " Backups don't include unused or excluded disks.";
  }

  /** The consequences of stopping a guest, temporarily or permanently. */
  public static List<String> byStopping(Preflight check, List<String> services, DateText dates) {
    var losses = new LossText(check, dates);
    losses.sentences.addAll(services);
    if (!services.isEmpty() && check.dependents() instanceof Reading.Known) {
      losses.list(check.dependents(), "Needed by: ");
    }
    return losses.sentences;
  }

  /** The guest's own disks that a change destroys, and their total size: {@code scsi0, 32 GiB}. */
  static String disks(Preflight check, Change change) {
    List<String> removed =
        change.fields().stream()
            .filter(field -> field.to() == null)
            .map(FieldChange::path)
            .toList();
    boolean listed = check.disks().stream().anyMatch(disk -> removed.contains(disk.key()));
    List<Preflight.Disk> disks =
        check.disks().stream()
            .filter(disk -> !listed || removed.contains(disk.key()))
            .filter(disk ->
                !disk.volume().startsWith("/")
                    && !new VolumeName(disk.volume(), "").isForeignTo(check.vmid()))
            .toList();
    if (disks.isEmpty()) {
      return "no disk";
    }
    String name = disks.size() == 1 ? disks.getFirst().key() : disks.size() + " disks";
    long bytes = 0;
    for (Preflight.Disk disk : disks) {
      Long size = disk.bytes();
      if (size == null) {
        return name + ", size unknown";
      }
      bytes += size;
    }
    return name + ", " + SpelledNumbers.size(bytes);
  }

  private void snapshots() {
    switch (check.snapshots()) {
      case Reading.Known(var all) -> {
        if (!all.isEmpty()) {
          sentences.add(CountedNouns.of(all.size(), "snapshot is", "snapshots are") + " lost too.");
        }
        check.waysBack().stream()
            .filter(way -> way.works() && way.precedesUpdate())
            .limit(1)
            .forEach(way -> sentences.add("This removes the way back to " + way.moment() + "."));
      }
      case Reading.Unreadable(_, var brief) -> sentences.add(sentence(brief));
    }
  }

  private void backup() {
    switch (check.backup()) {
      case Reading.Known(var all) ->
          sentences.add(
              all.stream()
                  .max(Comparator.comparing(Preflight.Backup::taken))
                  .map(this::backup)
                  .orElse("No backup was found."));
      case Reading.Unreadable(_, var brief) -> sentences.add(sentence(brief));
    }
  }

  /** Any other backup would be mistaken for this one. The restore itself checks whose it is. */
  private void restored(String volume) {
    if (check.backup() instanceof Reading.Known(var all)) {
      all.stream()
          .filter(one -> one.volume().equals(volume))
          .findFirst()
          .ifPresent(one ->
              sentences.add("Backup to restore: " + dateAndAge(one.taken()) + ". " + proof(one)));
    }
  }

  private String dateAndAge(Instant taken) {
    Duration age =
        taken.isAfter(dates.now()) ? Duration.ZERO : Duration.between(taken, dates.now());
    long days = age.toDays();
    return (days == 0
            ? dates.moment(taken)
                + (age.toHours() == 0
                    ? ", less than an hour"
                    : ", " + CountedNouns.of(age.toHours(), "hour"))
            : dates.day(taken) + ", " + CountedNouns.of(days, "day"))
        + " old";
  }

  private String backup(Preflight.Backup last) {
    return "Last backup: "
        + dateAndAge(last.taken())
        + (last.certain()
            ? "."
            : "; this guest's creation time is unknown, so the backup may belong to an earlier guest with VMID "
                + check.vmid()
                + ".")
        + " "
        + proof(last)
        + (last.problem() == null ? "" : " It can't be restored as it is: " + last.problem() + ".");
  }

  private String proof(Preflight.Backup backup) {
    RehearsalResult last = check.rehearsal();
    if (last == null || (last.proven() == null && !last.failed())) {
      return "Never tested.";
    }
    if (last.failed()) {
      return "The rehearsal of " + dates.day(last.at()) + " failed.";
    }
    String day = dates.day(Objects.requireNonNull(last.proven()));
    if (!last.passed()) {
      return "A backup of it last passed a rehearsal on " + day + ".";
    }
    return last.backup().equals(backup.volume())
        ? "Proven restorable on " + day + ", in " + SpelledTime.took(last.took()) + "."
        : "Not rehearsed; another backup of it passed a rehearsal on " + day + ".";
  }

  private void list(Reading<List<String>> reading, String start) {
    switch (reading) {
      case Reading.Known(var all) -> {
        if (!all.isEmpty()) {
          sentences.add(start + String.join(", ", all) + ".");
        }
      }
      case Reading.Unreadable(_, var brief) -> sentences.add(sentence(brief));
    }
  }

  /**
   * Adds a full stop, and capitalizes the first word unless it is a name such as {@code pve-1},
   * {@code mp0} or a volume's id.
   */
  public static String sentence(String words) {
    if (words.isEmpty()) {
      return words;
    }
    return (words.matches("(?s)[a-z-]*\\d.*|pve-.*|[\\w.-]+:\\S.*|(?:lxc|vm) \\d.*")
            ? words
            : PrintableText.capitalized(words))
        + (words.endsWith("?") ? "" : ".");
  }
}
