package pivm.engine.orders.inside;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.Query;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.ParallelReads;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.InsideFile;
import pivm.engine.plan.ClusterSession;
import pivm.engine.store.secret.ThisUser;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.files.AtomicFile;
import pivm.proxmox.json.Json;

/**
 * Copies a file from guests to this machine. Its name here comes from the caller alone.
 *
 * @param path absolute, in the guests
 */
public record FileFetch(
    SortedSet<Integer> vmids, Inventory seen, String path, Path target, Place place)
    implements Query<List<FileFetch.Fetched>> {

  /** What the target is. */
  public enum Place {
    FILE_OR_FOLDER,
    FOLDER,
    /** A folder that gets one for each guest. */
    FOLDER_FOR_EACH
  }

  /** No setuid program comes from a guest, and no file that others here could change. */
  private static final int ALLOWED_MODE = 0755;

  /**
   * @param file null if nothing was written
   * @param remark why not, or what is unknown about the copy; it may hold the guest's words
   */
  public record Fetched(ObservedGuest guest, @Nullable Path file, long size, String remark) {}

  @Override
  public List<Fetched> answer(ClusterSession cluster, Visibility viewer) {
    InsideAccess.needPerson(cluster);
    String name =
        path.substring(
            Math.max(path.lastIndexOf('/'), path.startsWith("/") ? -1 : path.lastIndexOf('\\'))
                + 1);
    if (List.of("", ".", "..").contains(name)) {
      throw new PivmException(ExitCode.WRONG_USAGE, path + " is a folder; name one file.");
    }
    var files = new InsideFile(cluster.connection().guests(cluster.time()), path, "");
    return ParallelReads.mapSlow(
        InsideAccess.guests(vmids, seen),
        guest -> {
          try {
            return fetch(cluster, files, guest, name);
          } catch (FileSystemException here) {
            return new Fetched(
                guest,
                null,
                0,
                "it can't be written to "
                    + target.normalize()
                    + ": "
                    + (here instanceof NoSuchFileException
                        ? "there is no such folder"
                        : SafeFile.why(here)));
          } catch (IOException failed) {
            return new Fetched(guest, null, 0, String.valueOf(failed.getMessage()));
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return new Fetched(guest, null, 0, "interrupted");
          }
        });
  }

  private Fetched fetch(ClusterSession cluster, InsideFile files, ObservedGuest guest, String name)
      throws IOException, InterruptedException {
    GuestLocation location = GuestLocation.of(guest);
    InsideFile.Facts facts;
    try {
      String obstacle = InsideAccess.obstacle(guest, seen);
      if (obstacle != null) {
        throw new GuestShell.Unavailable(obstacle);
      }
      facts = files.facts(location);
    } catch (GuestShell.Unavailable closed) {
      if (guest.type() == GuestType.LXC || !guest.running()) {
        throw closed;
      }
      byte[] content = withoutCommands(cluster, location);
      return new Fetched(
          guest,
          store(destination(guest, name), content.length, null, out -> out.write(content)),
          content.length,
          "its checksum, owner and mode are unknown, since no command runs there: "
              + closed.getMessage());
    }
    if (facts == null) {
      throw new IOException("there is no file " + path);
    }
    InsideFile.Facts known = facts;
    Path file =
        store(
            destination(guest, name), facts.size(), facts, out -> files.read(location, known, out));
    return new Fetched(guest, file, facts.size(), "");
  }

  /** This only needs VM.GuestAgent.FileRead, and works on Windows. */
  private byte[] withoutCommands(ClusterSession cluster, GuestLocation vm) throws IOException {
    if (!path.matches("[ -~]+")) {
      throw new IOException("without commands, its agent only takes ASCII in a path");
    }
    try {
      Json.Obj read =
          cluster
              .connection()
              .proxmox()
              .call(ApiCall.get(vm.path() + "/agent/file-read").with("file", path))
              .asObject();
      if (read.flag("truncated")) {
        throw new IOException("without commands, its agent reads no more than 16 MiB");
      }
      return read.text("content", "").getBytes(ISO_8859_1);
    } catch (ProxmoxException refused) {
      throw new IOException(String.valueOf(refused.getMessage()).strip(), refused);
    }
  }

  private Path destination(ObservedGuest guest, String name) throws IOException {
    if (place != Place.FOLDER_FOR_EACH) {
      return place == Place.FOLDER || Files.isDirectory(target) ? target.resolve(name) : target;
    }
    String own = guest.vmid() + (guest.name().matches("[\\w.-]+") ? "-" + guest.name() : "");
    return Files.createDirectories(target.resolve(own)).resolve(name);
  }

  @FunctionalInterface
  private interface Content {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  /**
   * Replaces the file in one step, once all of it is there.
   *
   * @param facts null to leave a new file private
   */
  private static Path store(Path file, long size, InsideFile.@Nullable Facts facts, Content content)
      throws IOException, InterruptedException {
    boolean exists = Files.exists(file);
    if (exists && !Files.isRegularFile(file)) {
      throw new IOException(file + " is no ordinary file");
    }
    Path real = exists ? file.toRealPath() : file;
    Path folder = real.resolveSibling(".");
    if (size > Files.getFileStore(folder).getUsableSpace()) {
      throw new IOException("there is no room here for its " + SpelledNumbers.size(size));
    }
    Path draft = Files.createTempFile(folder, ".pivm.", "");
    draft.toFile().deleteOnExit();
    try {
      try (FileChannel out = FileChannel.open(draft, StandardOpenOption.WRITE)) {
        content.writeTo(Channels.newOutputStream(out));
        out.force(true);
      }
      if (exists) {

        own(
            draft,
            (int) Files.getAttribute(real, "unix:uid"),
            (int) Files.getAttribute(real, "unix:gid"),
            (int) Files.getAttribute(real, "unix:mode") & 0777);
      } else if (facts != null) {
        own(draft, (int) facts.user(), (int) facts.group(), facts.mode() & ALLOWED_MODE);
      }
      AtomicFile.rename(draft, real);
      return file;
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  private static void own(Path file, int user, int group, int mode) throws IOException {
    Files.setAttribute(file, "unix:mode", mode, LinkOption.NOFOLLOW_LINKS);
    // Only root can give a file away.
    if (ThisUser.isRoot()) {
      Files.setAttribute(file, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
      Files.setAttribute(file, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
    }
  }
}
