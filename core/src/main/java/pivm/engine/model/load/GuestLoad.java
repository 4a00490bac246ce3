package pivm.engine.model.load;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.inventory.UnreadPart;

/**
 * The load of a guest.
 *
 * @param series the statistics for the last 24 hours; null if it could not be read
 * @param maxMemory the guest's maximum memory in bytes
 * @param fileSystems a container's root file system, or the file systems that a VM's guest agent
 *     reports; empty if they are not known
 * @param node the load of its node, read only if the guest is short of a resource
 * @param unread what could not be read
 */
public record GuestLoad(
    @Nullable LoadSeries series,
    long maxMemory,
    List<FileSystemUse> fileSystems,
    @Nullable NodeLoad node,
    List<UnreadPart> unread) {
  public GuestLoad {
    fileSystems = List.copyOf(fileSystems);
    unread = List.copyOf(unread);
  }

  /** Returns the ongoing shortages. */
  public List<Shortage> shortages() {
    return series == null ? List.of() : series.ongoing();
  }

  /** Returns the full file systems. */
  public List<FileSystemUse> full() {
    return fileSystems.stream().filter(FileSystemUse::full).toList();
  }
}
