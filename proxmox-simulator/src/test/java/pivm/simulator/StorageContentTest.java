package pivm.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import pivm.simulator.testing.Lab;

class StorageContentTest {
  private static final String STORAGE = "/nodes/pve-1/storage/local";
  private static final String TEMPLATE = STORAGE + "/content/" + Lab.TEMPLATE;

  private final Lab lab = Lab.three();

  @Test
  void aDeletedFileIsGoneBeforeTheNextCall() {
    var deleted = lab.ask("DELETE", TEMPLATE);
    assertThat(String.valueOf(deleted.data())).contains(":imgdel:");
    assertThat(lab.ask("GET", TEMPLATE).isOk()).isFalse();
  }

  @Test
  void whoWaitsForADeletionIsToldItsEnd() {
    String name = "vzdump-lxc-100-2026_11_24-03_00_00.tar.zst";
    var backups =
        new Lab(
            SimulatedCluster.builder()
                .token(Lab.TOKEN, Lab.SECRET)
                .file("local", "backup", name, "tar.zst", 1 << 20)
                .build());
    String backup = STORAGE + "/content/local:backup/" + name;
    assertThat(backups.ask("PUT", backup, Map.of("protected", 1)).isOk()).isTrue();
    assertThat(backups.ask("DELETE", backup, Map.of("delay", 5)).reason())
        .startsWith("cannot remove protected volume");
    assertThat(backups.ask("PUT", backup, Map.of("protected", 0)).isOk()).isTrue();
    var deleted = backups.ask("DELETE", backup, Map.of("delay", 5));
    assertThat(deleted.isOk()).isTrue();
    assertThat(deleted.data()).isNull();
  }

  @Test
  void theSizeOfAnArchiveDependsOnItsImage() {
    assertThat(pulledSize("app:1", "first"))
        .isEqualTo(pulledSize("app:1", "again"))
        .isNotEqualTo(pulledSize("app:2", "newer"));
  }

  private String pulledSize(String image, String file) {
    lab.run(
        "POST",
        STORAGE + "/oci-registry-pull",
        Map.of("reference", "registry.example.org/" + image, "filename", file));
    return String.valueOf(lab.read(STORAGE + "/content/local:vztmpl/" + file + ".tar").get("size"));
  }
}
