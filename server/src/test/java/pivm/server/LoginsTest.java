package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.simulator.json.Doc;
import pivm.simulator.state.User;

/** The ways in that Proxmox has, and who tries to guess them. */
class LoginsTest {
  private static final String KEY = "ab12-34cd-56ef-7890";

  @TempDir Path folder;
  private Site site;

  @BeforeEach
  void start() throws Exception {
    site = new Site(folder, "");
  }

  @AfterEach
  void end() {
    site.close();
  }

  private void user(String id, String... factors) {
    site.simulation
        .cluster()
        .change(cluster -> {
          User user = cluster.access().addUser(id);
          user.password("right");
          List.of(factors).forEach(user.factors()::add);
        });
  }

  private HttpResponse<String> login(String user, String password, String code) throws Exception {
    return new Visitor(site)
        .post(
            "/login",
            "user="
                + Site.encoded(user)
                + "&password="
                + Site.encoded(password)
                + "&code="
                + Site.encoded(code));
  }

  @Test
  void theSecondFactorIsAnAuthenticatorAppOrARecoveryKeyThatCountsOnce() throws Exception {
    user("mara@pve", "totp:123456", "recovery:" + KEY);
    assertThat(login("mara@pve", "right", "").body()).contains("uses two-factor authentication");
    assertThat(login("mara@pve", "right", "654321").body()).contains("the password or the code");
    assertThat(login("mara@pve", "right", "123 456").statusCode()).isEqualTo(303);
    assertThat(login("mara@pve", "right", "AB1234CD56EF7890").statusCode()).isEqualTo(303);
    assertThat(login("mara@pve", "right", KEY).statusCode()).isEqualTo(401);
  }

  /** Else one account could fill the memory, or end everybody's login. */
  @Test
  void whoLogsInAgainAndAgainEndsTheirOwnOldestLoginAndNobodyElses() throws Exception {
    user("mara@pve");
    Visitor other = site.root();
    Visitor first = new Visitor(site);
    first.login("mara@pve", "right");
    assertThat(first.get("/").body()).doesNotContain("name=\"password\"");
    for (int i = 0; i < 50; i++) {
      assertThat(login("mara@pve", "right", "").statusCode()).isEqualTo(303);
    }
    assertThat(first.get("/").body()).contains("name=\"password\"");
    assertThat(other.get("/").body()).doesNotContain("name=\"password\"");
  }

  /** Also who has kept its address as a bookmark. */
  @Test
  void afterTheLoginNobodyIsSentToTheLogin() throws Exception {
    Visitor root = new Visitor(site);
    assertThat(root.get("/login").body()).contains("name=\"to\" value=\"/\"");
    root.login("root@pam", "simulated");
    assertThat(root.get("/login").headers().firstValue("Location")).contains("/");
  }

  @Test
  void aCodeCountsOnceAndAfterEightWrongOnesOnlyARecoveryKeyDoes() throws Exception {
    user("mara@pve", "totp:111111", "totp:222222", "totp:333333", "recovery:" + KEY);
    assertThat(login("mara@pve", "right", "111111").statusCode()).isEqualTo(303);
    assertThat(login("mara@pve", "right", "111111").body()).contains("Each code works only once");
    for (int i = 0; i < 7; i++) {
      wrongElsewhere("mara@pve");
    }
    assertThat(login("mara@pve", "right", "222222").body())
        .contains("codes, you need a recovery key");
    assertThat(login("mara@pve", "right", KEY).statusCode()).isEqualTo(303);
    assertThat(login("mara@pve", "right", "333333").statusCode()).isEqualTo(303);
  }

  /** On Proxmox's own page, which this one doesn't slow down. */
  private void wrongElsewhere(String id) {
    site.simulation
        .cluster()
        .change(cluster -> {
          var access = cluster.access();
          User user = Objects.requireNonNull(access.users().get(id));
          assertThat(access.answer(id, access.newChallenge(user), "totp:000000")).isNull();
        });
  }

  @Test
  void whoHasOnlyAPasskeyIsToldWhereItWorks() throws Exception {
    user("mara@pve", "webauthn:x");
    assertThat(login("mara@pve", "right", "").body())
        .contains("only works on Proxmox&#39;s own login page", "recovery key");
  }

  @Test
  void whoGuessesHasToWaitAndNobodyElse() throws Exception {
    user("mara@pve");
    for (int i = 0; i < 4; i++) {
      assertThat(login("root@pam", "guess" + i, "").statusCode()).isEqualTo(401);
    }
    HttpResponse<String> slowed = login("root@pam", "simulated", "");
    assertThat(slowed.statusCode()).isEqualTo(429);
    assertThat(slowed.body()).contains("Too many failed logins from your address. Try again in");
    assertThat(slowed.headers().firstValue("Retry-After")).isPresent();
    assertThat(login("mara@pve", "right", "").statusCode()).isEqualTo(303);
  }

  private void provider() {
    site.simulation
        .cluster()
        .change(cluster ->
            cluster
                .settings()
                .table("/access/domains")
                .put(
                    "sso",
                    new Doc()
                        .put("realm", "sso")
                        .put("type", "openid")
                        .put("comment", "Example’s accounts")
                        .put("issuer-url", "https://sso.example.org")
                        .put("client-id", "proxmox")));
  }

  private static String begin(Visitor person) throws Exception {
    HttpResponse<String> begun = person.get("/openid/begin?realm=sso");
    assertThat(begun.statusCode()).as(begun.body()).isEqualTo(303);
    return begun.headers().firstValue("Location").orElse("");
  }

  private static Map<String, String> query(String address) {
    var fields = new HashMap<String, String>();
    for (String pair : address.replaceFirst("^[^?]*\\?", "").split("&")) {
      String[] parts = pair.split("=", 2);
      fields.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    }
    return fields;
  }

  @Test
  void aProviderElsewhereLetsPeopleInAndOnlyInTheBrowserThatBegan() throws Exception {
    provider();
    user("anna@example.org@sso");
    Visitor anna = new Visitor(site);
    assertThat(anna.get("/").body()).contains("Log in with Example’s accounts");
    String there = begin(anna);
    assertThat(there).startsWith("https://sso.example.org/authorize?");
    assertThat(query(there)).containsEntry("redirect_uri", site.address() + "/openid");
    String code =
        site.simulation
            .cluster()
            .with(cluster -> cluster.access().openId().confirm("anna@example.org"));
    String back =
        "/openid?code="
            + code
            + "&state="
            + Site.encoded(String.valueOf(query(there).get("state")));
    assertThat(new Visitor(site).get(back).body()).contains("not started in this browser");
    assertThat(anna.get(back).statusCode()).isEqualTo(303);
    assertThat(anna.get("/").body()).contains("anna@example.org@sso");
    assertThat(new Visitor(site).get("/openid/begin?realm=pam").body())
        .contains("This login method doesn&#39;t exist");
  }

  @Test
  void whoOnlyBeginsALoginElsewhereKeepsNobodyWaiting() throws Exception {
    provider();
    for (int i = 0; i < 6; i++) {
      assertThat(begin(new Visitor(site))).startsWith("https://sso.example.org/");
    }
  }

  @Test
  void whomTheProviderRefusesIsToldSo() throws Exception {
    provider();
    Visitor anna = new Visitor(site);
    String there = begin(anna);
    String state = "/openid?state=" + Site.encoded(String.valueOf(query(there).get("state")));
    assertThat(anna.get(state + "&error=access_denied&error_description=Not+today").body())
        .contains("Your provider rejected the login: Not today");
    assertThat(anna.get(state + "&code=guessed").body()).contains("rejected that login");
  }

  /** Browsers send a cookie to every port of a host. */
  @Test
  void anotherPivmOnThisHostEndsNoLoginHere() throws Exception {
    String port = site.address().replaceFirst(".*:", "");
    assertThat(site.root().cookie()).startsWith("pivm-" + port + "=");
  }
}
