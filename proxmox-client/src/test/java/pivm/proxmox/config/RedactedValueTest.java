package pivm.proxmox.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
          env  | DB_PW=hunter                              | DB_PW=(hidden)
          entrypoint | db --password hunter --port 1       | db --password (hidden) --port 1
          entrypoint | db --password-file /a --token -v    | db --password-file /a --token -v
          net0 | virtio,bridge=vmbr0                       | virtio,bridge=vmbr0
          """)
  void whatIsHandedOnShowsNoPassword(String key, String value, String shown) {
    assertThat(RedactedValue.of(key, value)).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mount.cifs: //nas/a -o username=me,password=s3cret,vers=3",
        "DB_PASSWORD=\"two s3cret words\"",
        "  password: s3cret",
        "PrivateKey = s3cret+lXXJte14tji3zl=",
        "tailscale up --authkey=tskey-s3cret",
        "auth_key: s3cret",
        "psk=s3cret",
        "echo 'root:s3cret' | chpasswd",
        "[smtp.example.org]:587 me@example.org:s3cret",
        "curl -u me:s3cret https://example.org",
        "backup --password s3cret",
        "Authorization: Bearer s3cret0123456789",
        "CRON[4]: CMD (curl https://api.telegram.org/bot123:s3cret0123456789abcdefghijkl/send)",
        "root:$6$salt$s3cret0123456789abcdefghijkl:19000",
        "-----BEGIN OPENSSH PRIVATE KEY-----\ns3cret\n-----END OPENSSH PRIVATE KEY-----"
      })
  void secretsInLogsAndFilesAreMasked(String text) {
    assertThat(RedactedValue.ofLines(text)).doesNotContain("s3cret").contains(RedactedValue.HIDDEN);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sshd[9]: Failed password for root from 10.0.0.9 port 50000 ssh2",
        "kernel: Out of memory: Killed process 1234 (kvm) total-vm:4194304kB",
        "deb https://download.docker.com/linux/debian trixie stable",
        "PasswordAuthentication no"
      })
  void ordinaryLinesStay(String line) {
    assertThat(RedactedValue.ofLine(line)).isEqualTo(line);
  }
}
