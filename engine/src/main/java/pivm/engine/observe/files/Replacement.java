package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.observe.inside.GuestShell;
import pivm.proxmox.GuestType;

/**
 * What it takes to give a guest a tree back. Files that were changed since are replaced, and those
 * that were added stay. Nothing is deleted, so a folder never makes way for a file, or a file for a
 * folder.
 */
public final class Replacement {
  /** Each one costs the guest several processes. */
  private static final int MOST_ENTRIES = 50_000;

  /**
   * @param path in the guest
   * @param present null if it is missing
   */
  public record Change(String path, @Nullable FileEntry present, FileEntry past) {}

  private final FileTree tree;
  private final PresentFiles files;
  private final List<Change> changes = new ArrayList<>();
  private final List<String> omissions = new ArrayList<>();
  private final List<FileEntry> sent = new ArrayList<>();
  private final List<String> plan = new ArrayList<>();

  private Replacement(FileTree tree, PresentFiles files) {
    this.tree = tree;
    this.files = files;
  }

  /**
   * @throws IOException with a fragment that may hold the guest's own words
   */
  public static Replacement of(FileTree tree, PresentFiles files)
      throws IOException, InterruptedException {
    NavigableMap<String, FileEntry> past = tree.entries();
    if (past.size() > MOST_ENTRIES) {
      throw new IOException("it has more than " + MOST_ENTRIES + " files; name a folder in it");
    }
    var replacement = new Replacement(tree, files);
    replacement.compare(
        files.look(
            List.copyOf(past.keySet()),
            name -> "%d %<d".formatted(Objects.requireNonNull(past.get(name)).size())));
    // Each has a header, padding, and a line in the plan.
    long bytes = replacement.sent.stream().mapToLong(one -> one.size() + 1536).sum();
    if (files.guest().type() == GuestType.QEMU && bytes > GuestShell.MOST_VM_INPUT) {
      throw new IOException("a VM's guest agent takes at most 64 MiB; fetch it without --in-place");
    }
    return replacement;
  }

  private void compare(Map<String, PresentFiles.Seen> now) {
    omissions.addAll(tree.omissions());
    Set<String> blocked = new HashSet<>();
    List<String> last = new ArrayList<>();
    tree.entries()
        .forEach((name, stored) -> {
          PresentFiles.Seen seen = now.get(name);
          FileEntry present = seen == null ? null : seen.entry();
          FileEntry past = stored.access() == null ? stored.with(fallback(present)) : stored;
          boolean folder = past.kind() == FileEntry.Kind.FOLDER;
          if (!name.isEmpty() && blocked.contains(FileTree.parent(name))) {
            blocked.add(name);
          } else if (present != null && folder != (present.kind() == FileEntry.Kind.FOLDER)) {
            blocked.add(name);
            omissions.add(
                files.path() + name + (folder ? " is no folder now" : " is a folder now"));
          } else if (present == null || !isEqual(present, past)) {
            changes.add(new Change(files.path() + name, present, past));
            String stamp = seen == null || folder ? PresentFiles.NONE : seen.stamp();
            if (!folder) {
              plan.add(
                  line(past.kind() == FileEntry.Kind.LINK ? "link" : "file", name, past, stamp));
              sent.add(past);
              return;
            }
            if (present == null) {
              plan.add(line("folder", name, past, stamp));
            }
            last.add(line("attributes", name, past, stamp));
          }
        });
    // A new folder stays root's alone until it is filled.
    plan.addAll(last.reversed());
  }

  private static boolean isEqual(FileEntry present, FileEntry past) {
    return present.kind() == past.kind()
        && Objects.equals(present.checksum(), past.checksum())
        && Objects.equals(present.access(), past.access());
  }

  private static FileEntry.@Nullable Access fallback(@Nullable FileEntry present) {
    return present != null && present.kind() == FileEntry.Kind.FILE
        ? present.access()
        : new FileEntry.Access(0, 0, 0600);
  }

  private String line(String verb, String name, FileEntry past, String stamp) {
    FileEntry.Access access = Objects.requireNonNull(past.access());
    return "%s %d %s %s %d:%d %05o %d %s\n"
        .formatted(
            verb,
            sent.size(),
            Objects.requireNonNullElse(past.checksum(), "-"),
            stamp,
            access.user(),
            access.group(),
            access.mode(),
            past.modified(),
            files.escaped(name));
  }

  /** See {@link FileTree#isWhole}. */
  public boolean isWhole() {
    return tree.isWhole() && omissions.size() == tree.omissions().size();
  }

  public FileTree tree() {
    return tree;
  }

  public List<Change> changes() {
    return List.copyOf(changes);
  }

  /** What isn't written, and why; it holds the guest's names. */
  public List<String> omissions() {
    return List.copyOf(omissions);
  }

  /** Returns the command for the guest, which only accepts this {@link #input}. */
  public List<String> words() {
    return files.words("write", TextDigest.of(String.join("", plan), 32));
  }

  public InputStream input() throws IOException {
    return Piped.from(out -> {
      var tar = new TarArchiveOutputStream(out, UTF_8.name());
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
      byte[] lines = String.join("", plan).getBytes(UTF_8);
      var first = new TarArchiveEntry("plan");
      first.setSize(lines.length);
      first.setLastModifiedTime(FileTime.fromMillis(0));
      tar.putArchiveEntry(first);
      tar.write(lines);
      tar.closeArchiveEntry();
      for (int number = 0; number < sent.size(); number++) {
        write(number, sent.get(number), tar);
      }
      tar.finish();
    });
  }

  private void write(int number, FileEntry entry, TarArchiveOutputStream tar) throws IOException {
    boolean link = entry.kind() == FileEntry.Kind.LINK;
    FileEntry.Access access = Objects.requireNonNull(entry.access());
    var member =
        new TarArchiveEntry("" + number, link ? TarConstants.LF_SYMLINK : TarConstants.LF_NORMAL);
    member.setSize(entry.size());
    member.setLinkName(entry.target());
    member.setUserId(access.user());
    member.setGroupId(access.group());
    member.setMode(access.mode());
    member.setLastModifiedTime(FileTime.from(entry.modified(), TimeUnit.SECONDS));
    tar.putArchiveEntry(member);
    if (!link) {
      tree.copy(entry, tar);
    }
    tar.closeArchiveEntry();
  }
}
