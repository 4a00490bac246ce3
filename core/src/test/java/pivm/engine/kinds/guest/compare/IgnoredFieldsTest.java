package pivm.engine.kinds.guest.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static pivm.engine.kinds.guest.PlanningWorld.field;
import static pivm.engine.kinds.guest.PlanningWorld.stepIds;

import java.util.List;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.schema.KnownKeys;

/**
 * An ignored field is applied when the guest is created and may be changed by anyone afterwards.
 */
class IgnoredFieldsTest {
  private static final String ENTRY =
      """
      [{"type": "lxc", "vmid": 210, "hostname": "proxy", "memory": 1024, "cores": 2,
        "storage": "local-lvm:8", "template": "local:vztmpl/debian.tar.zst", "state": "running",
        "others": "remove", "ignore": [%s]}]
      """;

  private static final String CONFIG =
      """
      arch: amd64
      hostname: other
      memory: 512
      cores: 4
      ostype: debian
      rootfs: local-lvm:vm-210-disk-0,size=4G
      onboot: 1
      swap: 512
      unprivileged: 1
      """;

  private static PlanningWorld stopped() {
    return PlanningWorld.standard().stoppedContainer(210, CONFIG);
  }

  @Test
  void onlyTheOthersAreCompared() {
    String all = "\"memory\", \"cores\", \"state\", \"hostname\", \"storage\", \"onboot\"";
    assertThat(stopped().plan(ENTRY.formatted(all)).changes()).isEmpty();
    var one = stopped().plan(ENTRY.formatted(all.replace("\"memory\", ", "")));
    assertThat(field(one, "memory").to()).isEqualTo("1024");
    assertThat(one.changes().getFirst().fields()).hasSize(1);
  }

  @Test
  void aNewGuestGetsThem() {
    var plan = PlanningWorld.standard().plan(ENTRY.formatted("\"memory\", \"state\""));
    assertThat(stepIds(plan)).contains("210/create", "210/start");
    assertThat(plan.steps().toString()).contains("1024");
  }

  @Test
  void aNameThatNothingHasIsAnError() {
    var source = new ManifestReader.Source("guests.json", ENTRY.formatted("\"memroy\""));
    assertThat(ManifestReader.read(List.of(source), KnownKeys.builtIn()).findings())
        .anySatisfy(found -> assertThat(found.message()).contains("the ignore field lists memroy"));
  }
}
