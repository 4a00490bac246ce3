package pivm.engine.model.operation;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.SetupSnippet;

/**
 * Passes a VM's setup to cloud-init, right before the VM's first start.
 *
 * @param storage the storage for the temporary file
 * @param script the script's path in the manifest folder; null for none
 * @param digest the digest of the planned script's text; a script with a different digest is not
 *     used
 */
@JournalName("hand-over-setup")
public record SetupHandOver(
    int vmid, String storage, List<String> packages, @Nullable String script, String digest)
    implements CloudInitWork {

  public SetupHandOver {
    packages = List.copyOf(packages);
  }

  @Override
  public WorkDescription description() {
    return WorkDescription.of("preparing its first start", "");
  }

  @Override
  public List<String> commands(String node) {
    var snippet = new SetupSnippet(storage, vmid + "-1");
    String install =
        packages.isEmpty()
            ? ""
            : "; echo 'apt-get update && apt-get -y install " + String.join(" ", packages) + "'";
    return List.of(
        "(echo '#!/bin/sh'"
            + install
            + (script == null ? "" : "; cat " + script)
            + ") >\"$(pvesm path "
            + snippet.volume()
            + ")\"",
        "qm set " + vmid + " --cicustom " + snippet.cicustom());
  }
}
