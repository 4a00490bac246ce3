package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.GuestType;

/** Reads a backup on a backup server. */
final class ServerExtraction implements Gathered.Reader {
  /** How much of a file's folder is read in search of its owner and mode. */
  private static final long PATIENCE = 512L << 20;

  private static final Pattern ON_DISK =
      Pattern.compile("(?s)(/[^/]+\\.img\\.fidx/(?:raw|(?:part|zpool|lvm/[^/]+)/[^/]+))(/.+)");

  private static final FileRestoreApi.Item UNLISTED = new FileRestoreApi.Item("", "?", 0, 0);

  private final FileRestoreApi api;
  private final Map<String, List<FileRestoreApi.Item>> listings = new HashMap<>();

  ServerExtraction(FileRestoreApi api) {
    this.api = api;
  }

  /**
   * @param root the file system's path in the backup
   * @param at its path in the guest; empty for the root
   */
  private record Mount(String root, String at) {
    String inBackup(String path) {
      return root + (path.equals("/") ? "" : path.substring(at.length()));
    }
  }

  /** A path, or a link on the way to it. */
  private record Found(Mount mount, String path, FileRestoreApi.Item item) {}

  @Override
  public void read(Gathered into) throws IOException, InterruptedException {
    for (String path : into.paths) {
      Found found = api.backup().type() == GuestType.LXC ? inContainer(path) : inVm(path);
      if (found != null) {
        read(found, into);
      }
    }
  }

  private void read(Found found, Gathered into) throws IOException, InterruptedException {
    FileRestoreApi.Item item = found.item();
    String path = found.path();
    boolean file = item.type().equals("f");
    if (item.type().equals("d")) {
      if (api.backup().type() == GuestType.QEMU) {
        takeFromVm(found.mount(), path, into);
      } else {
        take(found.mount(), path, Set.of(), into);
        readHardLinks(found.mount(), hardLinks(found.mount(), into), into);
      }
      return;
    }
    if (item.equals(UNLISTED)) {
      takeLink(found, into);
      return;
    }
    if (item.type().equals("h")) {
      readHardLinks(found.mount(), Set.of(path), into);
      return;
    }
    String unread = "its folder is too large to be read for it";
    try {
      if (!file || !into.isLook()) {
        // Only tar has owners, and of a container, only a folder comes as tar.
        boolean alone = api.backup().type() == GuestType.QEMU;
        take(found.mount(), alone ? path : GuestPath.parent(path), Set.of(path), into);
      }
    } catch (IOException failed) {
      unread = String.valueOf(failed.getMessage());
    }
    if (into.entries.containsKey(path)) {
      return;
    }
    if (!file) {
      throw new IOException(path + " is no ordinary file, and " + unread);
    }
    String checksum = null;
    if (!into.isLook()) {
      try (InputStream content = api.file(found.mount().inBackup(path))) {
        checksum = into.content(content, item.size());
      }
      into.omissions.add("its owner and mode, since " + unread);
    }
    into.entries.put(
        path, new FileEntry(FileEntry.Kind.FILE, item.size(), item.modified(), null, checksum, ""));
  }

  /**
   * A VM's tar has no end mark. What a cut one lacks would be in the folders of its last member.
   */
  private void takeFromVm(Mount mount, String folder, Gathered into)
      throws IOException, InterruptedException {
    try {
      take(mount, folder, Set.of(), into);
    } catch (Gathered.Unended unended) {
      if (unended.last == null) {
        throw unended;
      }
      for (String at = unended.last; GuestPath.isWithin(at, folder); at = GuestPath.parent(at)) {
        FileEntry entry = into.entries.get(at);
        if (entry != null && entry.kind() == FileEntry.Kind.FOLDER) {
          for (FileRestoreApi.Item item : list(mount.inBackup(at))) {
            if (!into.entries.containsKey(at + "/" + item.name())) {
              throw new IOException("it arrived without " + at + "/" + item.name(), unended);
            }
          }
        }
      }
    }
  }

  /** In a container's folder, a hard link comes as an empty file, or as a link to one. */
  private Set<String> hardLinks(Mount mount, Gathered taken)
      throws IOException, InterruptedException {
    Set<String> links = new HashSet<>();
    for (var one : taken.entries.entrySet()) {
      String path = one.getKey();
      FileEntry.Kind kind = one.getValue().kind();
      if (kind == FileEntry.Kind.HARD_LINK) {
        links.add(path);
      } else if (kind == FileEntry.Kind.FILE && one.getValue().size() == 0) {
        Found listed = find(mount, path);
        if (listed != null && listed.item().type().equals("h")) {
          links.add(path);
        }
      }
    }
    return links;
  }

  /** Only the tar of the whole container names their files (seen with version 3.2). */
  private void readHardLinks(Mount mount, Set<String> links, Gathered into) throws IOException {
    if (links.isEmpty()) {
      return;
    }
    into.entries.keySet().removeAll(links);
    if (into.isLook()) {
      into.markPartial();
    } else {
      take(mount, "/", links, into);
    }
    links.stream()
        .filter(path -> !into.entries.containsKey(path))
        .forEach(path ->
            into.omissions.add(path + " is a hard link, whose file takes too long to find"));
  }

  /**
   * Members start with their folder's name (proxmox-backup, pbs-client/src/pxar/extract.rs). The
   * root of a container has none, and that of a VM's file system has the helper VM's.
   */
  private void take(Mount mount, String folder, Set<String> only, Gathered into)
      throws IOException {
    UnaryOperator<String> place =
        api.backup().type() == GuestType.LXC
            ? name -> GuestPath.plain(GuestPath.parent(folder) + "/" + name)
            : placeInVm(folder);
    Set<String> before = Set.copyOf(into.entries.keySet());
    try {
      into.take(
          api.tar(mount.inBackup(folder)),
          place,
          only,
          folder.equals("/") ? 16 * PATIENCE : PATIENCE);
    } catch (Gathered.Unended unended) {
      int second = folder.indexOf('/', 1);
      if (api.backup().type() == GuestType.QEMU || second < 0 || into.isLook()) {
        throw unended;
      }
      // Only the tar of a folder at the top gets past a hard link (seen with version 3.2).
      into.entries.keySet().retainAll(before);
      take(mount, folder.substring(0, second), only, into);
    }
  }

  private static UnaryOperator<String> placeInVm(String folder) {
    return name -> GuestPath.plain(folder + GuestPath.plain(name).replaceFirst("^/[^/]*", ""));
  }

  private @Nullable Found inContainer(String path) throws IOException, InterruptedException {
    // The name depends on the backup's change detection mode.
    for (FileRestoreApi.Item archive : list("/")) {
      if (archive.name().matches("root\\.m?pxar\\.didx")) {
        return find(new Mount("/" + archive.name(), ""), path);
      }
    }
    throw new IOException("it holds no files of a container");
  }

  /** Proxmox shows a VM's file systems side by side, without their mount points or UUIDs. */
  private @Nullable Found inVm(String path) throws IOException, InterruptedException {
    Matcher exact = ON_DISK.matcher(path);
    if (exact.matches()) {
      return find(new Mount(exact.group(1), exact.group(1)), path);
    }
    List<String> systems = new ArrayList<>();
    addFileSystems("/", systems);
    List<Found> tables = findInAll(systems, "", "/etc/fstab");
    String at = tables.size() == 1 ? mountPoint(tables.getFirst(), path) : "";
    if (tables.size() == 1 && at.isEmpty()) {
      Mount root = tables.getFirst().mount();
      Found found = find(root, path);
      return found != null ? found : unlisted(root, path);
    }
    if (!at.isEmpty()) {
      systems.remove(tables.getFirst().mount().root());
    }
    List<Found> found = findInAll(systems, at, path);
    if (found.size() > 1) {
      throw new IOException(
          "several of its file systems could be meant; name one of these paths: "
              + found.stream()
                  .map(one -> one.mount().inBackup(one.path()))
                  .collect(Collectors.joining(", ")));
    }
    if (found.isEmpty() && (systems.isEmpty() || tables.isEmpty())) {
      throw new IOException("no file system that Proxmox can open has it; others may be encrypted");
    }
    return found.isEmpty() ? null : found.getFirst();
  }

  /**
   * Returns the first part of a path that its folder doesn't list. The helper VM follows links in
   * its own root, and leaves out those that lead nowhere (proxmox-restore-daemon, api.rs).
   */
  private @Nullable Found unlisted(Mount root, String path)
      throws IOException, InterruptedException {
    Found folder = find(root, GuestPath.parent(path));
    if (folder == null) {
      return unlisted(root, GuestPath.parent(path));
    }
    return folder.item().type().equals("d") ? new Found(root, path, UNLISTED) : null;
  }

  private void takeLink(Found unlisted, Gathered into) throws IOException {
    String folder = GuestPath.parent(unlisted.path());
    try {
      into.take(
          api.tar(unlisted.mount().inBackup(folder)),
          placeInVm(folder),
          Set.of(unlisted.path()),
          Gathered.MOST_COMPARED);
    } catch (Gathered.Unended absent) {
      // No tar of a VM has an end mark.
    }
  }

  private List<Found> findInAll(List<String> systems, String at, String path)
      throws IOException, InterruptedException {
    List<Found> all = new ArrayList<>();
    for (String system : systems) {
      Stream.ofNullable(find(new Mount(system, at), path)).forEach(all::add);
    }
    return all;
  }

  private void addFileSystems(String path, List<String> systems)
      throws IOException, InterruptedException {
    for (FileRestoreApi.Item item : list(path)) {
      String below = GuestPath.plain(path + "/" + item.name());
      if (item.name().matches("drive-(efidisk|tpmstate).*")) {
        continue;
      }
      if (item.type().equals("v") && !item.name().equals("raw")) {
        addFileSystems(below, systems);
        continue;
      }
      try {
        var _ = list(below);
        systems.add(below);
      } catch (IOException failed) {
        // Swap and boot loaders have partitions too.
        if (!String.valueOf(failed.getMessage()).contains("mounting")) {
          throw failed;
        }
      }
    }
  }

  /** Returns the mount point below the root on which a path lies; empty if there is none. */
  private String mountPoint(Found fstab, String path) throws IOException {
    try (InputStream text = api.file(fstab.mount().inBackup(fstab.path()))) {
      return new String(text.readNBytes(1 << 20), UTF_8)
          .lines()
          .map(line -> line.strip().split("\\s+"))
          .filter(words -> words.length > 2 && !words[0].startsWith("#"))
          .filter(words -> words[1].startsWith("/"))
          .map(words -> GuestPath.plain(words[1].replace("\\040", " ")))
          .filter(at -> !at.equals("/") && GuestPath.isWithin(path, at))
          .max(Comparator.comparingInt(String::length))
          .orElse("");
    }
  }

  /** A listing that fails only means "absent" if the folder above it says so. */
  private @Nullable Found find(Mount mount, String path) throws IOException, InterruptedException {
    if (path.equals("/") || path.equals(mount.at())) {
      return new Found(mount, path, new FileRestoreApi.Item("", "d", 0, 0));
    }
    String folder = GuestPath.parent(path);
    try {
      return list(mount.inBackup(folder)).stream()
          .filter(one -> one.name().equals(GuestPath.name(path)))
          .findFirst()
          .map(one -> new Found(mount, path, one))
          .orElse(null);
    } catch (IOException failed) {
      Found above = find(mount, folder);
      if (above != null && above.item().type().equals("d")) {
        throw failed;
      }
      return above != null && above.item().type().equals("l") ? above : null;
    }
  }

  private List<FileRestoreApi.Item> list(String path) throws IOException, InterruptedException {
    List<FileRestoreApi.Item> known = listings.get(path);
    if (known == null) {
      known = api.list(path);
      listings.put(path, known);
    }
    return known;
  }
}
