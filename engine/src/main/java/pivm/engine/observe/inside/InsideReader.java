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
import pivm.proxmox.config.BooleanText;

/**
 * Looks inside guests with the best access there is: the probe, or else what Proxmox and the guest
 * agent tell a token. A container's mount points only get their keys if its configuration was read.
 */
public final class InsideReader {
  public static final String NO_AGENT = "it has no guest agent";
  public static final String SILENT_AGENT = "its guest agent doesn't answer";
  public static final String NO_EXEC =
      "PIVM's account may not run commands through its guest agent";
  public static final String AGENT_REFUSES = "its guest agent runs no commands";
  public static final String NO_ROOT = "PIVM has no root shell on its node";
  static final String WINDOWS = "Windows only tells what its agent reports";

  /** Each look starts a few programs on a node, and sshd allows ten sessions on a connection. */
  private static final int AT_ONCE = 8;

  private static final Duration FOR_EACH = Duration.ofMillis(250);
  private static final Pattern SILENT = Pattern.compile("agent is not running|got timeout");

  public enum Depth {
    /** File systems, services, containers, and the causes of what is wrong; cheap, for timers. */
    WATCH,
    /** What Proxmox's settings become inside: name, addresses, memory, cores and file systems. */
    VALUES,
    ALL
  }

  private final Proxmox proxmox;
  private final GuestShell shell;
  private final TimeSource time;
  private final Function<ObservedGuest, @Nullable String> barred;

  public InsideReader(Proxmox proxmox, GuestShell shell, TimeSource time) {
    this(proxmox, shell, time, _ -> null);
  }

  /**
   * @param barred says why the probe may not run in a guest, as a fragment; null if it may
   */
  public InsideReader(
      Proxmox proxmox,
      GuestShell shell,
      TimeSource time,
      Function<ObservedGuest, @Nullable String> barred) {
    this.proxmox = proxmox;
    this.shell = shell;
    this.time = time;
    this.barred = barred;
  }

  /**
   * Looks at guests side by side, with one limit of time for all. It never throws for a guest: what
   * is missing is in {@link GuestInside#unread}. Stopped guests are left out.
   */
  public SortedMap<Integer, GuestInside> read(Collection<ObservedGuest> guests, Depth depth)
      throws InterruptedException {
    InsideProbe probe =
        switch (depth) {
          case WATCH -> InsideProbe.WATCH;
          case VALUES -> InsideProbe.VALUES;
          case ALL -> InsideProbe.ALL;
        };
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
                  .<Callable<GuestInside>>map(guest -> () -> read(guest, probe))
                  .toList(),
              limit.toMillis(),
              TimeUnit.MILLISECONDS);
      for (int i = 0; i < looks.size(); i++) {
        Future<GuestInside> look = looks.get(i);
        found.put(
            running.get(i).vmid(),
            switch (look.state()) {
              case SUCCESS -> look.resultNow();
              case FAILED -> GuestInside.unread(time.now(), reason(look.exceptionNow()));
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

  private GuestInside read(ObservedGuest guest, InsideProbe probe) throws InterruptedException {
    Instant at = time.now();
    Reading<List<FileSystemUse>> told = Reading.of(List.of());
    if (guest.type() == GuestType.QEMU) {
      if (guest.config() != null && !GuestAgent.on(guest.config())) {
        return GuestInside.unread(at, NO_AGENT);
      }
      // Only the agent knows the disk of a file system. If it is silent, each call waits for 3 s.
      told =
          Reading.attempt(() ->
              LoadReader.fileSystems(
                  proxmox.call(ApiCall.get(guest.path() + "/agent/get-fsinfo"))));
      if (told instanceof Reading.Unreadable(String why, _)
          && (SILENT.matcher(why).find() || why.contains("No QEMU guest agent"))) {
        return GuestInside.unread(at, SILENT.matcher(why).find() ? SILENT_AGENT : NO_AGENT);
      }
    }
    GuestInside probed;
    try {
      String bar = barred.apply(guest);
      probed =
          bar == null ? probe(guest, probe, told.orElse(List.of())) : GuestInside.unread(at, bar);
    } catch (IOException missing) {
      probed = GuestInside.unread(at, reason(missing));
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
        Map<String, String> options = disk.setting() == null ? Map.of() : disk.setting().options();
        String path = disk.key().equals("rootfs") ? "/" : options.get("mp");
        if (path != null) {
          disks.put(
              ("/" + path).replaceAll("/+", "/").replaceFirst("(?<=.)/$", ""),
              new ProbeAnswer.Disk(disk.key(), !BooleanText.isOn(options.get("ro")), true));
        }
      }
    }
    return disks;
  }

  /** Words the reasons that a user can do something about alike for every route. */
  public static String reason(Throwable failure) {
    String message = OutsideView.text(String.valueOf(failure.getMessage()));
    if (failure.getCause() instanceof ProxmoxException.Forbidden) {
      return NO_EXEC;
    }
    return message.startsWith("no shell on")
        ? NO_ROOT
        : SILENT.matcher(message).find()
            ? SILENT_AGENT
            : message.contains("No QEMU guest agent")
                ? NO_AGENT
                : message.contains("Agent error") ? AGENT_REFUSES : message;
  }
}
