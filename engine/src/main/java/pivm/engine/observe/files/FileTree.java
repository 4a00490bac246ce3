package pivm.engine.observe.files;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/** A path and all below it, as one snapshot or backup has it. Each entry lies in a real folder. */
public final class FileTree implements AutoCloseable {
  private static final int MOST_LINKS = 8;

  private final NavigableMap<String, FileEntry> entries = new TreeMap<>();
  private final List<String> omissions = new ArrayList<>();
  private final @Nullable Spool spool;
  private boolean partial;
  private int special;

  private FileTree(@Nullable Spool spool) {
    this.spool = spool;
  }

  /**
   * Follows the links on the way to the path, within the source. The path itself may be a link.
   *
   * @param keep false to only look
   */
  static FileTree read(Gathered.Reader source, String path, boolean keep)
      throws IOException, InterruptedException {
    var tree = new FileTree(keep ? new Spool() : null);
    try {
      tree.follow(source, path, MOST_LINKS);
      return tree;
    } catch (IOException | InterruptedException | RuntimeException failed) {
      tree.close();
      throw failed;
    }
  }

  private void follow(Gathered.Reader source, String path, int links)
      throws IOException, InterruptedException {
    var found = new Gathered(Set.of(path), spool);
    source.read(found);
    Map.Entry<String, FileEntry> first = found.entries.firstEntry();
    if (first != null && first.getKey().length() < path.length()) {
      String target = first.getValue().target();
      if (links == 0) {
        throw new IOException("too many links are on the way to it");
      }
      String start = target.startsWith("/") ? "" : GuestPath.parent(first.getKey()) + "/";
      String rest = path.substring(first.getKey().length());
      follow(source, GuestPath.plain(start + target + rest), links - 1);
      return;
    }
    var files = new HashMap<>(found.entries);
    Set<String> elsewhere =
        found.entries.values().stream()
            .filter(
                one -> one.kind() == FileEntry.Kind.HARD_LINK && !files.containsKey(one.target()))
            .map(FileEntry::target)
            .collect(Collectors.toSet());
    if (!elsewhere.isEmpty()) {
      var more = new Gathered(elsewhere, spool);
      source.read(more);
      more.entries.forEach(files::putIfAbsent);
    }
    partial = found.isPartial();
    omissions.addAll(found.omissions);
    for (var one : found.entries.entrySet()) {
      FileEntry entry = one.getValue();
      if (entry.kind() == FileEntry.Kind.HARD_LINK) {
        entry = files.getOrDefault(entry.target(), entry);
      }
      add(one.getKey(), one.getKey().substring(path.length()), entry);
    }
    if (entries.isEmpty() && !omissions.isEmpty()) {
      throw new IOException(omissions.getFirst());
    }
  }

  private void add(String path, String name, FileEntry entry) {
    FileEntry folder = name.isEmpty() ? null : entries.get(parent(name));
    if (!name.isEmpty() && (folder == null || folder.kind() != FileEntry.Kind.FOLDER)) {
      omissions.add(path + " lies in no folder");
    } else if (entry.kind() == FileEntry.Kind.HARD_LINK) {
      omissions.add(path + " is a hard link to a file that can't be read");
    } else if (entry.kind() == FileEntry.Kind.SPECIAL) {
      special++;
      omissions.add(path + " is a device, a pipe or a socket");
    } else {
      entries.put(name, entry);
    }
  }

  static String parent(String name) {
    return name.substring(0, name.lastIndexOf('/'));
  }

  /** By what follows the path: nothing for itself, {@code /a/b} below it. Folders come first. */
  NavigableMap<String, FileEntry> entries() {
    return entries;
  }

  /** What was left out, and why; it holds the guest's names. */
  public List<String> omissions() {
    return List.copyOf(omissions);
  }

  /** False if more is left out than devices and the like, which hold no data. */
  public boolean isWhole() {
    return omissions.size() == special;
  }

  public long files() {
    return entries.values().stream().filter(one -> one.kind() != FileEntry.Kind.FOLDER).count();
  }

  /**
   * Returns the path itself, a folder with the size and a checksum of all in it; null if absent.
   */
  public @Nullable FileEntry summary() {
    FileEntry top = entries.get("");
    if (top == null || top.kind() != FileEntry.Kind.FOLDER) {
      return top;
    }
    var all = new StringBuilder();
    entries.forEach((name, one) -> all.append(name + "\0" + one.access() + one.checksum()));
    return new FileEntry(
        top.kind(),
        entries.values().stream().mapToLong(FileEntry::size).sum(),
        entries.values().stream().mapToLong(FileEntry::modified).max().orElse(0),
        top.access(),
        partial ? null : TextDigest.of(all.toString(), 32),
        "");
  }

  public void copy(FileEntry file, OutputStream to) throws IOException {
    Objects.requireNonNull(spool).copy(Objects.requireNonNull(file.checksum()), to);
  }

  @Override
  public void close() {
    try {
      if (spool != null) {
        spool.close();
      }
    } catch (IOException unneeded) {
      // Nothing reads it again.
    }
  }
}
