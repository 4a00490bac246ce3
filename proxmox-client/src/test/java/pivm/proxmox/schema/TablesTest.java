package pivm.proxmox.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import pivm.proxmox.GuestType;

class TablesTest {

  @Test
  void theTablesSayWhatTheRecordedSchemaSays() {
    var records = SharedFacts.folder();
    assumeTrue(records.isPresent(), "no shared/pve beside a folder above: nothing to compare with");
    TableTool.tables(records.orElseThrow())
        .forEach((name, content) -> assertThat(resource(name)).as(name).isEqualTo(content));
  }

  private static String resource(String name) {
    try (var stream = TablesTest.class.getResourceAsStream(name)) {
      return new String(
          Optional.ofNullable(stream).orElseThrow().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Test
  void numberedKeysAreFoundWithinTheirBounds() {
    GuestKeys vm = GuestKeys.of(GuestType.QEMU);
    assertThat(vm.find("net0")).isNotNull().extracting(GuestKey::pattern).isEqualTo("net[n]");
    assertThat(vm.find("net31")).isNotNull();
    assertThat(vm.find("net32")).isNull();
    assertThat(vm.find("net01")).isNull();
    assertThat(vm.find("net")).isNull();
    assertThat(vm.find("net[n]")).isNull();
    assertThat(vm.find("efidisk0")).isNotNull();
    assertThat(vm.find("efidisk1")).isNull();
    assertThat(vm.find("numa")).isNotNull().extracting(GuestKey::kind).isEqualTo(ValueKind.BOOLEAN);
    assertThat(vm.find("numa0"))
        .isNotNull()
        .extracting(GuestKey::kind)
        .isEqualTo(ValueKind.PROPERTY_STRING);
    assertThat(vm.find("rootfs")).isNull();
    assertThat(GuestKeys.of(GuestType.LXC).find("mp255")).isNotNull();
  }

  @Test
  void everyKeyOfBothKindsIsRead() {
    assertThat(GuestKeys.of(GuestType.QEMU).all()).hasSize(88);
    assertThat(GuestKeys.of(GuestType.LXC).all()).hasSize(32);
  }
}
