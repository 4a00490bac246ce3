package pivm.proxmox.config;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/**
 * A guest's configuration: current values, and pending changes that take effect when the guest
 * stops.
 *
 * @param values current values by key, in the API's spelling; a container's raw LXC settings, if
 *     the source has them, are under {@link #RAW} as one {@code key: value} per line
 * @param pending pending changes by key
 */
public record GuestConfig(
    GuestType type,
    ConfigDigest fileDigest,
    SortedMap<String, String> values,
    SortedMap<String, Pending> pending) {

  /** The key of a container's raw LXC settings. */
  public static final String RAW = "lxc";

  /**
   * A pending change.
   *
   * @param value null if the key will be deleted
   * @param destroys true if the key's disk is destroyed as well, instead of kept as unused
   *     (pve-guest-common, src/PVE/AbstractConfig.pm {@code parse_pending_delete})
   */
  public record Pending(@Nullable String value, boolean destroys) {
    public Pending(@Nullable String value) {
      this(value, false);
    }
  }

  public GuestConfig {
    // Like Proxmox with a VM's password, a config never holds a container's secrets.
    values = new TreeMap<>(values);
    values.computeIfPresent(Variables.KEY, (_, text) -> Variables.masked(text));
    pending = new TreeMap<>(pending);
    pending.computeIfPresent(
        Variables.KEY,
        (_, next) -> next.value() == null ? next : new Pending(Variables.masked(next.value())));
    values = Collections.unmodifiableSortedMap(values);
    pending = Collections.unmodifiableSortedMap(pending);
  }

  public GuestConfig(
      GuestType type,
      SortedMap<String, String> values,
      SortedMap<String, Pending> pending,
      @Nullable String digest) {
    this(type, ConfigDigest.of(digest), values, pending);
  }

  /** A configuration without pending changes. */
  public static GuestConfig of(GuestType type, SortedMap<String, String> values) {
    return new GuestConfig(type, values, new TreeMap<>(), null);
  }

  /**
   * Reads the response from {@code GET …/config?current=1}. Without {@code current}, the response
   * would mix current and pending values.
   */
  public static GuestConfig ofConfig(GuestType type, Json.Obj answer) {
    var values = new TreeMap<String, String>();
    answer
        .members()
        .forEach((key, value) -> {
          String text = key.equals(RAW) ? rawLines(value) : value.asText();
          if (text != null) {
            values.put(key, text);
          }
        });
    String digest = values.remove("digest");
    return new GuestConfig(type, values, new TreeMap<>(), digest);
  }

  /**
   * Reads the response from {@code GET …/pending}, which contains the current and pending values
   * but no raw LXC settings.
   */
  public static GuestConfig ofPending(GuestType type, Json answer) {
    var values = new TreeMap<String, String>();
    var pending = new TreeMap<String, Pending>();
    for (Json.Obj entry : answer.objects()) {
      String key = entry.text("key", "");
      String value = entry.text("value");
      String next = entry.text("pending");
      if (value != null) {
        values.put(key, value);
      }
      if (next != null) {
        if (!next.equals(value)) {
          pending.put(key, new Pending(next));
        }
      } else if (value != null && entry.integer("delete", 0) > 0) {
        pending.put(key, new Pending(null, entry.integer("delete", 0) > 1));
      }
    }
    String digest = values.remove("digest");
    return new GuestConfig(type, values, pending, digest);
  }

  private static @Nullable String rawLines(Json pairs) {
    var lines = new StringBuilder();
    for (Json pair : pairs.elements()) {
      if (pair.elements().size() == 2) {
        String key = pair.elements().getFirst().asText();
        lines.append(key).append(": ").append(pair.elements().get(1).asText()).append('\n');
      }
    }
    return lines.isEmpty() ? null : lines.toString();
  }

  /**
   * The digest of the configuration file, which is sent with a change so that Proxmox rejects the
   * change after a concurrent edit; null if unknown.
   */
  public @Nullable String digest() {
    return fileDigest.text();
  }

  /** The current value; null if not set. */
  public @Nullable String value(String key) {
    return values.get(key);
  }

  /**
   * Returns the value that the key will have after the guest's next stop; null if it won't be set.
   */
  public @Nullable String next(String key) {
    Pending waiting = pending.get(key);
    return waiting == null ? values.get(key) : waiting.value();
  }

  /** Returns all values as they will be after the guest's next stop. */
  public SortedMap<String, String> nextValues() {
    if (pending.isEmpty()) {
      return values;
    }
    var next = new TreeMap<>(values);
    pending.forEach((key, change) -> {
      String value = change.value();
      if (value == null) {
        next.remove(key);
      } else {
        next.put(key, value);
      }
    });
    return Collections.unmodifiableSortedMap(next);
  }

  /** Returns the configuration as it is after the guest's next stop. */
  public GuestConfig afterStop() {
    return of(type, nextValues());
  }

  public boolean template() {
    return BooleanText.isOn(values.get("template"));
  }

  /**
   * Returns true if the guest is protected, so that Proxmox refuses to destroy it or remove its
   * disks.
   */
  public boolean isProtected() {
    return BooleanText.isOn(values.get("protection"));
  }

  /**
   * The operation that holds the guest's lock: {@code backup}, {@code migrate} …; null if it isn't
   * locked.
   */
  public @Nullable String lock() {
    return values.get("lock");
  }

  public SortedSet<String> tags() {
    return WordList.tags(values.get("tags"));
  }

  /** The VM's name or the container's host name; null if not set. */
  public @Nullable String name() {
    return values.get(type == GuestType.QEMU ? "name" : "hostname");
  }
}
