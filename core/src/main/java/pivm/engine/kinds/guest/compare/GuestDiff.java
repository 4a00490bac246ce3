package pivm.engine.kinds.guest.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.SecretVariables;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.BootDevices;
import pivm.engine.model.plan.Base;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.StoredChanges;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;
import pivm.proxmox.config.ValueComparison;
import pivm.proxmox.config.WordList;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;

/**
 * Finds all differences between the config keys that a guest's entry declares and the guest's
 * current config.
 */
public final class GuestDiff {
  private static final Set<String> FIXED = Set.of("unprivileged", "arch");

  private final DesiredGuest desired;
  private final GuestConfig config;
  private final StoredChanges stored;
  private final EffectRules effects;
  private final OmittedParts omitted;
  private final DiskComparison disks;
  private final SettingComparison settings;
  private final UndeclaredKeys others;
  private final Base before;
  private final boolean running;

  /**
   * @param before the previously applied entries
   * @param running true if the guest will be running when the changes are made
   */
  public GuestDiff(
      DesiredGuest desired, GuestConfig config, Inventory inventory, Base before, boolean running) {
    this.desired = desired;
    this.config = config;
    this.before = before;
    this.running = running;
    this.stored = StoredChanges.of(desired.type(), desired.vmid(), inventory);
    this.effects = new EffectRules(config, running, stored);
    this.omitted = new OmittedParts(desired, before, config);
    this.disks = new DiskComparison(config, effects, new DiskFormats(inventory), omitted, running);
    this.settings = new SettingComparison(config, effects, omitted);
    this.others = new UndeclaredKeys(desired, config, inventory);
  }

  /** Returns the differences, sorted by key. */
  public List<KeyDifference> differences() {
    List<KeyDifference> found = new ArrayList<>();
    name(found);
    for (Map.Entry<String, Setting> entry : desired.settings().entrySet()) {
      Setting order = entry.getKey().equals(BootDevices.KEY) ? bootOrder() : null;
      compare(entry.getKey(), order == null ? entry.getValue() : order, found);
    }
    others(found);
    cloudInitDrive(found);
    CloudInitDrive.unwanted(desired, config)
        .forEach(key -> compare(key, new Setting.Unset(), found));
    stored(found);
    if (found.isEmpty()) {
      return found;
    }
    if (running) {
      WithheldValues.joinCardsAndAddresses(found, config, stored);
    }
    bootDevices(found);
    var unused = new UnusedDiskForecast(desired, config, found);
    found.replaceAll(unused::checked);
    found.addAll(unused.toPurge(found));
    return new ArrayList<>(UnknownValueGuard.refused(found, desired.doubts()));
  }

  /** Adds what the guest lacks of its config, unless another difference replaces that. */
  private void stored(List<KeyDifference> found) {
    for (FieldChange field : running ? stored.lacked(config) : List.<FieldChange>of()) {
      String key = FieldSelection.key(field.path());
      if (!desired.ignored().contains(GuestValues.field(key))
          && found.stream()
              .flatMap(one -> one.fields().stream())
              .noneMatch(one -> (field.path() + ".").startsWith(one.path() + "."))) {
        found.add(new KeyDifference.Waiting(key, List.of(field)));
      }
    }
  }

  private void others(List<KeyDifference> found) {
    others
        .found()
        .forEach((name, removed) -> {
          String next = config.next(name);
          if (removed) {
            compare(name, new Setting.Unset(), found);
          } else if (!name.equals(AddressTags.KEY)
              || !AddressTags.undeclared(desired, config, before)
                  .containsAll(WordList.tags(next))) {
            found.add(
                new KeyDifference.Reported(
                    name, List.of(new FieldChange(name, next, null, ChangeEffect.REPORTED, ""))));
          }
        });
  }

  private void name(List<KeyDifference> found) {
    if (desired.hostname() != null && !desired.ignored().contains("hostname")) {
      String key = nameKey(desired.type());
      compare(key, Setting.of(desired.hostname()), found);
    }
  }

  /** The key that holds a guest's name: {@code name} for VMs, {@code hostname} for containers. */
  public static String nameKey(GuestType type) {
    return type == GuestType.QEMU ? "name" : "hostname";
  }

  /**
   * The guest's name. The config takes precedence over the cluster's resource list, which is
   * updated with a delay.
   */
  public static String nameOf(ObservedGuest guest) {
    GuestConfig config = guest.config();
    String name = config == null ? null : config.name();
    return name == null ? guest.name() : name;
  }

  private void compare(String name, Setting written, List<KeyDifference> found) {
    if (name.equals(GuestConfig.RAW)) {
      Optional.ofNullable(RawLineComparison.of(desired, RawLines.own(config), running))
          .ifPresent(found::add);
      return;
    }
    Setting declared =
        name.equals(AddressTags.KEY) && !isIdentical(name, written)
            ? AddressTags.added(written, AddressTags.undeclared(desired, config, before))
            : ImageMark.effective(name, written, config, desired.origin() instanceof Origin.Image);
    if (isIdentical(name, declared) || disks.isAsAllocated(name, declared)) {
      return;
    }
    List<String> passwords = name.equals(ImageMark.ENV) ? copiedPasswords(declared) : List.of();
    if (!passwords.isEmpty()) {
      found.add(
          new KeyDifference.Impossible(
              name,
              "while its image is unknown, changing env would copy "
                  + SpelledNumbers.list(passwords)
                  + " into the plan; leave env out of the entry until its first update"));
      return;
    }
    GuestKey key = GuestKeys.of(desired.type()).find(name);
    if (key != null && FIXED.contains(name) && desired.type() == GuestType.LXC) {
      fixed(key, name, declared, found);
    } else if (key != null && key.holdsVolume()) {
      found.addAll(disks.of(key, name, declared));
    } else {
      Setting effective =
          key != null && name.equals("machine")
              ? PinnedMachine.asHeld(key, declared, desired, config)
              : declared;
      KeyDifference difference = settings.of(key, name, effective);
      if (difference != null) {
        found.add(difference);
      }
      if (name.equals(ImageMark.ENV)
          && difference instanceof KeyDifference.Set set
          && SecretVariables.areIn(desired.settings())) {
        addSecrets(set.effect(), found);
      }
    }
    if (key != null && declared instanceof Setting.Value(String text)) {
      reportOmittedParts(key, name, text, found);
    }
  }

  private void addSecrets(ChangeEffect effect, List<KeyDifference> found) {
    SecretVariables.missing(desired, config.next(ImageMark.ENV))
        .forEach((key, secret) ->
            found.add(
                new KeyDifference.Set(
                    key,
                    secret,
                    effect,
                    List.of(
                        new FieldChange(
                            key,
                            null,
                            "(secret " + secret.reference().shown() + ")",
                            effect,
                            "")))));
  }

  /** Proxmox only takes all variables at once, so those that stay are written too. */
  private List<String> copiedPasswords(Setting env) {
    if (!(desired.origin() instanceof Origin.Image)
        || ImageMark.imageOf(config) != null
        || !(env instanceof Setting.Value(String text))
        || text.equals(config.next(ImageMark.ENV))) {
      return List.of();
    }
    return ImageMark.unlisted(desired.settings(), config).entrySet().stream()
        .filter(ImageMark::holdsPassword)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Reports the undeclared parts of a config value that must not be removed without approval. */
  private void reportOmittedParts(
      GuestKey key, String name, String declared, List<KeyDifference> found) {
    String next = config.next(name);
    var comparer = new ValueComparer(key, name, omitted);
    Set<String> beyond = comparer.beyond(declared, next, OmittedParts.Handling.REPORTED);
    if (!beyond.isEmpty()) {
      List<FieldChange> fields =
          beyond.stream()
              .map(part ->
                  new FieldChange(
                      comparer.path(part),
                      comparer.part(next, part),
                      null,
                      ChangeEffect.REPORTED,
                      ""))
              .toList();
      found.add(new KeyDifference.Reported(name, fields));
    }
  }

  /**
   * True if the config value is identical to the declared text. This is the common case, and
   * checking for it first avoids parsing the value.
   */
  private boolean isIdentical(String name, Setting declared) {
    return declared instanceof Setting.Value(String text)
        && text.equals(config.value(name))
        && (config.pending().isEmpty() || text.equals(config.next(name)));
  }

  private void fixed(GuestKey key, String name, Setting declared, List<KeyDifference> found) {
    if (declared instanceof Setting.Value(String text)
        && !ValueComparison.same(key, text, config.next(name))) {
      String now = config.next(name);
      found.add(
          new KeyDifference.Impossible(
              name,
              name
                  + " is "
                  + (now == null ? "not set" : now)
                  + " and can't be changed after creation ("
                  + text
                  + " declared); correct the manifest, or re-create the guest with 'pivm"
                  + " guest recreate "
                  + desired.vmid()
                  + "'"));
    }
  }

  private @Nullable Setting bootOrder() {
    return new BootOrder(desired, config).declared();
  }

  /** Proxmox rejects a new boot order that lists devices that don't exist. */
  private void bootDevices(List<KeyDifference> found) {
    if (!sendsBootOrder(found) || !(bootOrder() instanceof Setting.Value(String order))) {
      return;
    }
    for (String device : BootDevices.of(order)) {
      Setting declared = desired.settings().get(device);
      boolean exists =
          declared instanceof Setting.Value
              || (declared == null
                  && config.next(device) != null
                  && found.stream()
                      .noneMatch(
                          one -> one instanceof KeyDifference.Delete && one.key().equals(device)))
              || found.stream()
                  .anyMatch(difference ->
                      difference instanceof KeyDifference.Set set && set.key().equals(device));
      if (!exists) {
        found.add(
            new KeyDifference.Impossible(
                "boot",
                "boot lists "
                    + device
                    + ", which doesn't exist, so Proxmox would reject the order; remove it from"
                    + " boot, or declare "
                    + device));
      }
    }
  }

  /** An unchanged order is sent too, after a change to which Proxmox adjusts it. */
  private boolean sendsBootOrder(List<KeyDifference> found) {
    var set = new TreeMap<String, Setting>();
    var delete = new TreeSet<String>();
    for (KeyDifference difference : found) {
      if (difference instanceof KeyDifference.Set change) {
        set.put(change.key(), change.setting());
      } else if (difference instanceof KeyDifference.Delete) {
        delete.add(difference.key());
      }
    }
    return set.containsKey(BootDevices.KEY)
        || BootDevices.adjusted(config.value(BootDevices.KEY), set, delete) != null;
  }

  private void cloudInitDrive(List<KeyDifference> found) {
    if (!desired.cloudInitDrive() || hasCloudInitDrive()) {
      return;
    }
    String name = CloudInitDrive.freeKey(desired, config);
    String storage = CloudInitDrive.storage(desired, config);
    if (name == null || storage == null) {
      found.add(
          new KeyDifference.Impossible(
              "cloud_init",
              "there is no free IDE slot or no disk storage for its cloud-init drive; declare the drive in options, such as \"ide2\": \"STORAGE:cloudinit\""));
      return;
    }
    found.addAll(disks.of(keyOf(name), name, Setting.of(storage + ":cloudinit")));
  }

  private GuestKey keyOf(String name) {
    GuestKey key = GuestKeys.of(desired.type()).find(name);
    if (key == null) {
      throw new IllegalStateException("the key table lacks " + name);
    }
    return key;
  }

  private boolean hasCloudInitDrive() {
    return CloudInitDrive.present(config) || CloudInitDrive.isAmong(desired.settings());
  }
}
