package pivm.engine.run.notice;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.StateFolder;
import pivm.engine.manifests.Stores;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.settings.NotificationKeys;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.model.settings.Settings;
import pivm.engine.store.Document;
import pivm.engine.store.FileStore;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.RecordCodec.Adapter;
import pivm.engine.store.Store;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.json.Json;

/**
 * Sends each notification once through every configured channel. If a channel fails, the
 * notification is kept for three days and retried when the next one is sent or {@link #again} is
 * called. A notification that is rejected permanently is retried once an hour and doesn't delay the
 * others.
 */
public final class NoticeSender {
  private static final String DOCUMENT = "notices";
  private static final Duration RETENTION = Duration.ofDays(3);

  /** A rejected notification may be accepted once the token or address is corrected. */
  private static final Duration PAUSE_OF_REFUSED = Duration.ofHours(1);

  /**
   * This is longer than any channel needs to send a notification. If a notification is still being
   * sent after this time, PIVM assumes that the sending process was killed.
   */
  private static final Duration LONGEST = Duration.ofMinutes(2);

  /** After a timeout, a channel is left alone, so that it doesn't delay every notification. */
  private static final Duration PAUSE_OF_SLOW = Duration.ofMinutes(2);

  /** If the cause still exists after this time, the notification is sent again. */
  private static final Duration REMEMBERED = Duration.ofDays(7);

  private static final RecordCodec MEMBERS =
      RecordCodec.COMMON.withNames(Map.of("Refusal.at", "refused"));

  /**
   * The notification's JSON members are stored directly in the entry. The same applies to the
   * members that describe a refusal, if there was one.
   */
  private static final RecordCodec CODEC =
      MEMBERS
          .withFlat(Notice.class, Refusal.class)
          .with(optional(Notice.class, "event"), optional(Refusal.class, "refused"));

  private final Document memory;
  private final Supplier<String> cluster;
  private final Set<String> events;
  private final List<NoticeChannel> channels;
  private final Consumer<String> trouble;

  NoticeSender(
      Document memory,
      Supplier<String> cluster,
      Set<String> events,
      List<NoticeChannel> channels,
      Consumer<String> trouble) {
    this.memory = memory;
    this.cluster = cluster;
    this.events = Set.copyOf(events);
    this.channels = List.copyOf(channels);
    this.trouble = trouble;
  }

  /**
   * Creates a sender from the settings. The record of sent notifications is kept on this machine.
   *
   * @param cluster finds the cluster's name; only called if there is something to send
   */
  public static NoticeSender of(Workspace workspace, Supplier<String> cluster) {
    Settings settings = workspace.settings();
    NoticeChannels channels = NoticeChannels.of(workspace);
    channels.problems().forEach(workspace::reportError);
    String events = Objects.requireNonNull(settings.text(NotificationKeys.EVENTS));
    String one = workspace.option(Workspace.CLUSTER);
    return new NoticeSender(
        memory(workspace),
        one == null ? cluster : () -> one,
        Set.copyOf(List.of(events.strip().split("[,\\s]+"))),
        channels.usable(),
        workspace::reportError);
  }

  /** True if notifications of this type are sent through any channel. */
  public boolean sends(Notice.Event event) {
    return !channels.isEmpty() && events.contains(event.word());
  }

  /**
   * Checks the configured channels as far as possible without sending anything.
   *
   * @param passed receives the name of each channel without a problem
   * @return the problems
   */
  public static List<String> check(Workspace workspace, Consumer<String> passed) {
    NoticeChannels channels = NoticeChannels.of(workspace);
    List<String> problems = new ArrayList<>(channels.problems());
    for (NoticeChannel channel : channels.usable()) {
      try {
        channel.check();
        passed.accept(channel.name());
      } catch (IOException failed) {
        problems.add(channel.name() + " can't be sent: " + failed.getMessage());
      }
    }
    return problems;
  }

  /** Returns the names of the configured channels. */
  public List<String> channelNames() {
    return channels.stream().map(NoticeChannel::name).toList();
  }

  /**
   * Sends a notification immediately through each channel, without recording it.
   *
   * @return the channels that failed
   */
  public List<String> test(Notice notice) throws InterruptedException {
    List<String> refused = new ArrayList<>();
    for (NoticeChannel channel : channels) {
      try {
        channel.send(notice, cluster.get());
      } catch (IOException failed) {
        report(channel, "", failed);
        refused.add(channel.name());
      }
    }
    return refused;
  }

  /**
   * A notification that was sent or is waiting.
   *
   * @param taken when a process started to send it; null if none is sending it
   * @param refusal permanent rejection of this notification, with its time; null if there is none
   * @param failure why the last attempt failed, unless it was rejected; null if it didn't fail
   * @param timedOut when the last attempt timed out; null if it didn't
   */
  private record Entry(
      String id,
      String channel,
      Instant at,
      @Nullable Notice waits,
      @Nullable Instant taken,
      @Nullable Refusal refusal,
      @Nullable String failure,
      @Nullable Instant timedOut) {

    /** True if it is time to try sending the notification again. */
    boolean isDue(Instant now) {
      return refusal == null
          || Duration.between(refusal.at(), now).abs().compareTo(PAUSE_OF_REFUSED) >= 0;
    }

    boolean isSent(Instant now) {
      // Uses the absolute difference, so that setting the clock back doesn't prevent a retry.
      return taken != null && Duration.between(taken, now).abs().compareTo(LONGEST) < 0;
    }

    Entry taken(@Nullable Instant by) {
      return new Entry(id, channel, at, waits, by, refusal, failure, timedOut);
    }

    Entry after(boolean over, @Nullable Refusal why) {
      return new Entry(id, channel, at, over ? null : waits, null, why, null, null);
    }

    Entry failed(boolean over, IOException cause, Instant now) {
      boolean slow =
          cause instanceof InterruptedIOException || cause instanceof HttpTimeoutException;
      return new Entry(
          id,
          channel,
          at,
          over ? null : waits,
          null,
          refusal,
          String.valueOf(cause.getMessage()),
          slow ? now : null);
    }

    /** True if the channel has just made a process wait in vain. */
    boolean hasJustTimedOut(Instant now) {
      return timedOut != null && Duration.between(timedOut, now).abs().compareTo(PAUSE_OF_SLOW) < 0;
    }
  }

  /** The reason and time of a rejection. */
  private record Refusal(Instant at, String why) {}

  /**
   * Returns the notifications that were not delivered, because a channel rejects them or has
   * failed.
   *
   * @return a sentence for each channel
   */
  public static List<String> undelivered(Workspace workspace) {
    var refused = new TreeMap<String, List<Refusal>>();
    var failures = new TreeMap<String, String>();
    List<Entry> waiting = new ArrayList<>();
    for (Entry entry : entries(memory(workspace).read())) {
      if (entry.waits() != null && entry.refusal() == null) {
        waiting.add(entry);
        if (entry.failure() != null) {
          failures.put(entry.channel(), entry.failure());
        }
      }
      if (entry.refusal() != null) {
        refused.computeIfAbsent(entry.channel(), _ -> new ArrayList<>()).add(entry.refusal());
      }
    }
    List<String> sentences = new ArrayList<>();
    refused.forEach((channel, all) ->
        sentences.add(
            CountedNouns.of(all.size(), "notice was", "notices were")
                + " refused by "
                + channel
                + ": "
                + all.getLast().why()));
    failures.forEach((channel, why) ->
        sentences.add(
            CountedNouns.of(
                    waiting.stream().filter(one -> one.channel().equals(channel)).count(), "notice")
                + " could not be sent yet by "
                + channel
                + ": "
                + why));
    return sentences;
  }

  private static Document memory(Workspace workspace) {
    return workspace.usesDatabase()
        ? sharedMemory(workspace, Stores.installation(workspace))
        : localMemory(workspace);
  }

  /** Returns the record of sent and waiting notifications that managers share. */
  public static Document sharedMemory(Workspace workspace, Store installation) {
    // Machines without a name for their cluster may each manage another one.
    String one =
        Objects.requireNonNullElse(
            workspace.option(Workspace.CLUSTER), "at-" + TextDigest.of(place(workspace), 8));
    return new Document(installation, DOCUMENT + "/" + one);
  }

  private static String place(Workspace workspace) {
    String endpoint = workspace.settings().text(SettingKeys.ENDPOINT);
    String files = workspace.settings().text(SettingKeys.PMXCFS);
    CertificateFingerprint own =
        endpoint != null && files == null
            ? null
            : new ClusterFilesystem(
                    workspace.directory().resolve(Objects.requireNonNullElse(files, "/etc/pve")))
                .authority();
    return own == null ? String.valueOf(endpoint) : own.text();
  }

  /** Returns the record that is used without a database. */
  public static Document localMemory(Workspace workspace) {
    String one = workspace.option(Workspace.CLUSTER);
    Path directory = StateFolder.of(workspace).resolve("notices");
    // Each cluster has its own record of sent notifications.
    return new Document(new FileStore(one == null ? directory : directory.resolve(one)), DOCUMENT);
  }

  /** Retries the notifications that could not be sent earlier. */
  public void again(Instant now) throws InterruptedException {
    if (!channels.isEmpty()) {
      sendWaiting(now);
    }
  }

  /** Sends a notification, unless it was sent before. */
  public void sendOnce(Notice notice, Instant now) throws InterruptedException {
    ServiceJournal.write(notice);
    if (channels.isEmpty()) {
      return;
    }
    if (events.contains(notice.event().word())) {
      add(notice, now);
    }
    sendWaiting(now);
  }

  /** Lets a notification that was sent be sent again, because its cause has gone and may return. */
  public void forget(Notice notice) {
    change(entries -> entries.removeIf(one -> one.id().equals(notice.id()) && one.waits() == null));
  }

  /** If several processes report the same event, only one sends it. */
  private void add(Notice notice, Instant now) {
    change(entries -> {
      entries.removeIf(one -> one.at().plus(REMEMBERED).isBefore(now));
      for (NoticeChannel channel : channels) {
        String name = channel.name();
        if (entries.stream()
            .noneMatch(one -> one.id().equals(notice.id()) && one.channel().equals(name))) {
          entries.add(new Entry(notice.id(), name, now, notice, null, null, null, null));
        }
      }
    });
  }

  private void sendWaiting(Instant now) throws InterruptedException {
    Set<NoticeChannel> away = new HashSet<>();
    for (Entry entry : entries(memory.read())) {
      Notice notice = entry.waits();
      NoticeChannel channel =
          channels.stream()
              .filter(one -> one.name().equals(entry.channel()))
              .findFirst()
              .orElse(null);
      if (channel != null && entry.hasJustTimedOut(now)) {
        away.add(channel);
      }
      // Skip a channel that is unavailable; otherwise every notification would have to wait for it.
      if (notice == null
          || channel == null
          || away.contains(channel)
          || !entry.isDue(now)
          || !take(entry, now)) {
        continue;
      }
      boolean old = entry.at().plus(RETENTION).isBefore(now);
      Entry after;
      try {
        channel.send(notice, cluster.get());
        after = entry.after(true, null);
      } catch (NoticeRefused refused) {
        report(channel, refused.partly() ? "" : ", the others are", refused);
        after =
            entry.after(
                old || refused.partly(), new Refusal(now, String.valueOf(refused.getMessage())));
      } catch (IOException gone) {
        report(channel, ", will retry", gone);
        away.add(channel);
        after = entry.failed(old, gone, now);
      }
      replace(entry.taken(now), after);
    }
  }

  /** If several processes try to send the same notification, only one of them sends it. */
  private boolean take(Entry entry, Instant now) {
    return !entry.isSent(now) && replace(entry, entry.taken(now));
  }

  private boolean replace(Entry before, Entry after) {
    var found = new AtomicBoolean();
    change(entries -> {
      found.set(entries.contains(before));
      entries.replaceAll(one -> one.equals(before) ? after : one);
    });
    return found.get();
  }

  private void report(NoticeChannel channel, String next, IOException refused) {
    trouble.accept("Not sent by " + channel.name() + next + ": " + refused.getMessage());
  }

  private void change(Consumer<List<Entry>> change) {
    memory.change(before -> {
      List<Entry> entries = entries(before);
      change.accept(entries);
      return CODEC.json(entries);
    });
  }

  private static List<Entry> entries(Json document) {
    return new ArrayList<>(CODEC.list(Entry.class, document));
  }

  private static <T extends Record> Adapter<T> optional(Class<T> type, String member) {
    Function<Json, @Nullable T> read =
        json -> json.asObject().has(member) ? MEMBERS.read(type, json.asObject()) : null;
    return new Adapter<>(type, MEMBERS::write, read);
  }
}
