package pivm.proxmox.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "mount.cifs: //nas/a -o username=me,password=s3cret,vers=3",
        "DB_PASSWORD=\"two s3cret words\"",
        "  password: s3cret",
        "admin password: two s3cret words",
        "the password: s3cret",
        "**Token**: s3cret",
        "Password:\ns3cret",
        "The password is s3cret.",
        "pw s3cret",
        "Login: admin / s3cret",
        "| user | password |\n| --- | --- |\n| admin | s3cret |",
        "| password | s3cret |",
        "{\"description\": \"Wiki\\npassword: a s3cret\", \"cores\": 2}",
        "{\"password\": \"a \\\" s3cret\"}",
        "PASS=a,s3cret",
        "[\"password=two s3cret words\"]",
        "\"db --env PASS=a\\\"s3cret\"",
        "postgres://me:s3cret@db/wiki",
        "https://chat.example.org/in/s3cret0123456789abcdefghijkl",
        "https://discord.com/api/webhooks/1/s3cret",
        "ghp_s3cret0123456789abcdefghijkl",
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
  void secretsInNotesLogsAndFilesAreMasked(String text) {
    assertThat(SecretText.masked(text)).doesNotContain("s3cret").contains(RedactedValue.HIDDEN);
    assertThat(SecretText.isIn(SecretText.masked(text))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sshd[9]: Failed password for root from 10.0.0.9 port 50000 ssh2",
        "kernel: Out of memory: Killed process 1234 (kvm) total-vm:4194304kB",
        "deb https://download.docker.com/linux/debian trixie stable",
        "PasswordAuthentication no",
        "sudo: ALL=(ALL) NOPASSWD:ALL",
        "\"password\": {\"secret\": \"env:NAS\"}",
        "password=env:NAS",
        "TOKEN=$1",
        "The token pivm@pve!laptop expires soon",
        "PIVM can't read the secret: that variable is not set",
        "https://chat.example.org/hooks/{{ secrets.token }}",
        "https://example.org/how-to-install-a-wiki-on-debian-13",
        "https://factory.talos.dev/image/376567988ad370138ad8b2698212367b8edcb69b/v1.9/metal.iso"
      })
  void ordinaryLinesStay(String line) {
    assertThat(SecretText.masked(line)).isEqualTo(line);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          What=/dev/disk/by-uuid/5b1f7c2e-93ad-4e60-8c11-7d2a64f0b9e3 ; false
          What=UUID=5b1f7c2e-93ad-4e60-8c11-7d2a64f0b9e3              ; false
          send 5b1f7c2e-93ad-4e60-8c11-7d2a64f0b9e3                   ; true
          - ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOo   ; false
          mkdir -pv /srv/a                                            ; false
          iptables -P INPUT DROP                                      ; false
          mysql -uroot -psesame                                       ; true
          password sesame                                             ; true
          echo sesame | passwd --stdin root                           ; true
          root:sesame                                                 ; true
          MONITOR ups@localhost 1 mon sesame primary                  ; true
          s3cretlXXJte14tji3zlMNq0hd2rYUIgJBgB3fBmk=                  ; true
          proxy_pass http://192.0.2.1:8080                            ; false
          fastcgi_pass unix:/run/php/php8.4-fpm.sock                  ; false
          uwsgi_pass 127.0.0.1:3031                                   ; false
          grpc_pass grpc://backend                                    ; false
          PROXY_PASS=sesame                                           ; true
          proxy_pass = sesame                                         ; true
          - redis:7                                                   ; false
          - postgres:16.4-alpine                                      ; false
          - nginx:latest                                              ; false
          - "localhost:9090"                                          ; false
          root:100000:65536                                           ; false
          sudo:x:27:anna                                              ; false
          - root:1234                                                 ; true
          - anna:7sesame                                              ; true
          passwd: files systemd                                       ; false
          password [success=1] pam_unix.so                            ; false
          password required pam_permit.so                             ; false
          find /srv -print0                                           ; false
          upscmd -u admin -p sesame ups beeper.off                    ; true
          packages: [git]                                             ; false
          """)
  void aFilesSecretsNeedNoName(String line, boolean secret) {
    assertThat(SecretText.isInFile(line)).isEqualTo(secret);
    assertThat(SecretText.maskedFile(line).equals(line)).isNotEqualTo(secret);
  }

  @Test
  void anUnclosedCertificateEndsAtTheNextOne() {
    String begin = "-----BEGIN CERTIFICATE-----\n";
    String whole = begin + "Ab1".repeat(21) + "\n-----END CERTIFICATE-----\n";

    assertThat(SecretText.isInFile(whole)).isFalse();
    assertThat(SecretText.isInFile(begin + "password=sesame\n" + whole)).isTrue();
  }
}
