package pivm.engine.model.manifest.edit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenamingTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'node': 'a', 'hostname': 'a'} // a | {'node': 'c', 'hostname': 'a'} // a
          {'nodes': 'a:2,b:1,aa'} | {'nodes': 'c:2,aa'}
          {'dns': [{'id': 'a'}, {'id': 'b'}], 'pools': [{'id': 'a'}]} | {'dns': [{'id': 'c'}], 'pools': [{'id': 'a'}]}
          {'hosts': [{'id': 'a/fd00::1'}, {'id': '*/10.0.0.1'}]} | {'hosts': [{'id': 'c/fd00::1'}, {'id': '*/10.0.0.1'}]}
          {'permissions': [{'path': '/nodes/a', 'group': 'x'}, {'path': '/nodes/b', 'group': 'x'}, {'path': '/nodes/a', 'group': 'a'}]} | {'permissions': [{'path': '/nodes/c', 'group': 'x'}, {'path': '/nodes/c', 'group': 'a'}]}
          {'fleecing': 'enabled=1,storage=lvm', 'storage': 'x,lvm'} | {'fleecing': 'enabled=1,storage=zfs', 'storage': 'x,zfs'}
          {'nodes': ['a', 'b']} | {'nodes': ['c']}
          {'nodes': ['a:2', 'b:1']} | {'nodes': ['c:1']}
          {'promises': ['never a->b tcp/22', 'never tag:a -> node:a', 'nobody can change /nodes/a']} | {'promises': ['never c->c tcp/22', 'never tag:a -> node:c', 'nobody can change /nodes/c']}
          {'options': [{'id': 'a', 'x': 1}, {'id': 'b', 'y': 2}]} | {'options': [{'id': 'c', 'y': 2, 'x': 1}]}
          {'nodes': {'a': {'x': 1}, 'c': {'x': 2}}} | {'nodes': {'c': {'x': 2}}}
          {'scsi0': 'lvm:8', 'mp0': 'lvm2:8', 'tags': 'lvm'} | {'scsi0': 'zfs:8', 'mp0': 'lvm2:8', 'tags': 'lvm'}
          {'storages': [{'id': 'lvm'}, {'id': 'x', 'type': 'lvm'}]} | {'storages': [{'id': 'x', 'type': 'lvm'}]}
          """)
  void onlyNodesAndStoragesAreRenamed(String before, String after) {
    var renaming = new Renaming(Map.of("a", "c", "b", "c"), Map.of("lvm", "zfs"));
    String renamed = renaming.in(before.replace('\'', '"'), _ -> {});
    assertThat(renamed)
        .isEqualToIgnoringWhitespace(after.replace('\'', '"'))
        .isEqualTo(renaming.in(renamed, _ -> {}));
  }

  @Test
  void mergedNodesKeepTheInterfacesThatFitAndNameTheOthers() {
    List<String> dropped = new ArrayList<>();
    String merged =
        new Renaming(Map.of("a", "c", "b", "c"), Map.of())
            .in(
                """
                {"nodes": {
                  "a": {"interfaces": [{"iface": "vmbr1"}, {"iface": "vmbr2", "bridge_ports": "eno1"}]},
                  "b": {"interfaces": [{"iface": "vmbr3", "bridge_ports": ["eno1"]}]}}}
                """,
                dropped::add);

    assertThat(merged)
        .containsOnlyOnce("interfaces")
        .contains("vmbr1", "vmbr3")
        .doesNotContain("vmbr2");
    assertThat(dropped).containsExactly("vmbr2 of a");
  }
}
