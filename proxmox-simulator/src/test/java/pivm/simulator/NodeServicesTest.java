package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import pivm.simulator.api.call.SimRequest;
import pivm.simulator.json.Doc;
import pivm.simulator.state.Certificate;
import pivm.simulator.testing.Lab;

/** What runs on a node beside guests, and the certificate that it shows. */
class NodeServicesTest {
  private static final String CERTIFICATES = "/nodes/pve-1/certificates";
  private static final String ORDERED = CERTIFICATES + "/acme/certificate";

  private final Lab lab = Lab.three();

  private List<String> files() {
    var found = (List<?>) Objects.requireNonNull(lab.ask("GET", CERTIFICATES + "/info").data());
    return found.stream().map(one -> String.valueOf(((Doc) one).text("filename"))).toList();
  }

  @Test
  void aServiceIsStoppedAndStartedUnlessTheNodeNeedsIt() {
    String service = "/nodes/pve-1/services/pvestatd";
    assertThat(lab.run("POST", service + "/stop")).isEqualTo("OK");
    assertThat(lab.read(service + "/state").text("state")).isEqualTo("dead");
    assertThat(lab.run("POST", service + "/restart")).isEqualTo("OK");
    assertThat(lab.read(service + "/state").text("state")).isEqualTo("running");
    assertThat(lab.run("POST", "/nodes/pve-1/services/pveproxy/stop"))
        .contains("refusing to stop essential service");
  }

  @Test
  void aNodeKeepsItsTimeZone() {
    var zone = Map.of("timezone", "Asia/Tokyo");
    assertThat(lab.ask("PUT", "/nodes/pve-1/time", zone).isOk()).isTrue();
    var time = lab.read("/nodes/pve-1/time");
    assertThat(time.text("timezone")).isEqualTo("Asia/Tokyo");
    long ahead =
        Long.parseLong(String.valueOf(time.text("localtime")))
            - Long.parseLong(String.valueOf(time.text("time")));
    assertThat(ahead).isEqualTo(9 * 3600);
  }

  @Test
  void everyCertificateSaysHowLongItIsValid() {
    var found = (List<?>) Objects.requireNonNull(lab.ask("GET", CERTIFICATES + "/info").data());
    long now = lab.cluster().now().getEpochSecond();
    assertThat(found)
        .hasSize(2)
        .allSatisfy(one -> {
          long end = Long.parseLong(String.valueOf(((Doc) one).text("notafter")));
          assertThat(end).isGreaterThan(now);
        });
  }

  @Test
  void aCertificateIsUploadedWithItsKeyAndRemoved() throws Exception {
    String pem = Certificate.selfSigned("node.example.org").pem();
    var custom = CERTIFICATES + "/custom";
    assertThat(lab.ask("POST", custom, Map.of("certificates", pem)).bodyText())
        .contains("without (existing) key");
    String key = "-----BEGIN PRIVATE KEY-----\nMIIB\n-----END PRIVATE KEY-----\n";
    var told = lab.ask("POST", custom, Map.of("certificates", pem, "key", key));
    assertThat(String.valueOf(told.data()))
        .contains(
            "\"subject\":\"/CN=node.example.org\"",
            "\"public-key-bits\":" + Integer.getInteger("pivm.simulator.keyBits", 2048));
    assertThat(files()).containsExactly("pve-root-ca.pem", "pve-ssl.pem", "pveproxy-ssl.pem");
    assertThat(lab.ask("DELETE", custom).isOk()).isTrue();
    assertThat(files()).doesNotContain("pveproxy-ssl.pem");
  }

  @Test
  void aCertificateIsOrderedForTheDomainsOfTheNode() {
    assertThat(lab.ask("POST", ORDERED).reason())
        .isEqualTo("ACME domain list in node configuration is missing!");
    var config = Map.of("acme", "account=mail", "acmedomain0", "node.example.org");
    assertThat(lab.ask("PUT", "/nodes/pve-1/config", config).isOk()).isTrue();
    assertThat(lab.run("POST", ORDERED))
        .isEqualTo("ACME account config file 'mail' does not exist.");
    var account = Map.of("name", "mail", "contact", "a@example.org");
    var registered =
        lab.cluster().handle(SimRequest.of("POST", "/cluster/acme/account").with(account).root());
    lab.cluster().await(String.valueOf(registered.data()));
    assertThat(lab.run("POST", ORDERED)).isEqualTo("OK");
    assertThat(files()).contains("pveproxy-ssl.pem");
    assertThat(lab.ask("PUT", ORDERED).bodyText()).contains("does not expire");
    assertThat(lab.run("DELETE", ORDERED)).isEqualTo("OK");
    assertThat(files()).doesNotContain("pveproxy-ssl.pem");
  }

  @Test
  void aGroupsCommentChanges() {
    assertThat(lab.ask("POST", "/access/groups", Map.of("groupid", "ops")).isOk()).isTrue();
    assertThat(lab.ask("PUT", "/access/groups/ops", Map.of("comment", "on call")).isOk()).isTrue();
    assertThat(lab.read("/access/groups/ops").text("comment")).isEqualTo("on call");
  }
}
