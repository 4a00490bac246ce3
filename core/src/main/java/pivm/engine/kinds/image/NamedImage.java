package pivm.engine.kinds.image;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.DesiredImage;
import pivm.engine.model.manifest.DesiredImages;
import pivm.engine.model.manifest.ImageSource;
import pivm.proxmox.GuestType;

/**
 * The entries that a guest means by an image's name: its versions, or its copies on several nodes.
 * Only those that suit the guest's type count.
 *
 * @param entries never empty
 */
public record NamedImage(List<DesiredImage> entries, GuestType type, String storage) {
  private static final String CONTAINER = "vztmpl";
  private static final String ISO = "iso";
  private static final String DISK = "import";

  /** Returns null if no such image is declared. */
  public static @Nullable NamedImage find(DesiredImages all, String name, GuestType type) {
    List<DesiredImage> entries =
        all.images().stream()
            .filter(one -> one.os().equalsIgnoreCase(name))
            .filter(one -> content(one) == null || suits(content(one), type))
            .toList();
    return entries.isEmpty()
        ? null
        : new NamedImage(entries, type, Objects.requireNonNullElse(all.storage(), "local"));
  }

  static boolean suits(@Nullable String content, GuestType type) {
    return CONTAINER.equals(content) == (type == GuestType.LXC);
  }

  /** Returns null if only the source can tell. */
  private static @Nullable String content(DesiredImage image) {
    if (image.content() != null) {
      return image.content();
    }
    return switch (image.source()) {
      case ImageSource.Template _,
          ImageSource.Templates _,
          ImageSource.Oci _,
          ImageSource.OciTags _ ->
          CONTAINER;
      case ImageSource.Page(_, String pattern) when image.filename() == null ->
          contentOf(pattern.replace("[.]", ".").replaceAll("\\\\|\\$$", ""));
      case ImageSource.Page _, ImageSource.Address _, ImageSource.Local _ ->
          contentOf(image.file().replaceFirst("[?#].*", ""));
    };
  }

  private static @Nullable String contentOf(String file) {
    String content = ImageFile.contentOf(file);
    return content != null ? content : ImageFile.contentOf(Compression.of(file).without(file));
  }

  public String name() {
    return entries.getFirst().os();
  }

  /** True if the name stands for both an installer and a disk. */
  public boolean isAmbiguous() {
    Set<String> contents = new TreeSet<>();
    entries.forEach(one -> contents.add(Objects.toString(content(one), "")));
    return contents.containsAll(List.of(ISO, DISK));
  }

  /**
   * Returns a volume that is like the image's files: it has their content type, and a name from
   * which the operating system can be told. It need not exist.
   */
  public String sample() {
    DesiredImage image = entries.getLast();
    String content =
        Objects.requireNonNullElse(content(image), type == GuestType.LXC ? CONTAINER : DISK);
    String prefix = Objects.requireNonNullElse(image.storage(), storage) + ":" + content + "/";
    try {
      return prefix + ImageFile.of(image.file(), image.filename(), content).name();
    } catch (ImageFile.InvalidNameException open) {
      String words =
          image.source() instanceof ImageSource.Page(_, String pattern)
              ? name() + "-" + pattern
              : name();
      return prefix
          + words.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-")
          + (content.equals(CONTAINER) ? ".tar" : content.equals(ISO) ? ".iso" : ".qcow2");
    }
  }
}
