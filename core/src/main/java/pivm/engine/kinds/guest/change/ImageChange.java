package pivm.engine.kinds.guest.change;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.guest.compare.StepChain;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ImageMark;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DiskSetting;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.ImageOffers;
import pivm.engine.model.plan.ManifestPermission;
import pivm.engine.model.plan.MarkedNote;
import pivm.engine.model.plan.PlanOptions;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Compares an existing container with the image that it follows, and plans its new root disk. */
final class ImageChange {
  private final DesiredGuest desired;
  private final GuestConfig config;
  private final boolean powerKnown;
  private final PlanOptions options;
  private final ImageOffers.@Nullable Offer offer;
  private final @Nullable ImageReference present;

  ImageChange(DesiredGuest desired, GuestConfig config, boolean powerKnown, PlanOptions options) {
    this.powerKnown = powerKnown;
    this.desired = desired;
    this.config = config;
    this.options = options;
    this.offer = options.images().of(desired.vmid());
    this.present = offer == null ? null : ImageMark.imageOf(config);
  }

  @Nullable UnreadPart unknown() {
    return offer instanceof ImageOffers.Unanswered(String reason, _)
        ? new UnreadPart(desired.asSubject(), "its image can't be compared: " + reason)
        : null;
  }

  private boolean differs() {
    return offer instanceof ImageOffers.Previous
        || (offer instanceof ImageOffers.Current current
            && (present == null || !present.digest().equals(current.image().digest())));
  }

  /** True if the plan replaces the root disk, which restarts a running container. */
  boolean replaces() {
    return differs() && hindrance() == null;
  }

  /** True if the update must wait, and so has to follow the container's other changes. */
  boolean waitsForWindow() {
    return !options.windowOpen() && ManifestPermission.IMAGE_UPDATES_IN_WINDOW.equals(permission());
  }

  /** Returns why the difference is only reported, so that it holds up no other change. */
  private @Nullable String hindrance() {
    if (config.template() || desired.power() == DesiredGuest.Power.TEMPLATE) {
      return "a template keeps its image";
    }
    if (!powerKnown) {
      return "PIVM can't tell whether it is running";
    }
    // Plugin.pm and BTRFSPlugin.pm of pve-storage lack the feature "rename" for subvolumes.
    if (!(GuestDisk.read(GuestType.LXC, "rootfs", config.values().getOrDefault("rootfs", ""))
                .setting()
            instanceof DiskSetting.Attach root)
        || root.volume().endsWith(".subvol")) {
      return "Proxmox can't exchange a root disk that is a directory; move it to another storage";
    }
    Setting protection = desired.settings().get("protection");
    if (protection == null
        ? config.isProtected()
        : protection instanceof Setting.Value(String on) && BooleanText.isOn(on)) {
      return "Proxmox doesn't replace the root disk of a protected container; set \"protection\": 0";
    }
    return null;
  }

  void pull(StepChain chain) {
    if (replaces() && offer instanceof ImageOffers.Current current) {
      chain.add("pull", options.images().pull(desired.vmid(), current), ChangeEffect.NONE);
    }
  }

  /**
   * @param running true if the container runs before this step
   * @param runs true if it runs afterwards
   */
  void replace(
      StepChain chain,
      boolean running,
      boolean runs,
      List<FieldChange> fields,
      Consumer<MarkedNote> notes) {
    if (!differs()) {
      return;
    }
    ImageOffers.Current current = offer instanceof ImageOffers.Current one ? one : null;
    ImageReference next =
        offer instanceof ImageOffers.Previous previous
            ? previous.image()
            : Objects.requireNonNull(current).image();
    String hindrance = hindrance();
    ChangeEffect effect =
        hindrance != null
            ? ChangeEffect.REPORTED
            : running ? ChangeEffect.RESTART : ChangeEffect.NONE;
    fields.add(
        new FieldChange(
            Origin.Image.FIELD,
            name(present, next),
            name(next, present),
            effect,
            Objects.requireNonNullElse(hindrance, "")));
    if (hindrance != null) {
      return;
    }
    int failures = current == null ? 0 : current.failures();
    chain.add(
        "replace-root",
        new ContainerImageOperation.ReplaceRoot(
            desired.vmid(),
            present,
            current == null ? null : options.images().pull(desired.vmid(), current),
            List.copyOf(ImageMark.settings(Setting.values(desired.settings())).keySet()),
            runs,
            desired.health(),
            options.shutdownTimeoutSeconds(),
            permission(),
            failures),
        effect);
    notes(running, runs, failures, fields)
        .forEach(note -> notes.accept(MarkedNote.of(note, MarkedNote.Mark.PROMINENT)));
  }

  /** Leaves out the name if both images share it. */
  private static String name(@Nullable ImageReference image, @Nullable ImageReference other) {
    if (image == null) {
      return "unknown";
    }
    boolean alike =
        other != null
            && other.registry().equals(image.registry())
            && other.repository().equals(image.repository());
    return alike ? image.brief().replaceFirst(".*:", "") : image.brief();
  }

  private @Nullable String permission() {
    if (!(desired.origin() instanceof Origin.Image image)
        || present == null
        || (offer instanceof ImageOffers.Current current && current.failures() > 0)) {
      return null;
    }
    return switch (image.updates()) {
      case NEVER -> null;
      case ALLOWED -> ManifestPermission.IMAGE_UPDATES;
      case WINDOW -> ManifestPermission.IMAGE_UPDATES_IN_WINDOW;
    };
  }

  private List<String> notes(
      boolean running, boolean runs, int failures, List<FieldChange> fields) {
    List<String> detached =
        fields.stream()
            .filter(field -> field.to() == null && field.effect() != ChangeEffect.REPORTED)
            .map(FieldChange::path)
            .toList();
    List<String> mounts =
        config.values().keySet().stream()
            .filter(key -> key.matches("mp\\d+") && config.next(key) != null)
            .filter(key -> !detached.contains(key))
            .toList();
    List<String> notes = new ArrayList<>();
    notes.add(
        "the content of its root disk is replaced"
            + (mounts.isEmpty()
                ? (fields.stream().anyMatch(field -> field.path().matches("mp\\d+"))
                    ? ""
                    : ", and it has no mount point that keeps data")
                : "; the data on " + SpelledNumbers.list(mounts) + " stays"));
    desired
        .settings()
        .forEach((key, setting) -> {
          if (key.matches("mp\\d+")
              && !desired.ignored().contains(key)
              && config.value(key) == null
              && setting instanceof Setting.Value(String text)
              && GuestDisk.read(GuestType.LXC, key, text).setting()
                  instanceof DiskSetting.Allocate) {
            notes.add(
                "the new mount point "
                    + key
                    + " starts empty: nothing is copied from the root disk or other mount points");
          }
        });
    notes.add(
        runs
            ? "if it doesn't stay running, it goes back"
            : "it stays stopped, so the image isn't checked");
    if (offer instanceof ImageOffers.Current) {
      notes.add(
          "a temporary container with a free VMID from "
              + ContainerImageOperation.FIRST_TEMPORARY_VMID
              + " unpacks the image");
      noteSettings(notes);
    }
    String active = config.values().getOrDefault(ImageMark.ENTRYPOINT, "");
    if (runs
        && desired.settings().get(ImageMark.ENTRYPOINT) instanceof Setting.Value(String next)
        && !next.equals(active)
        && (!running || ImageMark.holdsPassword(Map.entry(ImageMark.ENTRYPOINT, active)))) {
      notes.add("its new entrypoint stays even if the image is taken back");
    }
    if (failures > 0) {
      notes.add("this image was taken back before, so it is only tried again after approval");
    }
    return notes;
  }

  /** Says where the entry's settings and the image's compete. */
  private void noteSettings(List<String> notes) {
    ImageMark mark = ImageMark.in(config.next(ImageMark.ENV));
    SortedMap<String, String> declared = ImageMark.settings(Setting.values(desired.settings()));
    SortedMap<String, String> ofImage =
        mark == null ? ImageMark.settings(config.nextValues()) : mark.values();
    List<String> overriding =
        declared.keySet().stream()
            .filter(key ->
                ofImage.containsKey(key)
                    && (ImageMark.isVariable(key) || key.equals(ImageMark.ENTRYPOINT)))
            .toList();
    if (!overriding.isEmpty()) {
      notes.add(
          "the entry overrides the image's "
              + SpelledNumbers.list(overriding)
              + "; to follow the image, "
              + (mark == null
                  ? "first remove from the entry what isn't yours"
                  : "take a variable out of env, or set the key to null"));
    }
    if (mark == null) {
      notes.add(
          "its present image is unknown, so the new one's entrypoint, user, working directory and variables overwrite those that the entry doesn't declare, except for passwords");
      List<String> unlisted = List.copyOf(ImageMark.unlisted(desired.settings(), config).keySet());
      if (!unlisted.isEmpty()) {
        notes.add(
            "the entry's env leaves out "
                + SpelledNumbers.list(unlisted)
                + ", so the next apply only keeps what the image sets");
      }
    }
  }
}
