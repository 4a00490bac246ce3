package pivm.engine.rails.review;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Reading;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.backup.WayBack;
import pivm.engine.text.SpelledNumbers;
import pivm.engine.text.SpelledTime;
import pivm.proxmox.json.Json;

/** Formats pre-flight checks for users and programs. */
public final class PreflightText {

  private PreflightText() {}

  /**
   * Formats one fact per line, aligned.
   *
   * @param now the time from which ages are calculated
   */
  public static List<String> lines(Preflight check, Instant now) {
    return lines(check, now, name -> name);
  }

  /**
   * @param names formats the name of a service, which comes from inside the guest
   */
  public static List<String> lines(Preflight check, Instant now, UnaryOperator<String> names) {
    List<String> lines = new ArrayList<>();
    boolean running = check.power() == PowerState.RUNNING;
    lines.add("Pre-flight check of " + check.subject() + " on " + check.node());
    line(lines, "state", state(check));
    line(lines, "uptime", running ? SpelledTime.age(check.uptime()) : "does not run");
    line(lines, "load", load(check));
    line(lines, "addresses", words(check.addresses(), "none"));
    line(
        lines,
        "services",
        check.services() instanceof Reading.Known(var all) && !all.isEmpty()
            ? String.join(", ", all.stream().map(names).toList())
            : words(check.services(), "none running"));
    line(lines, "ports", words(check.ports(), "none"));
    if (check.disks().isEmpty()) {
      line(lines, "disks", "none");
    }
    for (Preflight.Disk disk : check.disks()) {
      line(lines, "disk", disk(disk));
    }
    line(lines, "snapshots", words(check.snapshots(), "none"));
    check.waysBack().forEach(way -> line(lines, "way back", wayBack(way)));
    line(lines, "backup", backup(check, now));
    line(lines, "HA", check.ha().isEmpty() ? "not managed" : check.ha());
    line(lines, "protection", check.protection() ? "on" : "off");
    line(lines, "replication", words(check.replication(), "none"));
    line(lines, "needed by", words(check.dependents(), "nothing"));
    line(lines, "also destroyed", words(check.goesToo(), "nothing"));
    return List.copyOf(lines);
  }

  private static void line(List<String> lines, String name, String text) {
    String label = name.length() < 12 ? name : name + "  ";
    lines.add(String.format(Locale.ROOT, "  %-12s%s", label, text));
  }

  private static String wayBack(WayBack way) {
    return way.snapshot().name()
        + (way.works()
            ? " goes back to " + way.moment()
            : " can't be rolled back to: " + String.join("; ", way.obstacles()));
  }

  private static String state(Preflight check) {
    return check.power().word();
  }

  private static String load(Preflight check) {
    Double cpu = check.cpu();
    Long used = check.memoryUsed();
    Long memory = check.memory();
    String load =
        cpu == null ? "CPU unknown" : String.format(Locale.ROOT, "CPU %.0f %%", cpu * 100);
    if (memory == null) {
      return load + ", memory unknown";
    }
    return load
        + ", memory "
        + (used == null ? "unknown" : SpelledNumbers.memory(used))
        + " of "
        + SpelledNumbers.memory(memory);
  }

  private static String disk(Preflight.Disk disk) {
    Long bytes = disk.bytes();
    return disk.key()
        + " "
        + disk.volume()
        + " ("
        + (bytes == null ? "size unknown" : SpelledNumbers.size(bytes))
        + ")";
  }

  private static String words(Reading<List<String>> reading, String none) {
    return switch (reading) {
      case Reading.Known(var all) -> all.isEmpty() ? none : String.join(", ", all);
      case Reading.Unreadable(var reason, _) -> reason;
    };
  }

  private static String backup(Preflight check, Instant now) {
    return switch (check.backup()) {
      case Reading.Unreadable(var reason, _) -> reason;
      case Reading.Known(var all) -> {
        Preflight.Backup last = youngest(all);
        yield last == null
            ? "none found"
            : last.volume()
                + ", "
                + SpelledTime.age(Duration.between(last.taken(), now))
                + " old"
                + (last.problem() == null
                    ? ""
                    : "; it can't be restored as it is: " + last.problem())
                + (last.certain()
                    ? ""
                    : "; this guest's creation time is unknown, so the backup may belong to an"
                        + " earlier guest with VMID "
                        + check.vmid());
      }
    };
  }

  private static Preflight.@Nullable Backup youngest(List<Preflight.Backup> all) {
    Preflight.Backup youngest = null;
    for (Preflight.Backup one : all) {
      youngest = youngest == null || one.taken().isAfter(youngest.taken()) ? one : youngest;
    }
    return youngest;
  }

  /**
   * Returns the check as JSON. Unreadable facts are written as objects with the reason in {@code
   * unreadable}.
   */
  public static Json.Obj json(Preflight check) {
    var json =
        Json.object()
            .put("type", check.type().manifestName())
            .put("vmid", check.vmid())
            .put("name", check.name())
            .put("node", check.node())
            .put("state", state(check))
            .put("at", check.at().toString())
            .put("uptime", check.uptime().toSeconds());
    Double cpu = check.cpu();
    Long used = check.memoryUsed();
    Long memory = check.memory();
    json.put("cpu", cpu == null ? Json.Null.NULL : new Json.Num(Double.toString(cpu)));
    json.put("memory_used", used == null ? Json.Null.NULL : Json.of(used));
    json.put("memory", memory == null ? Json.Null.NULL : Json.of(memory));
    return json.put("addresses", strings(check.addresses()))
        .put("services", strings(check.services()))
        .put("ports", strings(check.ports()))
        .put("disks", Json.array(check.disks(), PreflightText::diskJson))
        .put("snapshots", strings(check.snapshots()))
        .put("backups", reading(check.backup(), PreflightText::backupJson))
        .put("ha", check.ha().isEmpty() ? null : check.ha())
        .put("protection", check.protection())
        .put("replication", strings(check.replication()))
        .put("dependents", strings(check.dependents()))
        .put("goes_too", strings(check.goesToo()))
        .build();
  }

  private static Json diskJson(Preflight.Disk disk) {
    Long bytes = disk.bytes();
    return Json.object()
        .put("key", disk.key())
        .put("volume", disk.volume())
        .put("bytes", bytes == null ? Json.Null.NULL : Json.of(bytes))
        .build();
  }

  private static Json backupJson(Preflight.Backup backup) {
    return Json.object()
        .put("volume", backup.volume())
        .put("taken", backup.taken().toString())
        .put("certain", backup.certain())
        .build();
  }

  private static Json strings(Reading<List<String>> reading) {
    return reading(reading, Json::of);
  }

  private static <T> Json reading(Reading<List<T>> reading, Function<T, Json> each) {
    return switch (reading) {
      case Reading.Known(var all) -> Json.array(all, each);
      case Reading.Unreadable(var reason, _) -> Json.object().put("unreadable", reason).build();
    };
  }
}
