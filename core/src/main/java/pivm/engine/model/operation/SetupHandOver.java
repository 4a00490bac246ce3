package pivm.engine.model.operation;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.SetupSnippet;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.GuestType;

/**
 * Passes a VM's setup to cloud-init, right before the VM's first start.
 *
 * @param storage the storage for the temporary file
 * @param script the script's path in the manifest folder; null for none
 * @param digest the digest of the planned script's text; a script with a different digest is not
 *     used
 */
public record SetupHandOver(
    int vmid, String storage, List<String> packages, @Nullable String script, String digest)
    implements Work {

  public SetupHandOver {
    packages = List.copyOf(packages);
  }

  @Override
  public ObjectKind kind() {
    return SetupOperation.KIND;
  }

  @Override
  public WorkDescription description() {
    return new WorkDescription("preparing its first start", "", List.of(), null, Set.of());
  }

  /**
   * This step lists no privileges, because they are checked as part of the setup step that follows
   * it.
   */
  @Override
  public List<RequiredPrivileges> privileges(String node, boolean byCommit) {
    return List.of();
  }

  @Override
  public GuestType type() {
    return GuestType.QEMU;
  }

  @Override
  public Subject asSubject() {
    return Subject.worded(Address.guest(vmid), "the setup of vm " + vmid);
  }

  @Override
  public boolean needsShell() {
    return true;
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
