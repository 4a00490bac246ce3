package pivm.proxmox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The same words mean the same, whether a call or a task says them. */
class ProxmoxMessagesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "can't lock file '/var/lock/qemu-server/lock-100.conf' - got timeout|LOCKED|WAIT",
        "trying to acquire cfs lock 'storage-x' ...cfs-lock 'storage-x' error: got lock request"
            + " timeout|LOCKED|WAIT",
        "CT is locked (snapshot-delete)|LOCKED|WAIT",
        "unable to open file '/etc/pve/nodes/a/lxc/123.conf.tmp.9' - Permission"
            + " denied|NO_QUORUM|WAIT",
        "can't create '/etc/pve/priv/lock/x': Permission denied|NO_QUORUM|WAIT",
        "cluster not ready - no quorum?|NO_QUORUM|WAIT",
        "detected modified configuration - file changed by other user? Try again.|CHANGED|RETRY",
        "hotplug problem - error on hot-unplugging device 'scsi1'|NOT_LIVE|PERSON",
        "snapshot name 'pre_automation_backup' already used|EXISTS|PERSON",
        "Configuration file 'nodes/a/qemu-server/100.conf' does not exist|MISSING|PERSON",
        "VM quit/powerdown failed - got timeout|TRANSIENT|RETRY",
        "got no worker upid - start worker failed|TRANSIENT|RETRY",
        "container did not stop|OTHER|PERSON",
        "command 'mount /dev/x' failed: Permission denied|OTHER|PERSON",
      })
  void theWordsDecide(String words, ProxmoxMessages refusal, ProxmoxException.Remedy remedy) {
    assertThat(ProxmoxMessages.of(words)).isEqualTo(refusal);
    assertThat(ProxmoxErrors.taskFailed(null, words).remedy()).isEqualTo(remedy);
    assertThat(ProxmoxErrors.of(ApiCall.post("/x"), 500, words, Map.of()).remedy())
        .isEqualTo(remedy);
  }
}
