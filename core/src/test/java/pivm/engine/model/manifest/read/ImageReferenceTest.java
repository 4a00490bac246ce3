package pivm.engine.model.manifest.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Origin;

/** Images in the {@code template} of a container. */
class ImageReferenceTest {
  private static ReadManifest<DesiredState> read(String type, String image) {
    return ManifestReader.read(
        "guests.json",
        """
        [{"type": "%s", "vmid": 100, "hostname": "web", "template": "oci:%s"}]
        """
            .formatted(type, image.replace("DIGEST", "sha256:" + "0".repeat(64))));
  }

  @ParameterizedTest
  @CsvSource({
    "nginx, docker.io/library/nginx:latest",
    "team/a__b:1.2, docker.io/team/a__b:1.2",
    "Example.org:5000/a/b:V1@DIGEST, example.org:5000/a/b:V1"
  })
  void shortFormsAreCompleted(String written, String full) {
    assertThat(read("lxc", written).value().guests().getFirst().origin())
        .isInstanceOfSatisfying(
            Origin.Image.class, image -> assertThat(image.reference().tagged()).isEqualTo(full));
  }

  @ParameterizedTest
  @CsvSource({
    "lxc, Nginx",
    "lxc, nginx@DIGEST",
    "lxc, nginx:1@sha256:12",
    "lxc, a/../b",
    "vm, nginx"
  })
  void whatProxmoxCannotPullIsRefused(String type, String written) {
    assertThat(read(type, written).hasErrors()).isTrue();
  }

  @Test
  void aStorageMayStillBeCalledOci() {
    assertThat(read("lxc", "vztmpl/web.tar").value().guests().getFirst().origin())
        .isEqualTo(new Origin.ContainerTemplate("oci:vztmpl/web.tar"));
  }
}
