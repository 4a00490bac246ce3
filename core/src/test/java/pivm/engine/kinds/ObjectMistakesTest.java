package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.manifest.Finding;

/** The mistakes in an object's entry that show without a cluster. */
class ObjectMistakesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          datacenter-options | 'http_proxy': 'https://me:hunter2@proxy' | http_proxy_login
          datacenter-options | 'next-id': 'lower=2000000' | above it
          datacenter-options | 'mac_prefix': '01:02' | must be even
          datacenter-options | 'crs': 'ha-auto-rebalance-margin=5' | requires the part 'ha-auto-rebalance'
          node-options | 'id': '*', 'timezone': 'Vienna' | Europe/Vienna
          node-dns | 'id': '*', 'search': 'a.example,b.example' | a space between
          node-dns | 'id': '*', 'dns1': null, 'dns2': '::1' | renumber
          node-dns | 'id': '*', 'dns1': '0::1', 'dns2': '::1' | same as dns1
          hosts-entries | 'id': '*/FD00:0::1', 'names': 'a'}, {'id': '*/fd00::1', 'names': 'a' | declared twice
          hosts-entries | 'id': '*/10.0.0.1', 'names': 'a_b' | not a host name
          package-sources | 'id': '*/test', 'state': 'absent' | can't remove a source
          notification-targets | 'id': 'mail-to-root', 'state': 'absent' | built-in
          notification-targets | 'id': 'hook', 'header': 'Authorization: Bearer hunter2' | secrets.NAME
          notification-targets | 'id': 'hook', 'url': 'https://me:hunter2@host' | without a user
          notification-targets | 'id': 'hook', 'url': 'https://host/a?token=hunter2&b' | token={{ secrets.NAME }}&b
          notification-targets | 'id': 'mail', 'type': 'smtp', 'server': 'mx:25' | without a port
          notification-matchers | 'id': 'mm', 'match-severity': ['error', 'warning'] | "error,warning"
          notification-matchers | 'id': 'mm', 'match-calendar': '22:00-6:00' | invert-match
          notification-matchers | 'id': 'mm', 'match-field': 'regex:type=(?!a)' | no lookaround
          sysctls | 'id': 'pve-1/net/bridge/bridge-nf-call-iptables', 'value': 0 | firewall sets this
          kernel-args | 'id': 'pve-1/intel_iommu', 'value': 'on iommu=pt' | second argument
          kernel-modules | 'id': 'pve-1/vfio-pci', 'options': 'ids=10de:2204, 10de:1aef' | spaces only between
          kernel-args | 'id': 'pve-1/root', 'value': '/dev/sda' | whether the node boots
          kernel-args | 'id': 'pve-1/x', 'value': '$(id)' | letters, digits
          node-files | 'id': 'pve-1/etc/pve/user.cfg', 'text': 'a' | Proxmox owns it
          node-files | 'id': 'pve-1/etc/a/../hosts', 'text': 'a' | the rest of its path
          node-files | 'id': 'pve-1/etc/a', 'source': '../a' | inside the manifest folder
          node-files | 'id': 'pve-1/etc/a', 'text': 'a', 'service': 'pve-guests' | disturbs guests
          node-files | 'id': 'pve-1/etc/network/interfaces.d/a', 'text': 'post-up a' | /etc/network/if-up.d
          storages | 'id': 'local', 'path': '/elsewhere' | path is /var/lib/vz and can't be changed in Proxmox
          storages | 'id': 'local', 'content': ['ISO'] | content includes 'ISO', which is not one of
          storages | 'id': 'local', 'prune_backups': 'keep-last=1' | did you mean prune-backups?
          storages | 'id': '../access/users' | id is '../access/users'
          pools | 'id': 'pivm-lock-1', 'state': 'absent' | PIVM uses this name itself
          pools | 'id': 'a'}, {'id': 'a' | declared twice
          backup-jobs | 'id': 'j1', 'all': true, 'vmid': 101 | selects guests in more than one way
          backup-jobs | 'id': 'j1', 'vmid': ['web'] | 'web', which is not a VMID
          storages | 'id': 'local', 'nodes': ['pve-1'] | every node has the storage local
          storages | 'id': 'local', 'state': 'absent' | Proxmox always has the storage local
          """)
  void areRefusedWithTheRightForm(String word, String fields, String advice) {
    ClusterCollection row = ClusterCollections.get(word);
    String text = (row.isOnly() ? "{'%s': {%s}}" : "{'%s': [{%s}]}").formatted(row.list(), fields);

    List<Finding> findings = CollectionReader.read(row, "", text.replace('\'', '"')).findings();

    assertThat(findings.stream().filter(Finding::isError).toList().toString()).contains(advice);
    assertThat(findings.toString()).doesNotContain("hunter2");
  }
}
