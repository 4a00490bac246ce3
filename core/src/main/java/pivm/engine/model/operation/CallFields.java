package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.HaResource;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.HighAvailability;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.config.ByteSize;
import pivm.proxmox.config.GuestConfig;

/**
 * Determines which fields of an existing guest an API call changes. It also returns their previous
 * values, so that the call can be undone. A field is a whole config key, a disk's size or storage
 * ({@code scsi0.size}, {@code scsi0.storage}), or one of {@code node}, {@code power}, {@code pool}
 * and {@code ha.state}.
 */
public final class CallFields {
  /**
   * The placeholder for values that must not appear in a journal. {@code ShownValue} also uses this
   * placeholder to hide parts of values.
   */
  public static final String HIDDEN = "(hidden)";

  private final ObservedGuest before;
  private final Map<String, String> resource;
  private final List<FieldChange> fields = new ArrayList<>();

  private CallFields(ObservedGuest before, Map<String, String> resource) {
    this.resource = resource;
    this.before = before;
  }

  /**
   * Returns the fields, with secrets hidden.
   *
   * @param before the guest right before the call
   * @param haSettings the settings of its HA resource, if the call changes that
   */
  public static List<FieldChange> of(
      Operation.Call call, ObservedGuest before, Map<String, String> haSettings) {
    var found = new CallFields(before, haSettings);
    found.add(call);
    return List.copyOf(found.fields);
  }

  private void add(Operation.Call call) {
    switch (call) {
      case Operation.Configure configure -> configure(configure);
      case Operation.Resize resize ->
          add(
              resize.disk() + ".size",
              size(disk(resize.disk())),
              new ByteSize(resize.bytes()).toString());
      case Operation.MoveDisk move -> {
        DiskSetting disk = disk(move.disk());
        add(move.disk() + ".storage", disk == null ? null : disk.storage(), move.storage());
      }
      case Operation.HandOver handOver -> add(handOver.disk(), next(handOver.disk()), null);
      case Operation.DeleteVolume delete -> add(delete.key(), next(delete.key()), null);
      case Operation.Call _ when call.power() == PowerEffect.START ->
          switched("running", "started");
      case Operation.Call _ when call.stopsGuest() -> switched("stopped", "stopped");
      case Operation.Migrate migrate -> {
        add("node", before.node(), migrate.target());
        migrate.carried(before.config()).stream()
            .filter(disk -> !GuestDisk.isUnused(disk.key()))
            .forEach(
                disk -> add(disk.key() + ".storage", disk.storage(), migrate.newStorage(disk)));
      }
      case Operation.ConvertToTemplate _ -> add("template", null, "1");
      case Operation.SetPool pool -> add("pool", pool.from(), pool.pool());
      case Operation.SetHa ha -> ha(ha);
      case Operation.RemoveHa _ ->
          resource.forEach((name, value) -> add("ha." + name, value, null));
      case Operation.JoinHaRule join -> add("ha.rules", null, join.rule());
      case Operation.Rollback rollback -> add("snapshot", null, rollback.name());
      default -> {}
    }
  }

  private void configure(Operation.Configure configure) {
    configure
        .set()
        .forEach((key, setting) -> {
          switch (setting) {
            case Setting.Value(String text) -> value(key, text);
            case Setting.Secret secret ->
                add(key, HIDDEN, "(secret " + secret.reference().shown() + ")");
            case Setting.Unset _ -> add(key, next(key), null);
          }
        });
    configure.delete().forEach(key -> add(key, next(key), null));
    GuestConfig config = before.config();
    configure
        .revert()
        .forEach(key -> add(key, next(key), config == null ? null : config.value(key)));
    String boot = BootDevices.KEY;
    if (config != null && fields.stream().noneMatch(field -> field.path().equals(boot))) {
      String order = BootDevices.adjusted(config.value(boot), configure.set(), configure.delete());
      if (order != null) {
        add(boot, next(boot), order);
      }
    }
  }

  /** A value that only corrects a disk's size can no more be undone than its growth. */
  private void value(String key, String text) {
    if (GuestDisk.isDisk(before.type(), key)
        && disk(key) instanceof DiskSetting.Attach was
        && GuestDisk.read(before.type(), key, text).setting() instanceof DiskSetting.Attach will
        && will.bytes() != null
        && !Objects.equals(was.bytes(), will.bytes())
        && was.volume().equals(will.volume())
        && was.options().equals(will.options())) {
      add(key + ".size", size(was), size(will));
    } else {
      add(key, next(key), text);
    }
  }

  /** Starting or stopping a guest that HA manages changes its HA state. */
  private void switched(String power, String haState) {
    add("power", power(), power);
    HaResource ha = before.ha();
    if (ha != null && !ha.ignores()) {
      add("ha.state", ha.state(), haState);
    }
  }

  private void ha(Operation.SetHa set) {
    HighAvailability wanted = set.ha();
    ha("state", set.starts() ? "started" : wanted.state());
    ha("failback", wanted.failback());
    ha("max_restart", wanted.maxRestart());
    ha("max_relocate", wanted.maxRelocate());
    ha("auto-rebalance", wanted.autoRebalance());
    if (before.running() ? set.stops() : set.starts()) {
      add("power", power(), set.stops() ? "stopped" : "running");
    }
  }

  private void ha(String name, @Nullable Object to) {
    if (to != null) {
      add("ha." + name, resource.get(name), to.toString());
    }
  }

  private void add(String path, @Nullable String from, @Nullable String to) {
    fields.add(new FieldChange(path, from, to, ChangeEffect.NONE, ""));
  }

  private @Nullable String next(String key) {
    GuestConfig config = before.config();
    String value = config == null ? null : config.next(key);
    // The cluster file system contains a hash of the password, which must not be recorded.
    return value != null && key.equals("cipassword") ? HIDDEN : value;
  }

  private @Nullable DiskSetting disk(String key) {
    String text = next(key);
    try {
      return text == null ? null : DiskSetting.parse(before.type(), key, text);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
  }

  private static @Nullable String size(@Nullable DiskSetting disk) {
    Long bytes = disk == null ? null : disk.bytes();
    return bytes == null ? null : new ByteSize(bytes).toString();
  }

  private String power() {
    return before.power().word();
  }
}
