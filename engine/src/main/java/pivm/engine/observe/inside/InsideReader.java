package pivm.engine.observe.inside;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inside.Barrier;
import pivm.engine.model.inside.GuestInside;
import pivm.engine.model.inside.ProbeAnswer;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.GuestAgent;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.LoadReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.config.BooleanText;

/**
 * Looks inside guests with the best access there is: the probe, or else what Proxmox and the guest
 * agent tell a token. A container's mount points only get their keys if its configuration was read.
 */
public record InsideReader(Proxmox proxmox, GuestShell shell, TimeSource time) {
  /** Each look starts a few programs on a node, and sshd allows ten sessions on a connection. */
  private static final int AT_ONCE = 8;

  private static final Duration FOR_EACH = Duration.ofMillis(250);
  // Proxmox has no codes for these (qemu-server, src/PVE/QemuServer/Agent.pm and QMPClient.pm).
  private static final Map<Pattern, Barrier> AGENT_ERRORS =
      Map.of(
          Pattern.compile("No QEMU guest agent"), Barrier.NO_AGENT,
          Pattern.compile("agent is not running|command 'guest-[\\w-]+' failed"),
              Barrier.SILENT_AGENT,
          Pattern.compile("Agent error: .*guest-exec.* has been disabled"), Barrier.AGENT_REFUSES);

  /**
   * Looks at guests side by side, with one limit of time for all. It never throws for a guest: what
   * is missing is in {@link GuestInside#unread}. Stopped guests are left out.
   *
   * @param barred says why the probe may not run in a guest, as a fragment; null if it may
   */
  public SortedMap<Integer, GuestInside> read(
      Collection<ObservedGuest> guests,
      InsideProbe probe,
      Function<ObservedGuest, @Nullable String> barred)
      throws InterruptedException {
    List<ObservedGuest> running = guests.stream().filter(ObservedGuest::running).toList();
    Duration limit =
        probe
            .limit()
            .plus(InsideProbe.MARGIN.multipliedBy(2))
            .plus(FOR_EACH.multipliedBy(running.size()));
    var found = new TreeMap<Integer, GuestInside>();
    // Closing it would wait for the guests that hang.
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory());
    try {
      List<Future<GuestInside>> looks =
          threads.invokeAll(
              running.stream()
                  .<Callable<GuestInside>>map(
                      guest -> () -> read(guest, probe, barred.apply(guest)))
                  .toList(),
              limit.toMillis(),
              TimeUnit.MILLISECONDS);
      for (int i = 0; i < looks.size(); i++) {
        Future<GuestInside> look = looks.get(i);
        found.put(
            running.get(i).vmid(),
            switch (look.state()) {
              case SUCCESS -> look.resultNow();
              case FAILED -> unread(time.now(), look.exceptionNow());
              case CANCELLED, RUNNING ->
                  GuestInside.unread(
                      time.now(), "it didn't answer within " + limit.toSeconds() + " s");
            });
      }
    } finally {
      threads.shutdownNow();
    }
    return Collections.unmodifiableSortedMap(found);
  }

  private GuestInside read(ObservedGuest guest, InsideProbe probe, @Nullable String bar)
      throws InterruptedException {
    Instant at = time.now();
    Reading<List<FileSystemUse>> told = Reading.of(List.of());
    if (guest.type() == GuestType.QEMU) {
      if (guest.config() != null && !GuestAgent.on(guest.config())) {
        return GuestInside.unread(at, Barrier.NO_AGENT);
      }
      // Only the agent knows the disk of a file system. If it is silent, each call waits for 3 s.
      told =
          Reading.attempt(() ->
              LoadReader.fileSystems(
                  proxmox.call(ApiCall.get(guest.path() + "/agent/get-fsinfo"))));
      Barrier barrier = told instanceof Reading.Unreadable(String why, _) ? barrier(why) : null;
      if (barrier != null) {
        return GuestInside.unread(at, barrier);
      }
    }
    GuestInside probed;
    try {
      probed =
          bar == null ? probe(guest, probe, told.orElse(List.of())) : GuestInside.unread(at, bar);
    } catch (IOException missing) {
      probed = unread(at, missing);
    }
    return new OutsideView(proxmox, guest, told).complete(probed, probe.parts());
  }

  private GuestInside probe(ObservedGuest guest, InsideProbe probe, List<FileSystemUse> told)
      throws IOException, InterruptedException {
    Instant at = time.now();
    ProbeAnswer answer =
        probe.run(shell, new GuestLocation(guest.type(), guest.vmid(), guest.node()), at);
    boolean container = guest.type() == GuestType.LXC;
    var known =
        new ProbeAnswer.Known(
            container ? OutsideView.started(guest, at) : null,
            disks(guest, told),
            !NetworkCard.of(guest.config()).isEmpty());
    return answer.inside(
        probe.parts(), known, container ? Duration.ZERO : ahead(guest, answer, at));
  }

  /** This machine's clock may be the wrong one, so the node decides. */
  private Duration ahead(ObservedGuest guest, ProbeAnswer answer, Instant at) {
    if (answer.ahead(at).isZero()) {
      return Duration.ZERO;
    }
    return Reading.attempt(() -> proxmox.call(ApiCall.get("/nodes/" + guest.node() + "/time")))
        .map(clock -> answer.ahead(Instant.ofEpochSecond(clock.asObject().integer("time", 0))))
        .orElse(answer.ahead(at));
  }

  private static Map<String, ProbeAnswer.Disk> disks(
      ObservedGuest guest, List<FileSystemUse> told) {
    Map<String, ProbeAnswer.Disk> disks = new HashMap<>();
    told.stream()
        .filter(one -> !one.disk().isEmpty())
        .forEach(one ->
            disks.put(
                one.path(), new ProbeAnswer.Disk(OutsideView.text(one.disk()), false, false)));
    if (guest.type() == GuestType.LXC) {
      disks.put("/", new ProbeAnswer.Disk("rootfs", false, false));
      for (GuestDisk disk : GuestDisk.of(guest)) {
        String path = disk.mountPath();
        boolean readOnly =
            disk.setting() != null && BooleanText.isOn(disk.setting().options().get("ro"));
        if (path != null) {
          disks.put(path, new ProbeAnswer.Disk(disk.key(), !readOnly, true));
        }
      }
    }
    return disks;
  }

  private static GuestInside unread(Instant at, Throwable failure) {
    Barrier barrier = barrier(failure);
    return barrier == null
        ? GuestInside.unread(at, reason(failure))
        : GuestInside.unread(at, barrier);
  }

  /** Says why a script hasn't run in a guest, as a fragment that is the same on every route. */
  public static String reason(Throwable failure) {
    Barrier barrier = barrier(failure);
    return barrier == null
        ? OutsideView.text(String.valueOf(failure.getMessage()))
        : barrier.words();
  }

  /** Returns null if the failure of a {@link GuestShell} has another cause. */
  public static @Nullable Barrier barrier(Throwable failure) {
    return switch (failure.getCause()) {
      case ProxmoxException.Forbidden _ -> Barrier.NO_EXEC;
      case NodeShell.Missing _ -> Barrier.NO_ROOT;
      case null, default -> barrier(String.valueOf(failure.getMessage()));
    };
  }

  private static @Nullable Barrier barrier(String error) {
    return AGENT_ERRORS.entrySet().stream()
        .filter(one -> one.getKey().matcher(error).find())
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }
}
