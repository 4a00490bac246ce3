package pivm.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxmoxArgumentsTest {
  /** An empty last column means that the arguments stay as they are. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          guest set | 101 --delete mp0,net1 --apply | 101 --apply mp0=null net1=null
          guest add | 120 local:vztmpl/a.tar.zst --start 0 | 120 --image local:vztmpl/a.tar.zst state=stopped
          guest add | 120 --storage zfs --rootfs 8 | 120 storage=zfs:8
          guest add | 120 --storage zfs --rootfs=zfs:8 | 120 --rootfs=zfs:8
          guest add | 120 --storage lvm --rootfs zfs:8 |
          guest add | 120 template=local:vztmpl/a.tar.zst --startup order=1 |
          guest clone | 101 202 -full | 101 202 clone=full
          guest clone | 101 202 --full=0 | 101 202 clone=linked
          guest remove | 101 --purge 1 | 101
          guest remove | 101 --purge 0 |
          guest migrate | --online 101 pve-2 --with-local-disks | 101 pve-2
          guest move-disk | 100 scsi0 zfs --delete 0 | 100 scsi0 zfs
          guest backup | --all --mode snapshot --compress zstd | *
          guest backup | 101 --mode stop |
          snapshot | 100 old --vmstate 1 |
          guest restore | 101 pbs:backup/ct/101/t --force | 101 --backup pbs:backup/ct/101/t
          guest restore | pbs:backup/vm/100/t 200 | 100 --backup pbs:backup/vm/100/t --as 200
          guest restore | 200 --backup pbs:backup/vm/100/t --start |
          storage add | nfs nas --server a | nas --server a type=nfs
          storage add | nas type=nfs |
          backup-job add | --all 1 --id weekly | weekly --all 1
          permission add | /vms/101 -user eva@pve -role A | eva@pve:/vms/101 --roles A
          """)
  void anArgumentIsOnlyRewrittenIfItKeepsItsMeaning(String command, String typed, String meant) {
    assertThat(ProxmoxArguments.translate(command, List.of(typed.split(" "))))
        .containsExactly((meant == null ? typed : meant).split(" "));
  }
}
