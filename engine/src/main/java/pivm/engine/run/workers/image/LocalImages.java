package pivm.engine.run.workers.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.kinds.image.Compression;
import pivm.engine.kinds.image.ImageFile;
import pivm.engine.kinds.image.OfferedFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.Checksum;
import pivm.engine.model.manifest.ImageSource;

/**
 * The images on PIVM's own machine. Whoever writes a manifest can have such a file put into a
 * guest, so only images in one folder are read.
 */
public record LocalImages(Workspace workspace, ImageCache cache) {

  /**
   * @throws WebException if the file is missing, or must not be read
   */
  Path file(ImageSource.Local source) throws WebException {
    Path folder = workspace.imageFiles();
    Path file = folder.resolve(source.path());
    try {
      if (!source.isPlain() || !Files.isRegularFile(file)) {
        throw refused(
            source, "is not in " + folder + "; put it there, or set proxmox_iso_sync.FILES_DIR");
      }
      Path real = file.toRealPath();
      var target = new ImageSource.Local(folder.toRealPath().relativize(real).toString());
      if (!target.isPlain()) {
        throw refused(
            source,
            "is a link to a file that is hidden, or outside " + folder + "; copy the file instead");
      }
      if (ImageFile.contentOf(Compression.of(target.name()).without(target.name())) == null) {
        throw refused(
            source,
            "isn't named like an image; rename it to end in .iso, .img, .tar, .qcow2, .raw, .vmdk or .ova, before any compression");
      }
      if (Files.size(real) == 0) {
        throw refused(source, "is empty; build it again");
      }
      return workspace.trusted(real);
    } catch (WebException known) {
      throw known;
    } catch (IOException | PivmException unreadable) {
      throw refused(source, "can't be read: " + unreadable.getMessage());
    }
  }

  /** Adds the file's size and checksum, and checks a declared one. */
  OfferedFile described(ImageSource.Local source, OfferedFile offer)
      throws WebException, InterruptedException {
    Path file = file(source);
    Checksum declared = offer.checksum();
    OfferedFile found;
    try {
      found =
          offer
              .withContent(Files.size(file), null)
              .withChecksum(checksum(file, declared == null ? "sha256" : declared.algorithm()));
    } catch (IOException unreadable) {
      throw refused(source, "can't be read: " + unreadable.getMessage());
    }
    if (declared != null && !declared.equals(found.checksum())) {
      throw refused(
          source, "has the checksum " + found.checksum() + "; correct the file or its entry");
    }
    return found;
  }

  /** Reading gigabytes would slow down every plan, so the result is kept until the file changes. */
  private Checksum checksum(Path file, String algorithm) throws IOException, InterruptedException {
    String state =
        file
            + " "
            + new TreeMap<>(Files.readAttributes(file, "unix:size,ino,ctime,lastModifiedTime"));
    Checksum known = remembered(state, algorithm);
    if (known != null) {
      return known;
    }
    Checksum read = StreamHasher.of(file, algorithm);
    try {
      Files.writeString(cache.entry(state, algorithm).completeFile(), read.toString());
    } catch (IOException unwritable) { // Plans also work without a writable state folder.
      return read;
    }
    return read;
  }

  private @Nullable Checksum remembered(String state, String algorithm) {
    try {
      return Checksum.parse(Files.readString(cache.entry(state, algorithm).completeFile()));
    } catch (IOException absent) {
      return null;
    }
  }

  private static WebException refused(ImageSource.Local source, String why) {
    return new WebException("the file " + source.path() + " " + why, true, null);
  }
}
