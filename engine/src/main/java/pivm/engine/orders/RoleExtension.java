package pivm.engine.orders;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import pivm.engine.answers.Query;
import pivm.engine.connect.OwnLogin;
import pivm.engine.procedures.install.AccessLimitPart;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.Proxmox;

/** Adds optional privileges to PIVM's own role, which only root may do. */
public record RoleExtension(OwnLogin root, List<String> privileges)
    implements Instruction<Boolean> {
  /** Asks whether the connection uses a token of PIVM's own user, which has that role. */
  public static final Query.Brief<Boolean> MATTERS =
      (cluster, _) -> String.valueOf(cluster.connection().user()).startsWith(PivmRole.USER + "!");

  /** Asks for root's login through the connection's root shell, if it has one. */
  public static final Query.Brief<Optional<OwnLogin>> ROOT =
      (cluster, _) -> Optional.ofNullable(OwnLogin.ofRoot(cluster.connection()));

  @Override
  public Boolean carryOut(ClusterManager manager) throws IOException {
    try (Proxmox asRoot = root.opener().get()) {
      AccessLimitPart.extend(asRoot, PivmRole.NAME, privileges, PivmRole.USER);
      return true;
    }
  }
}
