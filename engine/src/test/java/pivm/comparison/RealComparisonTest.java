package pivm.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.proxmox.https.Credentials;
import pivm.proxmox.https.HttpsProxmox;
import pivm.proxmox.https.HttpsSettings;

/** {@code ./test.sh --compare}: compares the simulator with the Proxmox VE in the environment. */
@EnabledIfSystemProperty(
    named = "pivm.calls",
    matches = "\\d+",
    disabledReason = "only ./test.sh --compare runs it")
class RealComparisonTest {
  private final Map<String, String> environment = System.getenv();

  @Test
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void theSimulatorAnswersAsProxmoxDoes() throws Exception {
    Path folder =
        Path.of(setting("RECORDINGS", "target/comparison/" + Instant.now().getEpochSecond()))
            .toAbsolutePath();
    int calls = Integer.getInteger("pivm.calls");
    if (calls > 0) {
      var token = Credentials.ApiToken.parse(Playground.needed(environment, "TOKEN"));
      try (Proxmox real =
          new HttpsProxmox(
              HttpsSettings.of(
                  URI.create(Playground.needed(environment, "ENDPOINT")),
                  token,
                  CertificateFingerprint.parse(Playground.needed(environment, "FINGERPRINT"))))) {
        new Recorder(new Side(real, TimeSource.system()), token.id(), Playground.of(environment))
            .record(
                Long.parseLong(setting("SEED", "0")),
                setting("TOPICS", ".*"),
                calls,
                Duration.ofMinutes(Long.parseLong(setting("MINUTES", "60"))),
                folder);
      }
    }
    Comparison comparison = Comparison.of(Recording.readAll(folder));
    Path report = Files.writeString(folder.resolve("differences.txt"), comparison.report());
    String summary = "Comparison: " + comparison.summary() + " See " + report;
    System.out.println(summary);
    assertThat(comparison.lenient().size()).as(summary).isZero();
    assertThat(comparison.agreement()).as(summary).isGreaterThanOrEqualTo(99);
  }

  private String setting(String name, String otherwise) {
    return environment.getOrDefault("PIVM_E2E_" + name, otherwise);
  }
}
