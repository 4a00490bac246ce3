package pivm.engine.model.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

class CallFieldsTest {
  private static ObservedGuest guest(Map<String, String> values) {
    return new ObservedGuest(
        GuestType.QEMU,
        310,
        "db",
        "a",
        PowerState.RUNNING,
        false,
        null,
        0,
        0,
        0,
        null,
        new TreeSet<>(),
        null,
        GuestConfig.of(GuestType.QEMU, new TreeMap<>(values)),
        null,
        null);
  }

  private static List<String> changed(Map<String, Setting> set, String deleted) {
    var call =
        new Operation.Configure(
            GuestType.QEMU, 310, new TreeMap<>(set), new TreeSet<>(List.of(deleted)));
    ObservedGuest before =
        guest(
            Map.of(
                "memory", "512",
                "cipassword", "$5$salt$hash",
                "args", "-object secret,id=a,data=geheim"));
    return CallFields.of(call, before, Map.of()).stream()
        .map(field -> field.path() + ": " + field.from() + " > " + field.to())
        .toList();
  }

  @Test
  void noSecretIsAmongTheValuesOfBefore() {
    var reference = new Setting.Secret(new SecretReference(SecretReference.Source.ENV, "PASSWORD"));

    assertThat(changed(Map.of("memory", Setting.of("768")), "cipassword"))
        .containsExactly("memory: 512 > 768", "cipassword: (hidden) > null");
    assertThat(changed(Map.of("cipassword", reference), "args"))
        .allSatisfy(
            field -> assertThat(field).contains("(hidden)").doesNotContain("hash", "geheim"))
        .hasSize(2);
  }
}
