package pivm.engine.kinds.datacenter.access;

import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.collection.Family;
import pivm.engine.kinds.collection.FieldFormat;
import pivm.engine.kinds.collection.IdPart;
import pivm.engine.model.access.AccessPromise;
import pivm.engine.model.reference.Link;
import pivm.proxmox.schema.ValueKind;

/** The access control list, from pve-access-control's {@code PVE/API2/ACL.pm}. */
public final class PermissionRows {
  static final String ROLES = "roles";
  static final String PROPAGATE = "propagate";
  static final String NOT_PROPAGATED = "not_propagated";

  /**
   * Proxmox also lets VM.Allocate and the like pass privileges on. PIVM's own token has those, so
   * they don't count here.
   */
  public static final ClusterCollection PERMISSIONS =
      new ClusterCollection("permission", "/access/acl", new PermissionShape())
          .example("maria@pve:/pool/shop roles=PVEVMUser")
          .keys(
              "(" + PermissionId.HOLDER + "):" + PermissionId.TARGET,
              "a user, group or token, a colon, and a path or guest, such as maria@pve:/pool/shop or ops:db-1")
          .idParts(
              IdPart.of("", "Who", "users", "groups", "tokens"),
              IdPart.of(
                      ":",
                      "On what",
                      "/vms/{guests}",
                      "/pool/{pools}",
                      "/storage/{storages}",
                      "/nodes/{nodes}")
                  .usually("/"))
          .identifiedBy(new PermissionMembers())
          .seenWith("/access", "Sys.Audit")
          .changedWith("/", "Permissions.Modify")
          .changedOn(id -> PermissionId.of(id).hasPath() ? PermissionId.of(id).target() : "/vms")
          .field(
              ROLES,
              "All of the holder's roles there, such as PVEAuditor (see), PVEVMUser (also start, stop, console, backup), PVEVMAdmin, or a role of your own",
              FieldFormat.matching(AccessNames.NAME, "the name of a role").each())
          .links(Link.to(AccessRows.ROLES.word(), ROLES))
          .links(PermissionLinks.all())
          .field(PROPAGATE, "false: the roles don't apply below the path; default: true")
          .ownField(
              NOT_PROPAGATED,
              ValueKind.TEXT,
              "Those of its roles that don't apply below the path, if the others do")
          .form(NOT_PROPAGATED, CollectionField.Form.SET)
          .without("users", "groups", "tokens")
          .computed(AccessNames.PROVIDED)
          .rules(new PermissionRules());

  public static final Family FAMILY =
      Family.of("permissions", "Permissions", "docs/guides/access.md", PERMISSIONS)
          .promising(line -> AccessPromise.parse(line).warnings());

  private PermissionRows() {}
}
