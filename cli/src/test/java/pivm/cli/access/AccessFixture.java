package pivm.cli.access;

import java.net.URI;
import java.util.HashMap;
import org.junit.jupiter.api.BeforeEach;
import pivm.cli.InProcess;
import pivm.cli.fixture.CollectionsFixture;
import pivm.engine.model.access.AccessHolder;
import pivm.proxmox.ApiCall;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;
import pivm.proxmox.json.Json;

/**
 * Ben administers the cluster. Anna is in the group ops, which manages the pool shop with db-101.
 */
abstract class AccessFixture extends CollectionsFixture {
  @BeforeEach
  void people() {
    api(ApiCall.post("/access/groups").with("groupid", "ops"));
    api(ApiCall.post("/access/users").with("userid", "anna@pve").with("groups", "ops"));
    api(ApiCall.post("/access/users").with("userid", "ben@pve"));
    api(ApiCall.post("/pools").with("poolid", "shop"));
    api(ApiCall.put("/pools").with("poolid", "shop").with("vms", 101));
    grant("group:ops", "PVEVMAdmin", "/pool/shop");
    grant("ben@pve", "Administrator", "/");
  }

  Json api(ApiCall call) {
    try (var proxmox =
        new HttpsProxmox(
            HttpsSettings.of(
                URI.create(simulation.endpoint()),
                Credentials.ApiToken.parse(simulation.token()),
                CertificateFingerprint.parse(simulation.fingerprint())))) {
      return proxmox.call(call);
    }
  }

  void grant(String who, String role, String path) {
    AccessHolder holder = AccessHolder.parse(who);
    api(
        ApiCall.put("/access/acl")
            .with("path", path)
            .with("roles", role)
            .with(holder.type().word() + "s", holder.id()));
  }

  /** Connects with a new token that has all privileges of a user. */
  InProcess as(String user) {
    String secret =
        api(ApiCall.post("/access/users/" + user + "/token/cli").with("privsep", false))
            .asObject()
            .text("value");
    var variables = new HashMap<>(here().environment());
    variables.put("PIVM_TOKEN", user + "!cli=" + secret);
    return here().with(variables);
  }

  static String text(InProcess.Result result) {
    return (result.out() + result.err()).replaceAll("\\s+", " ");
  }
}
