package pivm.engine.kinds.guest.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.guest.PlanningWorld;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.plan.FieldSelection;

final class EntryUpdateTest {
  private static final String GUEST =
      """
      cores: 1
      hostname: wiki
      memory: 768
      net0: name=eth0,bridge=vmbr0,tag=20
      rootfs: local-lvm:vm-210-disk-0,size=12G
      tags: a;theirs
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          # defaults   | entry                                    | wanted | kept        | afterwards
          'cores':1    | 'memory':512,'cores':3                   | memory | cores       | 'memory':768,'cores':3
          'memory':512 | 'cores':3                                | memory | cores       | 'memory':768,'cores':3
          'memory':768 | 'memory':512,'cores':3                   | *      | cores       | 'cores':3
          'cores':1    | 'net0':'name=eth0,bridge=vmbr1'          | net0   | net0.bridge | 'net0':'name=eth0,bridge=vmbr1,tag=20'
          'cores':1    | 'options':{'tags':'a;mine'}              | tags   | tags.mine   | 'options':{'tags':'a;mine;theirs'}
          'cores':1    | 'options':{'tags':'b'}                   | tags   | tags.a      | 'options':{'tags':'theirs'}
          'cores':1    | 'storage':'local-lvm:8,acl=1'            | rootfs | rootfs.acl  | 'storage':'local-lvm:12,acl=1'
          'cores':1    | 'memory':512,'state':'stopped'           | memory | cores       | 'memory':768,'state':'stopped'
          """)
  void anEntryTakesSomeFieldsAndKeepsTheOthers(
      String defaults, String entry, String wanted, String kept, String afterwards) {
    PlanningWorld world = PlanningWorld.standard();
    world.runningContainer(210, GUEST);
    Inventory seen = world.inventory();
    var fields =
        new ImportedFields.OfObject(
            FieldSelection.of(List.of(wanted)), FieldSelection.of(List.of(kept)), false);

    EntryUpdate.Result result =
        new EntryUpdate(
                Objects.requireNonNull(seen.guest(210)),
                seen,
                KnownKeys.builtIn(),
                _ -> "",
                fields,
                null)
            .in(manifest(defaults, entry));

    assertThat(result.text()).isEqualToIgnoringWhitespace(manifest(defaults, afterwards));
    assertThat(result.left()).isEmpty();
  }

  private static String manifest(String defaults, String entry) {
    return "{'defaults':{%s},'guests':[{'type':'lxc','vmid':210,'hostname':'wiki','template':'local:vztmpl/EXISTING',%s}]}"
        .formatted(defaults, entry)
        .replace('\'', '"');
  }
}
