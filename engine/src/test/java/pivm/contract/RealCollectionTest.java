package pivm.contract;

import static org.junit.jupiter.api.Assumptions.abort;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfEnvironmentVariable(
    named = "PIVM_E2E_ENDPOINT",
    matches = ".+",
    disabledReason = "no real Proxmox VE is named by PIVM_E2E_ENDPOINT")
@Isolated("a review of SDN reads all guests, so none may disappear meanwhile")
class RealCollectionTest extends CollectionContract {
  @Override
  Map<String, String> connection() {
    return Stream.of("ENDPOINT", "TOKEN", "FINGERPRINT")
        .collect(
            Collectors.toMap(name -> "PIVM_" + name, name -> System.getenv("PIVM_E2E_" + name)));
  }

  @Override
  String setting(String name) {
    String value = System.getenv("PIVM_E2E_" + name);
    return value == null ? abort("the sample needs PIVM_E2E_" + name) : value;
  }
}
