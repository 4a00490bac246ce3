package pivm.engine.kinds.datacenter.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.manifest.Setting;
import pivm.proxmox.json.Json;

class NodeDatasetsTest {
  @ParameterizedTest
  @CsvSource({
    "quota, 1.5GB, local 1610612736, true",
    "quota, 500g, local 536870912000, true",
    "quota, none, default 0, true",
    "quota, 1T, local 1000000000000, false",
    "recordsize, 1024k, local 1048576, true",
    "xattr, sa, local on, true",
    "acltype, posixacl, local posix, true",
    "compression, gzip-6, local gzip, true",
    "compression, LZ4, inherited lz4, true",
    "compression, lz4, inherited on, false",
    "readonly, off, temporary on, true"
  })
  void aPropertyIsComparedAsZfsMeansIt(String name, String declared, String read, boolean same) {
    ClusterCollection row = SystemRows.DATASETS;
    String wanted = row.field(name).normal(Json.of(declared));
    NodeSystem system =
        NodeSystem.parse(
            "pve-1",
            "dataset tank/a filesystem on /tank/a\nproperty tank/a@" + name + " " + read,
            Map.of(row.word(), Map.of("tank/a", Map.of(name, wanted))));
    Json.Obj seen = Objects.requireNonNull(SystemShape.of(row).objects(system).get("tank/a"));

    assertThat(row.field(name).problem(wanted)).isNull();
    assertThat(ObjectDifference.isMet(row.field(name), Setting.of(wanted), row.values(seen)))
        .isEqualTo(same);
  }
}
