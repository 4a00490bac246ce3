package pivm.proxmox.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactedValueTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          args | -object secret,id=s0,data=hunter,,2 -S    | -object secret,id=s0,data=(hidden) -S
          args | -vnc 0.0.0.0:1,password-secret=hunter     | -vnc 0.0.0.0:1,password-secret=(hidden)
          args | -iscsi user=me,password=hunter -cpu host  | -iscsi user=me,password=(hidden) -cpu host
          args | -drive file=https://me:hunter@host/x.img  | -drive file=https://me:(hidden)@host/x.img
          args | -fw_cfg name=opt/key,string=hunter        | -fw_cfg name=opt/key,string=(hidden)
          args | -device vfio-pci,host=01:00.0             | -device vfio-pci,host=01:00.0
          env  | MYSQL_ROOT_PASSWORD=hunter                | MYSQL_ROOT_PASSWORD=(hidden)
          env  | CACHE=redis://:hunter@host                | CACHE=redis://:(hidden)@host
          env  | TS_AUTHKEY=hunter                         | TS_AUTHKEY=(hidden)
          env  | PING=https://hc-ping.com/hunter           | PING=https://hc-ping.com/(hidden)
          env  | DB_PW=hunter                              | DB_PW=(hidden)
          entrypoint | db --password hunter --port 1       | db --password (hidden) --port 1
          entrypoint | db --password-file /a --token -v    | db --password-file /a --token -v
          net0 | virtio,bridge=vmbr0                       | virtio,bridge=vmbr0
          """)
  void whatIsHandedOnShowsNoPassword(String key, String value, String shown) {
    assertThat(RedactedValue.of(key, value)).isEqualTo(shown);
  }
}
