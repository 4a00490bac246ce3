package pivm.engine.procedures.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import pivm.engine.manifests.SafeFile;
import pivm.engine.store.Store;

/**
 * Stores a kit at its destinations. Old kits are only deleted once the new one has been read back.
 */
public final class KitWriter {
  private final Kit kit;
  private final Store store;
  private final int keep;
  private final String digest;
  private final DestinationRisk risk;
  private byte @Nullable [] encrypted;

  /**
   * @param current the copies that were up to date already
   * @param failures a sentence for each destination that has failed
   */
  public record Outcome(
      List<KitRecord.Copy> written, List<KitRecord.Copy> current, List<String> failures) {
    public List<KitRecord.Copy> copies() {
      return Stream.concat(written.stream(), current.stream()).toList();
    }
  }

  /**
   * @param onNode true if this machine is a node of the cluster
   */
  public KitWriter(Kit kit, Store store, int keep, boolean onNode) {
    this.kit = kit;
    this.store = store;
    this.keep = keep;
    this.digest = KitDigest.of(kit);
    this.risk = new DestinationRisk(kit, onNode);
  }

  /**
   * @param always false to skip the destinations that have an intact kit with the same contents
   */
  public Outcome write(List<KitDestination> destinations, boolean always)
      throws InterruptedException {
    var outcome = new Outcome(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (KitDestination destination : destinations) {
      try {
        List<String> present = destination.list();
        KitRecord.Copy current = always ? null : current(destination, present);
        if (current == null) {
          outcome.written.add(write(destination));
          prune(destination, present, outcome);
        } else {
          outcome.current.add(current);
        }
      } catch (IOException failed) {
        outcome.failures.add("The kit can't be written to " + destination + ": " + why(failed));
      }
    }
    try {
      if (!outcome.written.isEmpty()) {
        KitRecord.written(store, kit.summary(), outcome.copies());
      }
    } catch (UncheckedIOException failed) {
      outcome.failures.add("The kit is written, but PIVM " + failed.getMessage());
    }
    return outcome;
  }

  private static String why(IOException failed) {
    String why = SafeFile.why(failed);
    return why.toLowerCase(Locale.ROOT).contains("read-only")
        ? why + "; to let the timer write to a new folder: pivm setup"
        : why;
  }

  private KitRecord.@Nullable Copy current(KitDestination destination, List<String> present)
      throws IOException, InterruptedException {
    KitRecord last = KitRecord.read(store);
    for (KitRecord.Copy copy :
        last == null || !last.copies().getFirst().digest().equals(digest)
            ? List.<KitRecord.Copy>of()
            : last.copies()) {
      if (copy.destination().equals(destination.toString())
          && copy.digest().equals(digest)
          && present.contains(copy.file())
          && checksum(destination.read(copy.file())).equals(copy.checksum())) {
        return copy;
      }
    }
    return null;
  }

  private KitRecord.Copy write(KitDestination destination)
      throws IOException, InterruptedException {
    if (encrypted == null) {
      encrypted = kit.encrypt();
    }
    String file = KitName.of(kit).file();
    destination.write(file, encrypted);
    if (!Arrays.equals(destination.read(file), encrypted)) {
      destination.delete(file);
      throw new IOException("the file was damaged when it was read back");
    }
    return new KitRecord.Copy(
        destination.toString(),
        file,
        kit.summary().written(),
        digest,
        checksum(encrypted),
        risk.of(destination));
  }

  private void prune(KitDestination destination, List<String> present, Outcome outcome)
      throws InterruptedException {
    try {
      for (String old : KitName.of(kit).displaced(present, keep)) {
        destination.delete(old);
      }
    } catch (IOException failed) {
      outcome.failures.add("Old kits can't be deleted from " + destination + ": " + why(failed));
    }
  }

  private static String checksum(byte[] file) {
    var checksum = new CRC32C();
    checksum.update(file);
    return Long.toHexString(checksum.getValue());
  }
}
