package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.simulator.api.call.SimResponse;
import pivm.simulator.testing.Lab;

/** What managers that keep apart by resource pools rely on. */
class PoolTest {
  private final Lab lab = new Lab(SimulatedCluster.builder().token(Lab.TOKEN, Lab.SECRET).build());

  private String refusal(String method, Map<String, Object> parameters) {
    SimResponse answer = lab.ask(method, "/pools", parameters);
    assertThat(answer.status()).isEqualTo(500);
    return answer.reason();
  }

  private void done(String method, Map<String, Object> parameters) {
    assertThat(lab.ask(method, "/pools", parameters).status()).isEqualTo(200);
  }

  @Test
  void thereIsOnePoolOfAName() {
    done("POST", Map.of("poolid", "one"));
    assertThat(refusal("POST", Map.of("poolid", "one")))
        .isEqualTo("create pool failed: pool 'one' already exists");
  }

  @Test
  void aPoolIsMadeOnlyWithinOneThatIsThere() {
    assertThat(refusal("POST", Map.of("poolid", "one/two")))
        .isEqualTo("create pool failed: parent 'one' of pool 'one/two' does not exist");
  }

  @Test
  void aPoolStaysWhileAnotherIsWithinIt() {
    done("POST", Map.of("poolid", "one"));
    done("POST", Map.of("poolid", "one/two"));
    assertThat(refusal("DELETE", Map.of("poolid", "one")))
        .isEqualTo("delete pool failed: pool 'one' is not empty (contains pool 'one/two')");
    done("DELETE", Map.of("poolid", "one/two"));
    done("DELETE", Map.of("poolid", "one"));
  }

  @Test
  void namesBeginWithALetter() {
    done("POST", Map.of("poolid", "one"));
    for (String name : new String[] {"1st", "one/2nd"}) {
      assertThat(refusal("POST", Map.of("poolid", name)))
          .isEqualTo("create pool failed: pool name must start with a letter");
    }
  }

  @Test
  void whatWasGrantedOnAPoolGoesWithIt() {
    done("POST", Map.of("poolid", "one"));
    lab.ask("POST", "/access/users", Map.of("userid", "eva@pve"));
    lab.ask(
        "PUT", "/access/acl", Map.of("path", "/pool/one", "users", "eva@pve", "roles", "PVEAdmin"));
    assertThat(lab.ask("GET", "/access/acl", Map.of()).bodyText()).contains("/pool/one");
    done("DELETE", Map.of("poolid", "one"));
    assertThat(lab.ask("GET", "/access/acl", Map.of()).bodyText()).doesNotContain("/pool/one");
  }
}
