package pivm.engine.manager.edit;

import org.jspecify.annotations.Nullable;
import pivm.proxmox.json.Json;

/**
 * An image for a new guest.
 *
 * @param volume {@code local:vztmpl/FILE}
 * @param declaration the image manifest entry that downloads it; null if the image already exists
 */
public record FoundImage(String volume, Json.@Nullable Obj declaration) {
  /** Renames the declaration, since an entry for another node may have its name. */
  FoundImage declaredAs(String name) {
    return declaration == null
        ? this
        : new FoundImage(volume, declaration.with("os", Json.of(name)));
  }
}
