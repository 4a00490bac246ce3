package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.NodeConditions.RunningTask;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.load.LoadSeries;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.load.Shortage;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Writes sentences that describe the load on guests and nodes and its possible causes.
 *
 * @param path formats a path within a guest, which its users can choose freely
 */
public record LoadText(DateText dates, UnaryOperator<String> path) {
  private static final int MOST_FILE_SYSTEMS = 5;

  public LoadText(DateText dates) {
    this(dates, PrintableText::line);
  }

  /**
   * Returns full file systems and current shortages, the worst first: {@code Waits for its disk 40
   * % of the time since 09:10; pve-1 waits for disks 45 % of the time.} If there are none, the text
   * says so and names the most recent shortage.
   */
  public String summary(GuestLoad load) {
    List<String> sentences = new ArrayList<>();
    for (FileSystemUse one : load.full()) {
      String used = SpelledNumbers.part(one.used(), one.total());
      sentences.add(path.apply(one.path()) + " is " + one.percent() + " % full (" + used + ").");
    }
    LoadSeries series = load.series();
    List<Shortage> now = load.shortages();
    if (series == null) {
      sentences.add(unread(load.unread()));
    } else if (!now.isEmpty()) {
      boolean allCores = now.stream().anyMatch(one -> one.figure() == LoadFigure.CPU);
      List<String> parts =
          now.stream()
              .filter(one -> !allCores || one.figure() != LoadFigure.CPU_WAIT)
              .map(one -> ongoing(one, "its disk") + onNode(one, load.node()))
              .toList();
      sentences.add(sentence(String.join("; ", parts)) + tasks(now.getFirst(), load.node()));
      NodeLoad node = load.node();
      String ofNode = node == null || !allCores ? null : shortage(node);
      if (node != null && ofNode != null && parts.size() == 1) {
        sentences.add("Its node " + node.node() + " " + ofNode + ".");
      }
    } else if (sentences.isEmpty()) {
      sentences.add(quiet(series, "its disk"));
    }
    return String.join(" ", sentences);
  }

  /**
   * Returns a node's current shortages and the tasks that may be causing them. If the node
   * currently has no shortage, returns the most recent one.
   */
  public String summary(NodeLoad load) {
    LoadSeries series = load.series();
    if (series == null) {
      return unread(load.unread());
    }
    List<Shortage> now = series.ongoing();
    return now.isEmpty()
        ? quiet(series, "disks")
        : sentence(String.join("; ", now.stream().map(one -> ongoing(one, "disks")).toList()))
            + tasks(now.getFirst(), load);
  }

  /**
   * Describes the resource that a node is currently short of, such as {@code waits for disks 45 %
   * of the time since 09:10}.
   */
  public @Nullable String shortage(NodeLoad load) {
    return shortage(load.series(), "disks");
  }

  /** Variant for a guest. */
  public @Nullable String shortage(GuestLoad load) {
    return shortage(load.series(), "its disk");
  }

  /** Returns a guest's shortage as a sentence, with its start if that is known. */
  public String sentence(Shortage ofGuest) {
    return ofGuest.earlier()
        ? "It " + words(ofGuest.figure(), "its disk", ofGuest.share()) + "."
        : sentence(ongoing(ofGuest, "its disk"));
  }

  /** Returns a few words that follow a guest's name: {@code is short of memory}. */
  public static String brief(LoadFigure scarce) {
    return switch (scarce) {
      case DISK_WAIT -> "is waiting for its disk";
      case MEMORY_WAIT -> "is short of memory";
      default -> "is short of CPU time";
    };
  }

  private @Nullable String shortage(@Nullable LoadSeries series, String disks) {
    return series == null
        ? null
        : series.ongoing().stream().findFirst().map(one -> ongoing(one, disks)).orElse(null);
  }

  /**
   * Returns the resources that a node is waiting for, formatted for a table column: {@code disks 45
   * %, CPU 30 %}; empty if it waits for nothing, {@code ?} if that is unknown.
   */
  public static String waits(@Nullable NodeLoad load) {
    LoadSeries series = load == null ? null : load.series();
    if (series == null || series.now(LoadFigure.DISK_WAIT) == null) {
      return "?";
    }
    return series.ongoing().stream()
        .filter(one -> one.figure() != LoadFigure.CPU)
        .map(one ->
            switch (one.figure()) {
                  case DISK_WAIT -> "disks ";
                  case MEMORY_WAIT -> "memory ";
                  default -> "CPU ";
                }
                + percent(one.share()))
        .collect(Collectors.joining(", "));
  }

  private String ongoing(Shortage one, String disks) {
    return words(one.figure(), disks, one.share())
        + " since "
        + dates.since(one.since())
        + (one.earlier() ? " or earlier" : "");
  }

  private static String words(LoadFigure figure, String disks, double share) {
    return switch (figure) {
      case DISK_WAIT -> "waits for " + disks + " " + time(share);
      case MEMORY_WAIT -> "waits for memory " + time(share);
      case CPU_WAIT -> "waits for a CPU " + time(share);
      default -> "uses " + percent(share) + " of its cores";
    };
  }

  private static String time(double share) {
    return percent(share) + " of the time";
  }

  /** A VM can use slightly more CPU than its cores provide, since the emulator needs some too. */
  private static String percent(double share) {
    return Math.round(Math.min(1, share) * 100) + " %";
  }

  /**
   * Describes how heavily the node is using the resource that the guest is short of. If a guest
   * waits for a CPU while its node has idle CPUs, the guest's own limit is the cause.
   */
  private static String onNode(Shortage one, @Nullable NodeLoad node) {
    LoadSeries series = node == null ? null : node.series();
    LoadFigure figure = one.figure() == LoadFigure.CPU_WAIT ? LoadFigure.CPU : one.figure();
    Double share = series == null ? null : series.now(figure);
    return node == null || share == null || one.figure() == LoadFigure.CPU
        ? ""
        : "; " + node.node() + " " + words(figure, "disks", share);
  }

  private String tasks(Shortage worst, @Nullable NodeLoad node) {
    if (node == null || worst.figure() != LoadFigure.DISK_WAIT || node.tasks().isEmpty()) {
      return "";
    }
    RunningTask task = node.tasks().getFirst();
    int more = node.tasks().size() - 1;
    return " "
        + node.node()
        + " has been running the task "
        + task.type()
        + (task.id().isEmpty() ? "" : " of " + task.id())
        + " since "
        + dates.since(task.since())
        + (more > 0 ? ", and " + more + " more that read from or write to disks" : "")
        + ".";
  }

  private String quiet(LoadSeries series, String disks) {
    Instant from = series.start(LoadFigure.DISK_WAIT);
    if (series.start(LoadFigure.CPU) == null) {
      return "Proxmox has no load data for the last 24 hours.";
    }
    if (series.now(LoadFigure.CPU) == null) {
      return "Proxmox has recorded no load in the last ten minutes.";
    }
    Shortage last = series.shortages().stream().findFirst().orElse(null);
    if (last != null && last.until() != null) {
      return "Nothing unusual now. "
          + sentence(
              past(last, disks)
                  + " from "
                  + dates.since(last.since())
                  + " to "
                  + dates.since(last.until()));
    }
    return from == null
        ? "There was no sustained high CPU load; Proxmox has no data on wait times."
        : "Nothing unusual since " + dates.since(from) + ".";
  }

  private static String past(Shortage one, String disks) {
    return switch (one.figure()) {
      case DISK_WAIT -> "waited for " + disks + " " + time(one.share());
      case MEMORY_WAIT -> "waited for memory " + time(one.share());
      case CPU_WAIT -> "waited for a CPU " + time(one.share());
      default -> "used " + percent(one.share()) + " of its cores";
    };
  }

  /**
   * Returns {@code CPU 4 %, memory 612 MiB of 2 GiB, disk 3 MiB/s, network 120 KiB/s, / 19 % full}.
   */
  public String figures(GuestLoad load) {
    List<String> parts = new ArrayList<>();
    LoadSeries series = load.series();
    if (series != null) {
      Double cpu = series.now(LoadFigure.CPU);
      if (cpu != null) {
        parts.add("CPU " + percent(cpu));
      }
      Double memory = series.now(LoadFigure.MEMORY);
      if (memory != null) {
        parts.add("memory " + SpelledNumbers.part(memory.longValue(), load.maxMemory()));
      }
      rate(parts, "disk ", series.now(LoadFigure.DISK_READ), series.now(LoadFigure.DISK_WRITE));
      rate(
          parts, "network ", series.now(LoadFigure.NETWORK_IN), series.now(LoadFigure.NETWORK_OUT));
    }
    load.fileSystems().stream()
        .filter(one -> !one.full())
        .sorted(Comparator.comparingInt(FileSystemUse::percent).reversed())
        .limit(MOST_FILE_SYSTEMS)
        .forEach(one -> parts.add(path.apply(one.path()) + " " + one.percent() + " % full"));
    return String.join(", ", parts);
  }

  /**
   * Returns a sentence that explains why a running VM's file system usage is unknown, so that the
   * user doesn't assume from a low load that there is enough free space. Returns null if they are
   * known.
   */
  public static @Nullable String unknownFileSystems(ObservedGuest guest, GuestLoad load) {
    GuestConfig config = guest.config();
    if (guest.type() != GuestType.QEMU || !guest.running() || !load.fileSystems().isEmpty()) {
      return null;
    }
    String reason;
    if (config == null) {
      reason = "its configuration can't be read";
    } else if (!GuestAgent.on(config)) {
      reason = "the guest agent is not enabled";
    } else if (load.unread().size() > (load.series() == null ? 1 : 0)) {
      reason = load.unread().getLast().reason();
    } else {
      reason = "the guest agent reports none";
    }
    return "Its file systems were not checked: " + reason + (reason.endsWith(".") ? "" : ".");
  }

  private static void rate(
      List<String> parts, String name, @Nullable Double one, @Nullable Double other) {
    if (one != null && other != null) {
      parts.add(name + SpelledNumbers.roughly((long) (one + other)) + "/s");
    }
  }

  private static String unread(List<UnreadPart> unread) {
    return "Its load could not be read"
        + (unread.isEmpty() ? "." : ": " + unread.getFirst().reason());
  }

  private static String sentence(String words) {
    return PrintableText.capitalized(words) + ".";
  }
}
