package pivm.engine.model.manifest.read;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/** Reads {@code template}. The rules for file names come from pve-storage, src/PVE/Storage.pm. */
record OriginReader(GuestType type, Findings findings) {
  private static final Pattern VOLUME =
      Pattern.compile("([A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]):(vztmpl|iso|import)/(\\S+)");
  private static final Pattern CONTAINER_FILE = Pattern.compile(".+\\.tar(\\.(gz|xz|zst|bz2))?");
  private static final Pattern ISO_FILE = Pattern.compile(".+\\.(iso|img)");
  private static final Pattern DISK_FILE =
      Pattern.compile(".+\\.(qcow2|raw|vmdk)|.+\\.ova/.+\\.(qcow2|raw|vmdk)");
  private static final Pattern NUMBER = Pattern.compile("[1-9]\\d{2,8}");

  /**
   * Reads the origin.
   *
   * @return null if it is invalid
   */
  @Nullable Origin read(JsonTree value, boolean linked, DesiredGuest.Restart updates) {
    String text = value.scalar();
    if (text == null) {
      return wrong(value, "is " + value.describe());
    }
    if (text.startsWith(ImageReference.PREFIX)
        && !isExisting(text)
        && !VOLUME.matcher(text).matches()) {
      return image(value, text.substring(ImageReference.PREFIX.length()), updates);
    }
    if (isExisting(text)) {
      return new Origin.Existing();
    }
    if (NUMBER.matcher(text).matches()) {
      return new Origin.Clone(Integer.parseInt(text), linked);
    }
    if (Origin.Named.is(text)) {
      return new Origin.Named(text, linked, null);
    }
    Matcher volume = VOLUME.matcher(text);
    return volume.matches()
        ? volume(value, text, volume.group(2), volume.group(3).toLowerCase(Locale.ROOT))
        : wrong(value, "is " + value.describe());
  }

  private @Nullable Origin image(JsonTree value, String text, DesiredGuest.Restart updates) {
    if (type != GuestType.LXC) {
      return wrong(value, "is an OCI image, from which only containers can be created");
    }
    ImageReference reference = ImageReference.parse(text);
    if (reference == null) {
      findings.error(
          value.start(),
          "template is not a valid image reference; write oci:REGISTRY/NAME:TAG with NAME in lower case, and add @sha256:DIGEST after the tag to pin it");
      return null;
    }
    return new Origin.Image(reference, updates);
  }

  static boolean isExisting(String text) {
    return text.equals("EXISTING") || text.endsWith("/EXISTING");
  }

  private @Nullable Origin volume(JsonTree value, String text, String content, String file) {
    GuestType fitting = content.equals("vztmpl") ? GuestType.LXC : GuestType.QEMU;
    if (fitting != type) {
      return wrong(
          value,
          type == GuestType.LXC
              ? "is '" + text + "', but a container can't be created from " + content
              : "is '" + text + "', but a VM can't be created from a container template");
    }
    return switch (content) {
      case "vztmpl" ->
          CONTAINER_FILE.matcher(file).matches()
              ? new Origin.ContainerTemplate(text)
              : file(value, text, ".tar.zst, .tar.xz, .tar.gz, .tar.bz2 or .tar");
      case "iso" ->
          ISO_FILE.matcher(file).matches()
              ? new Origin.Iso(text)
              : file(value, text, ".iso or .img");
      default ->
          DISK_FILE.matcher(file).matches()
              ? new Origin.DiskImage(text)
              : file(
                  value, text, ".qcow2, .raw or .vmdk (also within an .ova: FILE.ova/DISK.vmdk)");
    };
  }

  private @Nullable Origin file(JsonTree value, String text, String endings) {
    findings.error(
        value.start(), "template is '" + text + "', but this kind of file must end in " + endings);
    return null;
  }

  private @Nullable Origin wrong(JsonTree value, String problem) {
    String forms =
        type == GuestType.LXC
            ? "STORAGE:vztmpl/FILE, a declared image, a container to clone, or EXISTING"
            : "STORAGE:iso/FILE, STORAGE:import/FILE.qcow2, a declared image, a VM to clone, or EXISTING";
    boolean imageName =
        value instanceof JsonTree.Text text && text.value().matches("[a-z][\\w.-]+");
    findings.error(
        value.start(),
        "template "
            + problem
            + "; write "
            + forms
            + (imageName ? ". To find the image's file: pivm images list" : "")
            + (type == GuestType.LXC
                    && String.valueOf(value.scalar()).matches("[^:]+(:\\d+)?/[^:]+:.+")
                ? ". For an image in a registry, put oci: in front"
                : ""));
    return null;
  }
}
