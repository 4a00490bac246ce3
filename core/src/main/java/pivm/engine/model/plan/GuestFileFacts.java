package pivm.engine.model.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.HostingFacts;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.RawLines;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.FileRole;
import pivm.engine.model.manifest.GuestFile;
import pivm.proxmox.config.GuestConfig;

/**
 * What was read about the files and raw lines of the guests that declare any. The lines are kept
 * out of the inventory, whose configs are compared with later readings that lack them.
 *
 * @param snippets PIVM's snippets by name; a listing is missing if nobody asked for it
 * @param unmapped the containers whose creation was interrupted before they got their {@code
 *     lxc.idmap}, and that can still get it
 */
public record GuestFileFacts(
    Map<Integer, Reading<List<String>>> rawLines,
    Map<HostingFacts.Listing, Reading<Map<String, Copy>>> snippets,
    Set<Integer> unmapped) {
  public static final GuestFileFacts NONE = new GuestFileFacts(Map.of(), Map.of(), Set.of());

  public GuestFileFacts {
    rawLines = Map.copyOf(rawLines);
    snippets = Map.copyOf(snippets);
    unmapped = Set.copyOf(unmapped);
  }

  public GuestFileFacts withUnmapped(Set<Integer> containers) {
    return new GuestFileFacts(rawLines, snippets, containers);
  }

  /** What is known about a snippet on a node. */
  public sealed interface Copy {
    boolean holds(GuestFile file);

    /** As a shell sees it. */
    record Hashed(String sha256, boolean executable) implements Copy {
      @Override
      public boolean holds(GuestFile file) {
        return sha256.startsWith(file.digest()) && (executable || file.role() != FileRole.HOOK);
      }
    }

    /** As the API lists it. */
    record Listed(long bytes) implements Copy {
      @Override
      public boolean holds(GuestFile file) {
        return bytes == file.bytes();
      }
    }
  }

  /** Returns a guest with its raw lines, if they were read. */
  public ObservedGuest completed(ObservedGuest guest) {
    GuestConfig config = guest.config();
    return config != null
            && rawLines.get(guest.vmid()) instanceof Reading.Known<List<String>>(var lines)
        ? guest.withConfig(RawLines.in(config, lines))
        : guest;
  }

  /** Says why a guest's raw lines are unknown; null unless reading them has failed. */
  public @Nullable String unread(int vmid) {
    return rawLines.get(vmid) instanceof Reading.Unreadable(String reason, _)
        ? "the raw lines of " + vmid + " could not be read: " + reason
        : null;
  }
}
