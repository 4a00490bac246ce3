package pivm.engine.model.inside;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import pivm.engine.model.inside.GuestInside.Defect;
import pivm.engine.model.inside.GuestInside.FileSystem;
import pivm.engine.model.inside.GuestInside.Folder;
import pivm.engine.model.inside.ProbeLines.Row;

/** The mounts that the probe has found, beside those that the guest should have. */
final class ProbedFileSystems {
  private static final int MOST_MOUNTS = 100;
  private static final int MOST_FOLDERS = 4;
  private static final int FULL_MEMORY = 95;
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

  private static final String LOST =
      "(?i).*(stale|not connected|host is down|i/o error|input/output).*";

  final List<FileSystem> fileSystems = new ArrayList<>();
  final Set<String> mounts = new LinkedHashSet<>();
  final List<Defect> defects = new ArrayList<>();

  /** The mounts whose use is unknown, although nothing is known to be wrong with them. */
  final List<String> unmeasured = new ArrayList<>();

  private final ProbeLines lines;
  private final Map<String, ProbeAnswer.Disk> disks;

  ProbedFileSystems(ProbeLines lines, Map<String, ProbeAnswer.Disk> disks) {
    this.lines = lines;
    this.disks = disks;
    Map<String, Boolean> writable = new HashMap<>();
    disks.forEach(
        (path, disk) -> writable.compute(path, (_, _) -> disk.required() ? disk.writable() : null));
    for (Row row : lines.rows("mounts", "fstab").toList()) {
      writable.put(path(row), row.word(2).equals("rw"));
      if (row.word(1).equals("missing")) {
        defects.add(new Defect(Defect.Kind.NOT_MOUNTED, path(row), "/etc/fstab"));
      }
    }
    Set<String> devices = new HashSet<>();
    for (Row row : lines.rows("mounts", "mount").limit(MOST_MOUNTS).toList()) {
      String path = path(row);
      String type = row.word(1);
      boolean readOnly = row.word(3).equals("ro");
      // A system whose root is an image has nothing else there.
      boolean meant = writable.getOrDefault(path, path.equals("/") && type.matches("ext.|xfs|zfs"));
      if (readOnly && meant) {
        defects.add(new Defect(Defect.Kind.READ_ONLY, path, ""));
      }
      if (!type.equals("tmpfs")) {
        mounts.add(path);
      }
      boolean repeated = !devices.add(row.word(2)) && !disks.containsKey(path);
      measure(row, (meant || !readOnly) && !repeated);
    }
    lines.rows("mounts", "at").map(ProbedFileSystems::path).forEach(mounts::add);
    disks.forEach((path, disk) -> {
      if (disk.required()
          && Integer.valueOf(0).equals(lines.end("mounts"))
          && !mounts.contains(path)) {
        defects.add(new Defect(Defect.Kind.NOT_MOUNTED, path, disk.key()));
      }
    });
  }

  private void measure(Row mount, boolean counts) {
    String path = path(mount);
    String type = mount.word(1);
    Row size = lines.row("size", mount.word(0) + " is");
    String error = lines.row("size", mount.word(0) + " fails").text();
    if (size.text().isEmpty()) {
      if (error.matches(LOST)) {
        defects.add(new Defect(Defect.Kind.MOUNT_FAILS, path, error));
      } else if (FileSystem.isRemote(type) && error.matches("|Killed")) {
        defects.add(new Defect(Defect.Kind.MOUNT_HANGS, path, type));
      } else if (counts && !type.startsWith("fuse")) {
        unmeasured.add(path);
      }
      return;
    }
    long total = bytes(size, 1);
    long inodes = size.number(4);
    ProbeAnswer.Disk disk = disks.get(path);
    var found =
        new FileSystem(
            path,
            type,
            disk == null ? "" : disk.key(),
            total,
            Math.max(0, total - bytes(size, 2)),
            bytes(size, 3),
            inodes <= 0 ? 0 : Math.clamp(1 - (double) size.number(5) / inodes, 0, 1),
            largest(mount.word(0)));
    if (total == 0 || !counts) {
      return;
    }
    if (!type.equals("tmpfs")) {
      fileSystems.add(found);
    } else if (Math.max(found.percent(), found.inodePercent()) >= FULL_MEMORY) {
      defects.add(new Defect(Defect.Kind.MEMORY_FULL, path, ""));
    }
    lines
        .rows("size", mount.word(0) + " files")
        .forEach(row ->
            defects.add(
                new Defect(
                    Defect.Kind.MANY_FILES,
                    row.from(1).isEmpty() ? path : row.from(1),
                    Long.toString(row.number(0)))));
    lines
        .rows("size", mount.word(0) + " deleted")
        .forEach(row ->
            defects.add(
                new Defect(
                    Defect.Kind.DELETED_BUT_OPEN, path, row.number(0) * 1024 + " " + row.from(1))));
  }

  private static long bytes(Row size, int blocks) {
    return (long) Math.clamp((double) size.number(0) * size.number(blocks), 0, 1e18);
  }

  /** Names the files and folders in which the space really is, and not those above them. */
  private List<Folder> largest(String mount) {
    List<Folder> all =
        lines
            .rows("size", mount + " folder")
            .limit(MOST_MOUNTS)
            .map(row -> new Folder(row.from(1), Math.max(0, row.number(0)) * 1024))
            .sorted(Comparator.comparingInt(folder -> folder.path().length()))
            .toList();
    List<Folder> kept = new ArrayList<>();
    for (Folder folder : all) {
      double inChildren =
          all.stream()
              .filter(other ->
                  isBelow(other, folder)
                      && other.path().indexOf('/', folder.path().length() + 1) < 0)
              .mapToDouble(Folder::size)
              .sum();
      if (inChildren < folder.size() / 2.0
          && !folder.path().equals("/")
          && kept.stream().noneMatch(above -> isBelow(folder, above))) {
        kept.add(folder);
      }
    }
    return kept.stream()
        .sorted(Comparator.comparingLong(Folder::size).reversed())
        .limit(MOST_FOLDERS)
        .toList();
  }

  private static boolean isBelow(Folder one, Folder above) {
    return one.path().startsWith(above.path() + "/");
  }

  /** The kernel writes a space as {@code \040}. */
  private static String path(Row row) {
    return ProbeLines.printable(
        ESCAPE
            .matcher(row.word(0))
            .replaceAll(found ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 8)))));
  }
}
