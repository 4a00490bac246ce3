package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.TextDigest;

/** Collects what a source has of some paths: all below them, and the links on the way to them. */
final class Gathered {
  /** Of more than this, a look only takes size and time. */
  static final long MOST_COMPARED = 32L << 20;

  private static final int MOST_ENTRIES = 500_000;

  /** One snapshot or backup. */
  interface Reader {
    void read(Gathered into) throws IOException, InterruptedException;
  }

  /** Thrown if a stream stops between two members, which were all taken. */
  static final class Unended extends IOException {
    /** The path of the last member; null if there was none. */
    final @Nullable String last;

    Unended(@Nullable String last) {
      super("it arrived incomplete");
      this.last = last;
    }
  }

  final Set<String> paths;
  final NavigableMap<String, FileEntry> entries = new TreeMap<>();

  /** What was left out, and why; it holds the guest's names. */
  final List<String> omissions = new ArrayList<>();

  private final @Nullable Spool spool;
  private long compared;
  private boolean partial;

  /**
   * @param spool null for a look, which keeps no content
   */
  Gathered(Set<String> paths, @Nullable Spool spool) {
    this.paths = paths;
    this.spool = spool;
  }

  boolean isLook() {
    return spool == null;
  }

  /** True if a look has not read all content. */
  boolean isPartial() {
    return partial;
  }

  void markPartial() {
    partial = true;
  }

  /**
   * Takes the wanted members of a tar stream, which it closes.
   *
   * @param place gives a member's path in the guest
   * @param only empty to read to the end; else the paths after which to stop
   * @param patience the most bytes to read before that
   */
  void take(InputStream stream, UnaryOperator<String> place, Set<String> only, long patience)
      throws IOException {
    var end = new EndMark(stream);
    Set<String> left = new HashSet<>(only);
    String last = null;
    try (var tar = new TarArchiveInputStream(end, UTF_8.name())) {
      for (var member = tar.getNextEntry(); member != null; member = tar.getNextEntry()) {
        String path = place.apply(member.getName());
        last = path;
        if (only.isEmpty() ? isWanted(path, member) : left.remove(path)) {
          add(path, member, tar, place);
          if (partial || (!only.isEmpty() && left.isEmpty())) {
            return;
          }
        } else if (!only.isEmpty() && tar.getBytesRead() + member.getSize() > patience) {
          return;
        }
      }
      end.transferTo(OutputStream.nullOutputStream());
      if (end.zeros < 1024) {
        throw new Unended(last);
      }
    }
  }

  private boolean isWanted(String path, TarArchiveEntry member) {
    for (String up = path; !up.equals("/"); up = GuestPath.parent(up)) {
      if (paths.contains(up)) {
        return true;
      }
    }
    return member.isSymbolicLink() && paths.stream().anyMatch(one -> GuestPath.isWithin(one, path));
  }

  private void add(
      String path, TarArchiveEntry member, InputStream content, UnaryOperator<String> place)
      throws IOException {
    FileEntry.Kind kind = kind(member);
    if ((path + member.getLinkName()).matches("(?s).*[\0\uFFFD].*")) {
      omissions.add(path + " has a name that isn't UTF-8");
      return;
    }
    if (entries.containsKey(path)) {
      // A mount point is in an archive twice: as a folder, and as the root of its volume.
      if (kind != FileEntry.Kind.FOLDER) {
        omissions.add(path + " is there twice; the first one counts");
      }
      return;
    }
    if (entries.size() >= MOST_ENTRIES) {
      throw new IOException("it has more than " + MOST_ENTRIES + " files; name a folder in it");
    }
    long size = kind == FileEntry.Kind.FILE ? member.getRealSize() : 0;
    String target = member.getLinkName();
    entries.put(
        path,
        new FileEntry(
            kind,
            size,
            member.getLastModifiedTime().toInstant().getEpochSecond(),
            new FileEntry.Access(
                member.getLongUserId(),
                member.getLongGroupId(),
                kind == FileEntry.Kind.LINK ? 0777 : member.getMode() & 07777),
            switch (kind) {
              case FILE -> content(content, size);
              case LINK -> TextDigest.of(target + "\n", 32);
              case FOLDER, HARD_LINK, SPECIAL -> null;
            },
            kind == FileEntry.Kind.HARD_LINK ? place.apply(target) : target));
  }

  /** Returns its checksum; null if a look ends here. */
  @Nullable String content(InputStream content, long size) throws IOException {
    if (spool != null) {
      return spool.add(content, size);
    }
    compared += size;
    partial = compared > MOST_COMPARED;
    return partial ? null : Spool.pass(content, size, OutputStream.nullOutputStream());
  }

  private static FileEntry.Kind kind(TarArchiveEntry member) {
    return switch (member.getLinkFlag()) {
      case TarConstants.LF_DIR -> FileEntry.Kind.FOLDER;
      case TarConstants.LF_SYMLINK -> FileEntry.Kind.LINK;
      case TarConstants.LF_LINK -> FileEntry.Kind.HARD_LINK;
      case TarConstants.LF_NORMAL, TarConstants.LF_OLDNORM, TarConstants.LF_GNUTYPE_SPARSE ->
          FileEntry.Kind.FILE;
      default -> FileEntry.Kind.SPECIAL;
    };
  }

  /**
   * Counts the zeros at the end. The library takes a stream that stops between two members for a
   * whole one, and a backup server reports no error once it has begun to send.
   */
  private static final class EndMark extends InputStream {
    private final InputStream in;
    private long zeros;

    EndMark(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = in.read(bytes, from, length);
      int last = 0;
      while (last < count && bytes[from + count - 1 - last] == 0) {
        last++;
      }
      zeros = last < count ? last : zeros + last;
      return count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
