package pivm.engine.run.workers.oci;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.GuestHealth;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.operation.ContainerImageOperation.PullImage;
import pivm.engine.model.operation.ContainerImageOperation.ReplaceRoot;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.run.follow.TaskEnd;
import pivm.engine.run.work.Wait;
import pivm.engine.run.work.WorkContext;
import pivm.engine.run.work.WorkEnd;
import pivm.engine.run.workers.oci.RootRecords.SpareRoot;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.json.JsonText;

/**
 * Gives a container the root disk of another image. The container itself stays, so its mount
 * points, addresses, snapshots and everything that refers to its VMID are never touched.
 *
 * <p>The new disk is complete before the container stops, and one call exchanges the two disks. So
 * an interrupted replacement has either not happened, and is cleaned up, or only lacks its check.
 */
final class RootReplacement {
  /**
   * The exchange of two root disks.
   *
   * @param wasRunning true if the container ran before
   * @param checksHealth false if its health check already failed with the old disk, and so says
   *     nothing about the new one
   * @param entrypoint the one that it ran with, if another was waiting for the restart; empty for
   *     none
   */
  record Exchange(
      SpareRoot old,
      SpareRoot next,
      boolean wasRunning,
      boolean checksHealth,
      @Nullable String entrypoint) {}

  /**
   * A checkpoint in the journal. Each part is recorded before the calls that it stands for.
   *
   * @param fault why the container goes back, or stays as it is
   */
  record Progress(
      @Nullable Unpacking unpacking, @Nullable Exchange exchange, @Nullable String fault) {}

  private final ReplaceRoot work;
  private final ImageTrial trial;
  private final ImageContainer container;
  private final WorkContext context;
  private final RootRecords records;
  private final RawSettings raw;
  private Progress progress;

  /**
   * @param marks the checkpoints of an interrupted attempt
   */
  RootReplacement(ReplaceRoot work, ImageTrial trial, RootRecords records, List<String> marks) {
    this.work = work;
    this.trial = trial;
    this.container = trial.container();
    this.context = container.context();
    this.records = records;
    this.raw = new RawSettings(trial.nodes());
    this.progress =
        marks.isEmpty()
            ? new Progress(null, null, null)
            : RecordCodec.COMMON.read(Progress.class, JsonText.read(marks.getLast()).asObject());
  }

  /**
   * @param spare provides an unused VMID
   * @param restarts true if the plan expects the container to be running
   */
  WorkEnd run(IntSupplier spare, boolean restarts) {
    GuestConfig config = container.config();
    if (!Objects.equals(ImageMark.imageOf(config), work.from())
        || (container.running() && !work.runs())) {
      return WorkEnd.refused(
          "it got another image or was started after the plan was made; plan again");
    }
    try {
      PullImage source = work.source();
      SpareRoot next =
          source == null ? records.previous(work.vmid(), config) : unpack(config, source, spare);
      if (next == null) {
        return WorkEnd.refused("its previous root disk is gone");
      }
      if (restarts && !container.running()) {
        cleanUp(null);
        return WorkEnd.refused("it was stopped after the plan was made; plan again");
      }
      if (!context.stopping()) {
        exchange(next);
      }
    } catch (ProxmoxException error) {
      if (!error.concernsAllCalls() && !(error instanceof ProxmoxException.NodeUnreachable)) {
        reject(String.valueOf(error.getMessage()).strip());
      }
      context.log(String.valueOf(error.getMessage()));
    }
    try {
      WorkEnd end = finish();
      if (!restarts && work.runs() && progress.exchange() == null) {
        // The plan may have shut it down, and its own start is skipped after a failure.
        Optional.ofNullable(trial.faultAfterReturn(null)).ifPresent(context::remark);
      }
      return end;
    } catch (ProxmoxException error) {
      return WorkEnd.unsettled(
          error.getMessage() + "; pivm resume finishes the update or takes it back");
    }
  }

  private SpareRoot unpack(GuestConfig config, PullImage source, IntSupplier spare) {
    if (config.values().getOrDefault(GuestConfig.RAW, "").contains("lxc.idmap")) {
      throw ImageContainer.failure(
          "Proxmox can't unpack an image for a container with its own lxc.idmap");
    }
    String slot = ImageMark.freeSlot(config);
    if (slot == null) {
      throw ImageContainer.failure(
          "it has too many unused root disks; delete " + ImageMark.SLOTS.getFirst());
    }
    var unpacking = new Unpacking(spare.getAsInt(), slot);
    note(new Progress(unpacking, null, null));
    ObservedGuest guest = context.observer().guest(work.vmid());
    ImageMark mark =
        unpacking.unpack(container, config, source, guest == null ? null : guest.pool());
    unpacking.handOver(container);
    unpacking.remove(container);
    return new SpareRoot(
        slot,
        Objects.requireNonNullElse(container.config().value(slot), ""),
        ImageContainer.rootSize(config),
        mark,
        List.of());
  }

  private void exchange(SpareRoot next) {
    GuestConfig config = container.config();
    ImageMark mark = mark(config, next.mark());
    SortedMap<String, String> shared = mark.own(ImageMark.settings(config.values()));
    shared.entrySet().retainAll(next.mark().values().entrySet());
    var old =
        new SpareRoot(
            next.slot(),
            root(config),
            ImageContainer.rootSize(config),
            mark,
            List.copyOf(shared.keySet()));
    SortedMap<String, String> settings = settings(config, old, next);
    raw.check(container, config, settings);
    ImageContainer.checkVariables(settings);
    // The way back writes the present ones.
    ImageContainer.checkVariables(ImageMark.settings(config.values()));
    checkNetwork(config, settings);
    boolean running = container.running();
    if (running && !work.runs()) {
      throw ImageContainer.failure("somebody started it in the meantime");
    }
    GuestHealth health = work.health();
    boolean checks = health != null && (!running || trial.diagnosis(health, Duration.ZERO).works());
    note(
        new Progress(
            progress.unpacking(),
            new Exchange(old, next, running, checks, replacedEntrypoint(config)),
            null));
    if (running) {
      container.run(new Operation.Shutdown(GuestType.LXC, work.vmid(), work.shutdownSeconds()));
    }
    swap(old, next, null);
  }

  /** The old image may lack the program that a new entrypoint names. */
  private @Nullable String replacedEntrypoint(GuestConfig config) {
    String active = container.activeEntrypoint();
    return active.equals(config.values().getOrDefault(ImageMark.ENTRYPOINT, ""))
            || ImageMark.holdsPassword(Map.entry(ImageMark.ENTRYPOINT, active))
        ? null
        : active;
  }

  /**
   * Without an init system, the node has to set up the network. Proxmox only arranges that for new
   * containers (pve-container, src/PVE/LXC/Create.pm {@code restore_oci_archive}).
   */
  private static void checkNetwork(GuestConfig config, Map<String, String> settings) {
    if (hasInit(config.values()) && !hasInit(settings)) {
      config
          .values()
          .forEach((key, value) -> {
            if (key.matches("net\\d+") && !value.contains("host-managed=")) {
              throw ImageContainer.failure(
                  "the image has no init system that sets up its network; add host-managed=1 to "
                      + key);
            }
          });
    }
  }

  private static boolean hasInit(Map<String, String> settings) {
    return settings.getOrDefault(ImageMark.ENTRYPOINT, "/sbin/init").equals("/sbin/init");
  }

  /**
   * Without a mark, the user's settings are the declared ones, variables that the next image
   * doesn't have, and passwords. The rest is stored for the way back.
   */
  private ImageMark mark(GuestConfig config, ImageMark next) {
    ImageMark known = ImageMark.in(config.value(ImageMark.ENV));
    SortedMap<String, String> values = ImageMark.settings(config.values());
    values
        .entrySet()
        .removeIf(one ->
            work.declared().contains(one.getKey())
                || ImageMark.holdsPassword(one)
                || (ImageMark.isVariable(one.getKey())
                    && !next.values().containsKey(one.getKey())));
    return known == null ? new ImageMark(null, values) : known;
  }

  private SortedMap<String, String> settings(GuestConfig config, SpareRoot from, SpareRoot to) {
    SortedMap<String, String> present = ImageMark.settings(config.values());
    SortedMap<String, String> own = from.mark().own(present);
    present.keySet().removeIf(key -> !work.declared().contains(key) && !to.shared().contains(key));
    own.putAll(present);
    return to.mark().with(own);
  }

  private void swap(SpareRoot from, SpareRoot to, @Nullable String entrypoint) {
    GuestConfig config = container.config();
    if (!to.isIn(config) || !root(config).equals(from.volume()) || container.running()) {
      throw ImageContainer.failure("somebody started it or changed its disks in the meantime");
    }
    String root =
        new DiskSetting.Attach(
                to.volume(), to.bytes(), ImageContainer.disk(config, "rootfs").options())
            .text();
    SortedMap<String, String> settings = settings(config, from, to);
    if (entrypoint != null) {
      settings.put(ImageMark.ENTRYPOINT, entrypoint);
    }
    container.write(config, to.mark(), settings, Map.of("rootfs", root, to.slot(), from.volume()));
  }

  /** Ends the replacement, from whichever point it has reached. */
  WorkEnd finish() {
    Exchange exchange = progress.exchange();
    if (exchange != null && root(container.config()).equals(exchange.next().volume())) {
      String fault = progress.fault() == null ? check(exchange) : progress.fault();
      if (fault == null) {
        return keep(exchange);
      }
      reject(fault);
      stop();
      swap(exchange.next(), exchange.old(), exchange.entrypoint());
      writeRaw(exchange.next(), exchange.old());
    } else if (exchange != null
        && progress.fault() != null
        && root(container.config()).equals(exchange.old().volume())
        && trial.nodes().reaches(container.node())) {
      writeRaw(exchange.next(), exchange.old());
    }
    String still =
        exchange != null && (exchange.wasRunning() || work.runs())
            ? trial.faultAfterReturn(health(exchange))
            : null;
    cleanUp(exchange);
    if (exchange != null) {
      context.forgetLog();
    }
    String state =
        still == null
            ? "it keeps the image that it had"
            : "it has its previous image again, but "
                + still
                + "; if the new one has changed its data, roll back to its snapshot: pivm rollback "
                + work.vmid();
    return progress.fault() == null && still == null
        ? WorkEnd.skipped("the update was interrupted; " + state)
        : WorkEnd.failed(
            "the new image was taken back: "
                + Objects.requireNonNullElse(progress.fault(), "the update was interrupted")
                + "; "
                + state);
  }

  private @Nullable String check(Exchange exchange) {
    try {
      writeRaw(exchange.old(), exchange.next());
    } catch (ProxmoxException.TaskFailed refused) {
      return String.valueOf(refused.getMessage());
    }
    return work.runs() ? trial.fault(health(exchange)) : null;
  }

  private @Nullable GuestHealth health(Exchange exchange) {
    return exchange.checksHealth() ? work.health() : null;
  }

  private void writeRaw(SpareRoot from, SpareRoot to) {
    GuestConfig config = container.config();
    raw.write(container, config, settings(config, from, to));
  }

  /**
   * HA keeps starting a container that has ended, and only leaves its error state if it is
   * disabled.
   */
  private void stop() {
    ObservedGuest guest = context.observer().guest(work.vmid());
    if (guest != null && guest.byHa() && (work.runs() || guest.running())) {
      container.run(
          new Operation.SetHa(
              GuestType.LXC,
              work.vmid(),
              new HighAvailability("disabled", null, null, null, List.of()),
              true));
      context.await(
          Wait.upTo(Duration.ofSeconds(work.shutdownSeconds())),
          () -> disabledByHa() ? null : "HA is stopping it");
    }
    if (container.running()
        && !context
            .run(
                new Operation.Shutdown(GuestType.LXC, work.vmid(), work.shutdownSeconds()),
                container.node())
            .ok()) {
      TaskEnd stop = context.run(new Operation.Stop(GuestType.LXC, work.vmid()), container.node());
      // Both calls fail if the container has ended by itself in the meantime.
      if (!stop.ok() && container.running()) {
        throw ImageContainer.failure(stop.exitStatus());
      }
    }
  }

  private boolean disabledByHa() {
    return context.proxmox().call(ApiCall.get("/cluster/ha/status/current")).objects().stream()
        .filter(one -> ("ct:" + work.vmid()).equals(one.text("sid")))
        .allMatch(one -> "stopped".equals(one.text("crm_state")));
  }

  private WorkEnd keep(Exchange exchange) {
    context.changing(
        List.of(new FieldChange(Origin.Image.FIELD, name(exchange.old()), name(exchange.next()))));
    records.tried(work);
    records.replaced(work.vmid(), exchange.old(), container.config());
    deleteOlder();
    container.replicate();
    return WorkEnd.done("its previous root disk stays as " + exchange.old().slot());
  }

  /**
   * Proxmox would only forget a disk that a snapshot needs, so that one waits for a later update.
   */
  private void deleteOlder() {
    Map<String, String> older = records.older(work.vmid(), container.config());
    if (!older.isEmpty()) {
      Set<String> needed = container.volumesInSnapshots();
      older.forEach((slot, volume) -> {
        if (!needed.contains(volume)) {
          delete(slot);
        }
      });
    }
  }

  private void cleanUp(@Nullable Exchange exchange) {
    Unpacking unpacking = progress.unpacking();
    if (unpacking != null) {
      unpacking.remove(container);
      GuestConfig config = container.config();
      // Another node may have updated the container since an interruption.
      SpareRoot previous = records.previous(work.vmid(), config);
      boolean needed = previous != null && previous.slot().equals(unpacking.slot());
      if (!needed
          && (exchange == null
              ? config.value(unpacking.slot()) != null
              : exchange.next().isIn(config))) {
        delete(unpacking.slot());
      }
    }
  }

  private void delete(String slot) {
    TaskEnd end =
        context.run(new Operation.DeleteVolume(GuestType.LXC, work.vmid(), slot), container.node());
    if (!end.ok()) {
      context.remark("its unneeded root disk " + slot + " can't be deleted: " + end.exitStatus());
    }
  }

  private void reject(String fault) {
    records.tried(work);
    note(new Progress(progress.unpacking(), progress.exchange(), fault));
  }

  private void note(Progress reached) {
    context.mark(JsonText.write(RecordCodec.COMMON.write(reached)));
    progress = reached;
  }

  private static String root(GuestConfig config) {
    return ImageContainer.disk(config, "rootfs").volume();
  }

  private static @Nullable String name(SpareRoot root) {
    ImageReference image = root.mark().image();
    return image == null ? null : image.text();
  }
}
