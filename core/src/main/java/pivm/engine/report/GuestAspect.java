package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Snapshot;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.load.LoadWeeks;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.rails.FoldedSnapshots;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.config.Subnet;
import pivm.proxmox.json.Json;

/** A property that lists can show for each guest, together with a suitable sort order. */
public sealed interface GuestAspect {
  /** The names that users type to select an aspect. */
  List<String> WORDS = List.of("network", "load", "weeks", "start", "snapshots");

  /** Returns the value of this property for a guest. */
  String text(ObservedGuest guest);

  /** Like {@link #text}, with nothing folded, for programs. */
  default String fullText(ObservedGuest guest) {
    return text(guest);
  }

  /** Returns the figures of {@link #text} as numbers, leaving out those that are unknown. */
  default Json.Obj figures(ObservedGuest guest) {
    return Json.object().build();
  }

  Comparator<ObservedGuest> order();

  /**
   * Bridges, VLANs and addresses.
   *
   * @param reported the addresses that running guests report, by VMID
   */
  record Network(Map<Integer, List<String>> reported) implements GuestAspect {
    @Override
    public String text(ObservedGuest guest) {
      if (guest.config() == null) {
        return "unknown";
      }
      List<String> others = new ArrayList<>(reported.getOrDefault(guest.vmid(), List.of()));
      List<String> parts = new ArrayList<>();
      for (NetworkCard card : NetworkCard.of(guest.config())) {
        card.networks()
            .forEach(own -> others.removeIf(one -> own.address().equals(Subnet.address(one))));
        parts.add(card(card));
      }
      List<String> valid =
          others.stream().filter(one -> Subnet.address(one) != null).limit(4).toList();
      if (!valid.isEmpty()) {
        parts.add("reports " + String.join(" ", valid));
      }
      return parts.isEmpty() ? "no network" : String.join("; ", parts);
    }

    private static String card(NetworkCard card) {
      List<String> words = new ArrayList<>(List.of(card.key()));
      words.add(Objects.requireNonNullElse(card.segment(), "disconnected"));
      card.networks().forEach(own -> words.add(own.toString()));
      card.gateways().forEach(gateway -> words.add("gw " + gateway));
      if (card.mac() != null) {
        words.add(card.mac());
      }
      return String.join(" ", words);
    }

    @Override
    public Comparator<ObservedGuest> order() {
      return Comparator.comparingInt(ObservedGuest::vmid);
    }
  }

  /**
   * The current load; guests that are closest to a limit come first.
   *
   * @param cpus the share of their cores that running guests use, by VMID
   */
  record Load(Map<Integer, Double> cpus) implements GuestAspect {
    @Override
    public Json.Obj figures(ObservedGuest guest) {
      Json.Builder form = Json.object();
      Double cpu = cpus.get(guest.vmid());
      FileSystemUse root = guest.root();
      if (guest.running() && cpu != null) {
        form.put("cpu_percent", Math.round(cpu * 100)).put("memory_percent", memory(guest));
      }
      return (guest.running() && root != null ? form.put("disk_percent", root.percent()) : form)
          .build();
    }

    @Override
    public String text(ObservedGuest guest) {
      if (!guest.running()) {
        return guest.power().word();
      }
      Double cpu = cpus.get(guest.vmid());
      FileSystemUse root = guest.root();
      return "CPU "
          + (cpu == null ? "?" : Math.round(cpu * 100) + " %")
          + ", memory "
          + memory(guest)
          + " % of "
          + SpelledNumbers.memory(guest.maxMemory())
          + (root == null ? "" : ", disk " + root.percent() + " %");
    }

    private static long memory(ObservedGuest guest) {
      return guest.maxMemory() == 0 ? 0 : 100 * guest.usedMemory() / guest.maxMemory();
    }

    private double highest(ObservedGuest guest) {
      FileSystemUse root = guest.root();
      double cpu = 100 * cpus.getOrDefault(guest.vmid(), 0.0);
      return guest.running()
          ? Math.max(cpu, (double) Math.max(memory(guest), root == null ? 0 : root.percent()))
          : -1;
    }

    @Override
    public Comparator<ObservedGuest> order() {
      return Comparator.comparingDouble(this::highest).reversed();
    }
  }

  /** The boot settings; guests are sorted in the order in which their node starts them. */
  record Start() implements GuestAspect {
    @Override
    public String text(ObservedGuest guest) {
      StartupSetting start = StartupSetting.of(guest);
      if (guest.byHa() || guest.config() == null) {
        return guest.byHa() ? "left to HA" : "unknown";
      }
      if (!start.onBoot() || guest.template()) {
        return "not at boot";
      }
      return (start.order() == StartupSetting.LAST
              ? "at boot, no order"
              : "at boot, order " + start.order())
          + (start.pause() == 0 ? "" : ", then " + start.pause() + " s pause");
    }

    @Override
    public Comparator<ObservedGuest> order() {
      return Comparator.comparing(ObservedGuest::node)
          .thenComparing(guest -> guest.byHa() || !StartupSetting.of(guest).onBoot())
          .thenComparing(StartupSetting.GUESTS);
    }
  }

  /**
   * The snapshots; guests with the oldest snapshots come first.
   *
   * @param read an inventory that includes the guests' snapshots
   */
  record Snapshots(Inventory read, DateText dates) implements GuestAspect {
    private @Nullable List<Snapshot> of(ObservedGuest guest) {
      ObservedGuest detailed = read.guest(guest.vmid());
      return detailed == null ? null : detailed.snapshots();
    }

    /** True if the guest is known to have no snapshots. */
    public boolean none(ObservedGuest guest) {
      List<Snapshot> all = of(guest);
      return all != null && all.isEmpty();
    }

    @Override
    public String text(ObservedGuest guest) {
      return text(guest, all -> FoldedSnapshots.of(guest.vmid(), all));
    }

    @Override
    public String fullText(ObservedGuest guest) {
      return text(guest, all -> new FoldedSnapshots(all, List.of()));
    }

    private String text(ObservedGuest guest, Function<List<Snapshot>, FoldedSnapshots> folding) {
      List<Snapshot> all = of(guest);
      if (all == null || all.isEmpty()) {
        return all == null ? "unknown" : "none";
      }
      return String.join(
          ", ",
          folding
              .apply(all)
              .words(
                  one ->
                      one.name()
                          + (one.taken() == null ? "" : " (" + dates.moment(one.taken()) + ")"),
                  dates::moment));
    }

    @Override
    public Comparator<ObservedGuest> order() {
      return Comparator.comparing(guest ->
          Objects.requireNonNullElse(of(guest), List.<Snapshot>of()).stream()
              .map(Snapshot::taken)
              .filter(Objects::nonNull)
              .min(Comparator.naturalOrder())
              .orElse(Instant.MAX));
    }
  }

  /**
   * The load in each of the last four weeks, the busiest guest first.
   *
   * @param loads by VMID
   */
  record Weeks(Map<Integer, LoadWeeks> loads) implements GuestAspect {
    private LoadWeeks of(ObservedGuest guest) {
      return loads.getOrDefault(guest.vmid(), new LoadWeeks(List.of()));
    }

    @Override
    public Json.Obj figures(ObservedGuest guest) {
      List<Json.Obj> weeks =
          of(guest).weeks().stream()
              .map(week ->
                  Json.object()
                      .put("cpu_percent", Math.round(week.cpu() * 100))
                      .put("cpu_peak_percent", Math.round(week.cpuPeak() * 100))
                      .put("memory_percent", Math.round(week.memory() * 100))
                      .put("memory_peak_percent", Math.round(week.memoryPeak() * 100))
                      .build())
              .toList();
      return Json.object().put("each_week", Json.array(weeks)).build();
    }

    @Override
    public String text(ObservedGuest guest) {
      LoadWeeks load = of(guest);
      return load.text()
          + (load.weeks().isEmpty() ? "" : " of " + SpelledNumbers.memory(guest.maxMemory()));
    }

    @Override
    public Comparator<ObservedGuest> order() {
      return Comparator.comparingDouble((ObservedGuest guest) -> of(guest).cpu()).reversed();
    }
  }
}
