package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists the files of a manifest folder, without git's data, PIVM's state and other kits. */
final class ManifestWalk extends SimpleFileVisitor<Path> {
  private final Path state;
  private final SortedMap<Path, Long> sizes = new TreeMap<>();

  private ManifestWalk(Path state) {
    this.state = state;
  }

  /** Links are followed, because their targets would be lost too. */
  static List<Path> smallestFirst(Path folder, Path state) throws IOException {
    var walk = new ManifestWalk(state.normalize());
    Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, walk);
    // The link to the program belongs to the installation.
    walk.sizes.remove(folder.resolve("pivm"));
    return walk.sizes.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
    return folder.endsWith(".git") || folder.normalize().equals(state)
        ? FileVisitResult.SKIP_SUBTREE
        : FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
    if (attributes.isRegularFile()
        && !file.endsWith(".git")
        && KitName.parse(String.valueOf(file.getFileName())) == null) {
      sizes.put(file, attributes.size());
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException failed) throws IOException {
    return failed instanceof FileSystemLoopException
        ? FileVisitResult.CONTINUE
        : super.visitFileFailed(file, failed);
  }
}
