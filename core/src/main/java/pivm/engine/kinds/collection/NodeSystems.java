package pivm.engine.kinds.collection;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.text.UserText;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** The part of an {@link ObjectReader} that has a shell behind it. It reads each node once. */
public interface NodeSystems {
  /**
   * @throws pivm.proxmox.ProxmoxException if the node can't be read
   */
  NodeSystem of(String node);

  /**
   * Returns the folders on which a node has something mounted, or is to have: at least its root.
   *
   * @throws pivm.proxmox.ProxmoxException if the node can't be read
   */
  List<String> mountPoints(String node);

  /** Reads from the API as root; null if no shell on these nodes has answered. */
  @Nullable Json asRoot(ApiCall read, List<String> nodes);

  /** Returns the {@link DeclaredContent} with this version; null if no entry has it. */
  byte @Nullable [] bytes(String version);

  /** Like {@link #bytes}, but also null for binary content. */
  default @Nullable String content(String version) {
    byte[] content = bytes(version);
    return content == null ? null : UserText.ifText(content);
  }
}
