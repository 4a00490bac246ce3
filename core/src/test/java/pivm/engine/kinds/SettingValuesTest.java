package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionReader;
import pivm.engine.kinds.datacenter.ClusterCollections;

/** The values of options, notifications and node settings that Proxmox would refuse or change. */
class SettingValuesTest {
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
          node-dns | 'id': '*', 'search': 'a.example b.example' | one domain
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
          """)
  void areRefusedWithTheRightForm(String word, String fields, String advice) {
    ClusterCollection row = ClusterCollections.get(word);
    String text = (row.isOnly() ? "{'%s': {%s}}" : "{'%s': [{%s}]}").formatted(row.list(), fields);

    assertThat(CollectionReader.read(row, "", text.replace('\'', '"')).findings().toString())
        .contains(advice)
        .doesNotContain("hunter2");
  }
}
