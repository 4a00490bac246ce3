package pivm.cli.install;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.CommandCall;
import pivm.engine.connect.ClusterConnection;
import pivm.engine.connect.NodeAccess;
import pivm.engine.kinds.datacenter.access.AccessNames;
import pivm.engine.manifests.SavedLogin;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.settings.SettingKeys;
import pivm.engine.observe.Observer;
import pivm.engine.procedures.install.PrivilegeEscalation;
import pivm.engine.rails.GrantCommands;
import pivm.engine.rails.PivmRole;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.command.CommandProxmox;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.json.Json;

/**
 * Checks the connected user's permissions. Also compares the local clock with the node's clock, and
 * the recorded certificate with the node's certificate.
 */
final class DoctorAccess {
  private static final String TAG = "pivm-auto";
  private static final Duration FAR = Duration.ofSeconds(5);

  private final CommandCall call;
  private final ClusterConnection connection;
  private final Inventory seen;
  private final DoctorReport report;
  private final GrantCommands grants;

  DoctorAccess(
      CommandCall call, ClusterConnection connection, Inventory seen, DoctorReport report) {
    this.call = call;
    this.connection = connection;
    this.seen = seen;
    this.report = report;
    String user = connection.user();
    int token = user == null ? -1 : user.indexOf('!');
    this.grants =
        new GrantCommands(
            user,
            seen.rights(),
            user == null || token < 0
                ? null
                : Observer.rightsOf(connection.proxmox(), user.substring(0, token)));
  }

  void check() {
    checkReadPrivilege("/vms", "VM.Audit");
    checkReadPrivilege("/nodes", "Sys.Audit");
    checkReadPrivilege("/storage", "Datastore.Audit");
    if (!seen.rights().has("/", "Sys.Audit")) {
      report.note(
          "Sys.Audit",
          "missing on /, so quorum, HA, backup jobs and disks can't be checked; to grant it: "
              + grant("/", List.of("Sys.Audit")));
    }
    if (seen.rights().isReadOnly()) {
      report.fine(
          "privileges",
          "this token is read-only; to apply changes, set PIVM_TOKEN to the read-write token");
    } else if (!seen.rights().everything()) {
      changing();
      optional();
    }
    if (connection.user() != null) {
      escalation(connection.user());
      tags();
      providers();
      clock();
      fingerprint();
    }
  }

  private void escalation(String user) {
    String check = "own privileges";
    try {
      List<PrivilegeEscalation> found = PrivilegeEscalation.find(connection.proxmox(), user);
      for (PrivilegeEscalation one : found) {
        if (AccessNames.isPersonalToken(one.principal())) {
          report.fine(check, "yours; assistants, timers and commits don't get this token");
        } else if (one.commands().isEmpty()) {
          report.note(
              check,
              one.principal()
                  + " is an administrator, and can raise them; to create tokens that can't: pivm setup --token-only");
        } else {
          report.bad(
              check,
              one.principal()
                  + " can make itself an administrator with "
                  + String.join(", ", one.privileges())
                  + " on /access, which PIVM doesn't need. To prevent this, run on a node: "
                  + one.commands());
        }
      }
      if (found.isEmpty() && user.contains("!")) {
        seen.rights().byPath().keySet().stream()
            .filter(path -> seen.rights().has(path, "Permissions.Modify"))
            .findFirst()
            .ifPresentOrElse(
                path ->
                    report.note(
                        check,
                        "can be raised on " + path + ", where the token has Permissions.Modify"),
                () -> report.fine(check, "can't be raised by this token"));
      }
    } catch (ProxmoxException refused) {
      report.note(check, "not known whether they can be raised: " + refused.getMessage());
    }
  }

  private void checkReadPrivilege(String path, String privilege) {
    if (seen.rights().has(path, privilege)) {
      report.fine(privilege, "on " + path);
    } else {
      report.bad(
          privilege,
          "missing on "
              + path
              + ", so PIVM can't see everything; to grant it: "
              + grant(path, List.of(privilege)));
    }
  }

  private void changing() {
    List<String> missing = missing(PivmRole.PRIVILEGES);
    if (missing.isEmpty()) {
      report.fine("privileges", "sufficient to change guests");
    } else {
      var byPath = new TreeMap<String, SortedSet<String>>();
      missing.forEach(one -> byPath.computeIfAbsent(path(one), _ -> new TreeSet<>()).add(one));
      List<String> wanted = new ArrayList<>();
      byPath.forEach(
          (path, privileges) -> wanted.add(String.join(", ", privileges) + " on " + path));
      report.note(
          "privileges",
          "to change guests, PIVM also needs "
              + String.join("; ", wanted)
              + "; to grant them: "
              + grants.command(byPath));
    }
  }

  private void optional() {
    List<String> missing = missing(List.copyOf(PivmRole.OPTIONAL.keySet()));
    if (!missing.isEmpty()) {
      List<String> uses = new ArrayList<>();
      missing.forEach(one -> uses.add(one + " for " + PivmRole.OPTIONAL.get(one)));
      report.note(
          "optional",
          "not granted: "
              + String.join("; ", uses)
              + ". To grant a privilege, run this on a node: pivm setup --also PRIVILEGE");
    }
  }

  private List<String> missing(List<String> privileges) {
    return privileges.stream().filter(one -> !seen.rights().has(path(one), one)).toList();
  }

  /**
   * Returns the path on which a privilege is needed (pve-access-control, src/PVE/AccessControl.pm).
   */
  private static String path(String privilege) {
    return switch (privilege.substring(0, privilege.indexOf('.'))) {
      case "VM" -> "/vms";
      case "Datastore" -> "/storage";
      case "Pool" -> "/pool";
      case "SDN" -> "/sdn/zones/localnetwork";
      case "Mapping" -> "/mapping";
      default -> privilege.equals("Sys.Console") ? "/" : "/nodes";
    };
  }

  private String grant(String path, List<String> missing) {
    return grants.command(path, missing);
  }

  /** Checks the permission to set tags: pve-guest-common, src/PVE/GuestHelpers.pm. */
  private void tags() {
    try {
      Json.Obj options = ask("/cluster/options").asObject();
      String allowed = options.get("user-tag-access").asObject().text("user-allow", "free");
      boolean registered = has(options, "registered-tags");
      boolean may =
          seen.rights().everything()
              || has(options, "allowed-tags")
              || (allowed.equals("free") && !registered);
      if (may) {
        report.fine("tag " + TAG, "is allowed");
      } else {
        report.note(
            "tag " + TAG,
            "isn't allowed, so assistants can't create guests; Datacenter > Options > User"
                + " Tag Access (now: "
                + allowed
                + ") must allow it");
      }
    } catch (ProxmoxException refused) {
      report.note("tag " + TAG, "not known: " + refused.getMessage());
    }
  }

  /** An OpenID provider redirects users only to registered addresses. */
  private void providers() {
    try {
      ask("/access/domains").objects().stream()
          .filter(realm -> realm.text("type", "").equals("openid"))
          .forEach(realm ->
              report.note(
                  "realm " + realm.text("realm", ""),
                  "for logins on PIVM's page, register https://PAGE:PORT/openid as a"
                      + " redirect address with its OpenID provider, where PAGE is the host name"
                      + " in the page's URL"));
    } catch (ProxmoxException refused) {
      report.note("realms", "not known: " + refused.getMessage());
    }
  }

  private static boolean has(Json.Obj options, String list) {
    return options.list(list).stream().anyMatch(tag -> TAG.equals(tag.asText()));
  }

  private Json ask(String path) {
    return connection.proxmox().call(ApiCall.get(path));
  }

  private void clock() {
    @Nullable String node = seen.onlineNodes().stream().findFirst().orElse(null);
    if (node == null) {
      return;
    }
    try {
      long nodeTime = ask("/nodes/" + node + "/time").asObject().integer("time", 0);
      Duration skew = Duration.between(Instant.ofEpochSecond(nodeTime), Instant.now()).abs();
      if (skew.compareTo(FAR) > 0) {
        report.bad(
            "clock",
            node
                + " and this machine are "
                + skew.toSeconds()
                + " s apart, which affects schedules and maintenance windows; use NTP on both");
      } else {
        report.fine("clock", "the same on " + node + " and this machine");
      }
    } catch (ProxmoxException refused) {
      report.note("clock", "not known: " + refused.getMessage());
    }
  }

  /**
   * Detects an outdated fingerprint. On a node, PIVM keeps working with an outdated fingerprint,
   * but a connection over HTTPS fails if its user can't read the node's certificate.
   */
  private void fingerprint() {
    String pinned = call.settings().text(SettingKeys.FINGERPRINT);
    if (pinned == null) {
      return;
    }
    NodeAccess node = connection.node();
    if (node == null) {
      report.fine(
          "fingerprint",
          SavedLogin.supplies(call.settings(), SettingKeys.FINGERPRINT)
              ? "your login trusts the endpoint"
              : "matches the endpoint");
      return;
    }
    try (Proxmox root = new CommandProxmox(node.runner(), node.node())) {
      String now = SetupParts.fingerprint(root, node);
      if (now == null
          || CertificateFingerprint.parse(now).equals(CertificateFingerprint.parse(pinned))) {
        report.fine("fingerprint", "matches that of " + node.node());
      } else {
        report.bad(
            "fingerprint", node.node() + " has a new certificate; run pivm setup to record it");
      }
    } catch (ProxmoxException refused) {
      report.note("fingerprint", "not known: " + refused.getMessage());
    }
  }
}
