package pivm.simulator.config;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A guest's configuration: current values, pending changes and snapshots. All changes go through
 * the methods of this class, so that the digest is always correct.
 */
public final class GuestConfig {
  private final Kind kind;
  private final TreeMap<String, String> values = new TreeMap<>();
  private final TreeMap<String, String> pending = new TreeMap<>();
  private final TreeMap<String, Boolean> pendingDelete = new TreeMap<>();
  private final TreeMap<String, TreeMap<String, String>> snapshots = new TreeMap<>();
  private @Nullable String digest;

  public GuestConfig(Kind kind) {
    this.kind = kind;
  }

  /** Returns a copy of the current values, without pending changes and snapshots. */
  public GuestConfig copyOfValues() {
    var copy = new GuestConfig(kind);
    copy.values.putAll(values);
    return copy;
  }

  public Kind kind() {
    return kind;
  }

  public @Nullable String get(String key) {
    return values.get(key);
  }

  public String get(String key, String otherwise) {
    return values.getOrDefault(key, otherwise);
  }

  /** Returns an integer, or the default if the key is not set. */
  public long number(String key, long otherwise) {
    var value = values.get(key);
    return value == null ? otherwise : (long) Double.parseDouble(value);
  }

  public boolean flag(String key) {
    return "1".equals(values.get(key));
  }

  public boolean has(String key) {
    return values.containsKey(key);
  }

  /** The current values, sorted by key. Read-only. */
  public Map<String, String> values() {
    return Collections.unmodifiableMap(values);
  }

  public void put(String key, String value) {
    values.put(key, value);
    digest = null;
  }

  public void putAll(Map<String, String> more) {
    values.putAll(more);
    digest = null;
  }

  public @Nullable String remove(String key) {
    digest = null;
    return values.remove(key);
  }

  /** Replaces all current values. */
  public void replaceWith(Map<String, String> others) {
    values.clear();
    values.putAll(others);
    digest = null;
  }

  /** The pending changes by key. Read-only. */
  public Map<String, String> pending() {
    return Collections.unmodifiableMap(pending);
  }

  public void putPending(String key, String value) {
    pending.put(key, value);
    pendingDelete.remove(key);
    digest = null;
  }

  public @Nullable String removePending(String key) {
    digest = null;
    return pending.remove(key);
  }

  /** The keys pending deletion, each mapped to true if its volume will also be destroyed. */
  public Map<String, Boolean> pendingDelete() {
    return Collections.unmodifiableMap(pendingDelete);
  }

  public void deleteLater(String key, boolean force) {
    pendingDelete.put(key, force);
    pending.remove(key);
    digest = null;
  }

  /** Like {@link #deleteLater}, but doesn't discard the key's pending value. */
  public void deleteLaterKeepingPending(String key) {
    pendingDelete.put(key, false);
    digest = null;
  }

  public void keep(String key) {
    pendingDelete.remove(key);
    digest = null;
  }

  public boolean hasPending() {
    return !pending.isEmpty() || !pendingDelete.isEmpty();
  }

  /** Removes pending changes that have no effect. */
  public void dropEmptyChanges() {
    pending.entrySet().removeIf(e -> e.getValue().equals(values.get(e.getKey())));
    pendingDelete.keySet().removeIf(key -> !values.containsKey(key));
    digest = null;
  }

  public Set<String> snapshotNames() {
    return Collections.unmodifiableSet(snapshots.keySet());
  }

  public @Nullable Map<String, String> snapshot(String name) {
    var found = snapshots.get(name);
    return found == null ? null : Collections.unmodifiableMap(found);
  }

  public Collection<? extends Map<String, String>> snapshots() {
    return snapshots.values();
  }

  public void putSnapshot(String name, Map<String, String> content) {
    snapshots.put(name, new TreeMap<>(content));
    digest = null;
  }

  /** Changes one value of an existing snapshot, such as its {@code snaptime}. */
  public void putInSnapshot(String name, String key, Object value) {
    var content = new TreeMap<>(Objects.requireNonNull(snapshot(name)));
    content.put(key, value.toString());
    putSnapshot(name, content);
  }

  public void removeSnapshot(String name) {
    snapshots.remove(name);
    digest = null;
  }

  /** Returns all current and pending keys. */
  public Set<String> allKeys() {
    var keys = new TreeSet<>(values.keySet());
    keys.addAll(pending.keySet());
    return keys;
  }

  /** The SHA-1 digest of the config file in hexadecimal. */
  public String digest() {
    if (digest == null) {
      digest = Digests.sha1(text());
    }
    return digest;
  }

  /** The content of the config file. */
  public String text() {
    return ConfigText.write(this);
  }
}
