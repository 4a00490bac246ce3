package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.manifests.SafeFile;
import pivm.engine.store.OwnerOnly;
import pivm.engine.store.secret.AgeKey;

/**
 * A kit's file, here or on a server.
 *
 * @param warning names a newer kit that was passed over; null if there is none
 */
public record KitLocation(KitDestination destination, String file, @Nullable String warning) {
  private KitLocation(KitDestination destination, String file) {
    this(destination, file, null);
  }

  /**
   * Finds the kit that a person names: a file, or the newest of the most complete kits in a folder.
   *
   * @throws PivmException if there is none, or the folder has kits of several clusters
   */
  public static KitLocation find(String text, Path base) throws InterruptedException {
    Path local = base.resolve(text);
    if (Files.isRegularFile(local)) {
      return new KitLocation(
          new KitFolder(local.resolveSibling("")), String.valueOf(local.getFileName()));
    }
    KitDestination named = KitDestination.parse(text, base);
    if (named instanceof KitServer && text.endsWith(".age")) {
      int start = Math.max(text.lastIndexOf('/'), text.lastIndexOf(':')) + 1;
      return new KitLocation(
          KitDestination.parse(text.substring(0, start), base), text.substring(start));
    }
    if (named instanceof KitFolder && !Files.exists(local)) {
      throw new PivmException(
          ExitCode.FAILED, text + " doesn't exist. Name a kit, or a folder of kits.");
    }
    try {
      return newest(named);
    } catch (IOException failed) {
      throw unreadable(text, failed);
    }
  }

  private static KitLocation newest(KitDestination folder)
      throws IOException, InterruptedException {
    List<KitName> all = KitName.newestFirst(folder.list());
    var best = new TreeMap<String, String>();
    // The grades sort from complete to partial to token.
    all.stream()
        .sorted(Comparator.comparing(KitName::grade))
        .forEach(name -> best.putIfAbsent(name.cluster(), name.file()));
    if (best.size() != 1) {
      throw new PivmException(
          ExitCode.FAILED,
          best.isEmpty()
              ? "There is no kit in " + folder + "."
              : folder
                  + " has kits of several clusters. Name one: "
                  + String.join(", ", best.values()));
    }
    String chosen = best.values().iterator().next();
    String newest = all.getFirst().file();
    return new KitLocation(
        folder,
        chosen,
        chosen.equals(newest)
            ? null
            : "warning: " + newest + " is newer, but less complete. To use it, name that file.");
  }

  /**
   * @throws PivmException if no key fits, or the kit is damaged or too new
   */
  public Kit open(List<AgeKey> keys) throws InterruptedException {
    try {
      return Kit.open(file, destination.read(file), keys);
    } catch (IOException failed) {
      throw unreadable(file + " in " + destination, failed);
    }
  }

  /** Returns the file. One on a server is copied into a folder first. */
  public Path onThisMachine(Path downloads) throws InterruptedException {
    if (destination instanceof KitFolder(Path folder)) {
      return folder.resolve(file);
    }
    try {
      OwnerOnly.replace(downloads.resolve(file), destination.read(file));
      return downloads.resolve(file);
    } catch (IOException failed) {
      throw unreadable(file + " in " + destination, failed);
    }
  }

  private static PivmException unreadable(String name, IOException why) {
    return new PivmException(ExitCode.FAILED, why, name + " can't be read: " + SafeFile.why(why));
  }
}
