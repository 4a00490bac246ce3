package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.plan.EffectTable;
import pivm.engine.model.plan.EffectTable.When;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

class EffectTableTest {
  private static final String PAGE = "docs/guides/guest-settings.md";
  private static final String HEAD = "| guest | change | it has it |\n";

  /** The expectations were measured inside real guests; those for VLANs are from the sources. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          net0 | ip=10.0.0.5/24,gw=10.0.0.1 | ip=10.0.0.6/24,gw=10.0.0.1 | AT_ONCE
          net0 | ip=10.0.0.5/24 | ip=10.0.0.5/24,hwaddr=BC:24:11:00:00:02,tag=5 | AT_ONCE
          net0 | ip=manual | ip=10.0.0.5/24,gw=10.0.0.1 | AT_ONCE
          net0 | ip=dhcp | ip=dhcp,firewall=1,link_down=1,ip6=fd00::5/64 | AT_ONCE
          net0 | ip=dhcp | | AT_ONCE
          net1 | | ip=10.1.0.5/24 | AT_ONCE
          net0 | ip=10.0.0.5/24 | ip=10.0.0.5/25 | AT_ONCE
          net0 | ip6=fd00::5/64 | ip6=fd00::6/56,gw6=fd00::1 | AT_ONCE
          net0 | ip6=fd00::5/64,gw6=fe80::1 | ip6=fd00::6/64,gw6=fe80::1 | AT_ONCE
          net0 | ip6=fd00::5/64 | ip6=fd00:0::5/56 | WITHHELD
          net0 | ip6=fd00::5/64 | ip6=fd00::5/64,gw6=FE80::1 | WITHHELD
          net0 | ip6=fd00::5/64,gw6=fe80::1 | ip6=fd00::5/64,gw6=fe80::1,name=b | WITHHELD
          net0 | ip=10.0.0.5/24 | ip=dhcp | WITHHELD
          net0 | ip=dhcp | ip=10.0.0.5/24 | WITHHELD
          net0 | ip=dhcp | ip=manual | WITHHELD
          net0 | ip=dhcp | ip=dhcp,tag=5 | WITHHELD
          net0 | ip=dhcp | ip=dhcp,hwaddr=BC:24:11:00:00:02 | WITHHELD
          net0 | ip=dhcp | ip=dhcp,host-managed=1 | WITHHELD
          net0 | ip=dhcp | ip=dhcp,ip6=dhcp | WITHHELD
          net0 | ip=manual | ip=manual,hwaddr=BC:24:11:00:00:02 | WITHHELD
          net0 | ip=manual,gw=10.0.0.1 | ip=10.0.0.5/24,gw=10.0.0.1 | WITHHELD
          net1 | | ip=dhcp | WITHHELD
          net1 | | ip=10.1.0.5/24,gw=10.1.0.1 | WITHHELD
          net0 | ip=10.0.0.5/24 | ip=10.0.0.6/24,mtu=1400 | WITHHELD
          net0 | ip=dhcp | ip=dhcp,mtu=1400 | STORED
          net10 | ip=dhcp | | PENDING
          """)
  void aContainersCard(String key, @Nullable String from, @Nullable String to, When when) {
    var config = GuestConfig.of(GuestType.LXC, new TreeMap<>(Map.of("net0", "name=a,ip=dhcp")));

    assertThat(when(config, key, from, to)).isEqualTo(when);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          debian | ip=10.0.0.5/24 | name=b | NEVER
          alpine | ip=dhcp | name=b | NEVER
          debian | ip=10.0.0.5/24,gw=10.0.0.1 | name=b | WITHHELD
          debian | ip=10.0.0.5/24 | name=b,ip=manual | AT_ONCE
          ubuntu | ip=10.0.0.5/24 | name=b | AT_ONCE
          """)
  void aCardWithoutAddressesMayKeepThemInItsOwnFiles(
      String system, String from, String to, When when) {
    var config =
        GuestConfig.of(
            GuestType.LXC, new TreeMap<>(Map.of("ostype", system, "net0", "name=a,ip=dhcp")));

    assertThat(when(config, "net1", "name=b," + from, to)).isEqualTo(when);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name | a | b | STORED | AT_ONCE
          ipconfig0 | ip=dhcp | ip=10.0.0.5/24 | STORED | STORED
          net0 | virtio=BC:24:11:00:00:01 | virtio=BC:24:11:00:00:02 | WITHHELD | AT_ONCE
          net1 | virtio=BC:24:11:00:00:01 | virtio=BC:24:11:00:00:02 | AT_ONCE | AT_ONCE
          cicustom | | vendor=local:snippets/a.yaml | AT_CREATION | AT_CREATION
          cicustom | | user=local:snippets/a.yaml | STORED | STORED
          cores | 1 | 2 | PENDING | PENDING
          nameserver | | 10.0.0.1 | NEVER | STORED
          scsi0 | local:a,serial=a | local:a,serial=A | STORED | STORED
          scsi0 | local:a | local:a,wwn=0x5000000000000001 | STORED | STORED
          virtio0 | local:a | local:a,werror=stop,mbps=5 | STORED | STORED
          sata0 | local:a,rerror=stop | local:a | STORED | STORED
          scsi0 | local:a | local:a,serial=a,ssd=1 | PENDING | PENDING
          scsi0 | local:a | local:b,serial=a | AT_ONCE | AT_ONCE
          scsi0 | local:a | local:a,mbps=5,backup=0 | AT_ONCE | AT_ONCE
          """)
  void aVmWithAndWithoutCloudInit(
      String key, @Nullable String from, String to, When with, When without) {
    var values = new TreeMap<>(Map.of("ipconfig0", "ip=dhcp"));
    assertThat(when(GuestConfig.of(GuestType.QEMU, values), key, from, to)).isEqualTo(without);
    values.put("ide2", "local-lvm:vm-100-cloudinit,media=cdrom");
    assertThat(when(GuestConfig.of(GuestType.QEMU, values), key, from, to)).isEqualTo(with);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ip=dhcp | ,gw=10.1.0.1 | '' | WITHHELD
          ip=dhcp | '' | ,gw=10.1.0.1 | WITHHELD
          ip=10.0.0.5/24,gw=10.0.0.1 | ,gw=10.1.0.1 | ,gw=10.1.0.2 | WITHHELD
          ip=dhcp | ,gw=10.1.0.1 | ,gw=10.1.0.1,name=b | WITHHELD
          ip6=auto | '' | ,gw6=fd00::1 | WITHHELD
          ip=10.0.0.5/24 | ,gw=10.1.0.1 | '' | WITHHELD
          ip=10.0.0.5/24 | ,gw=10.1.0.1 | ,gw=10.1.0.2 | AT_ONCE
          ip=dhcp | '' | ,gw6=fd00::1 | AT_ONCE
          ip=dhcp | ,gw=10.1.0.1 | ,gw=10.1.0.1,firewall=1 | AT_ONCE
          """)
  void aGatewayBesideAnotherCard(String other, String from, String to, When when) {
    String card = "ip=10.1.0.5/24";
    var values = new TreeMap<>(Map.of("net0", other, "net1", card + from));

    assertThat(when(GuestConfig.of(GuestType.LXC, values), "net1", card + from, card + to))
        .isEqualTo(when);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sshkeys | ssh-rsa%20AAAAb%2Fc%20anna | | true
          sshkeys | ssh-rsa%20AAAAb%2Fc%20anna | ssh-rsa%20AAAAb%2Fd%20anna | true
          sshkeys | ssh-rsa%20AAAAb%2Fc%20anna | ssh-rsa%20AAAAd%0Assh-rsa%20AAAAb%2Fc%20ann | false
          ciuser | anna | ben | true
          ciuser | | ben | false
          cipassword | a | | true
          cipassword | a | b | false
          """)
  void aVmKeepsAnOldLogin(String key, @Nullable String from, @Nullable String to, boolean keeps) {
    var values = new TreeMap<>(Map.of("ide2", "local-lvm:vm-100-cloudinit,media=cdrom"));
    var row = EffectTable.row(GuestConfig.of(GuestType.QEMU, values), key, from, to);

    assertThat(Objects.requireNonNull(row).why().contains("still works")).isEqualTo(keeps);
  }

  @ParameterizedTest
  @CsvSource({
    "meta=local:snippets/m.yaml, ipconfig0, NEVER",
    "meta=local:snippets/m.yaml, cipassword, NEVER",
    "meta=local:snippets/m.yaml, name, STORED",
    "meta=local:snippets/m.yaml, cicustom, STORED",
    "vendor=local:snippets/v.yaml, ipconfig0, STORED"
  })
  void customMetaDataKeepTheInstanceId(String files, String key, When when) {
    var values =
        new TreeMap<>(Map.of("ide2", "local-lvm:vm-100-cloudinit,media=cdrom", "cicustom", files));

    assertThat(when(GuestConfig.of(GuestType.QEMU, values), key, "meta=a", "meta=b"))
        .isEqualTo(when);
  }

  private static When when(
      GuestConfig config, String key, @Nullable String from, @Nullable String to) {
    return Objects.requireNonNull(EffectTable.row(config, key, from, to)).when();
  }

  @Test
  void theManualShowsTheTable() throws IOException {
    var table = new StringBuilder(HEAD + "| --- | --- | --- |\n");
    for (EffectTable.Row row : EffectTable.rows()) {
      String guest = row.type() == null ? "both" : row.type() == GuestType.LXC ? "container" : "VM";
      String when =
          switch (row.when()) {
            case AT_ONCE -> "at once";
            case PENDING -> "after a restart; pending in Proxmox";
            case STORED -> "after a restart; shown at once";
            case WITHHELD -> "after a restart; waits in the entry";
            case NEVER -> "never";
            case AT_CREATION -> "only at its creation";
          };
      String rest = row.lasts() ? ": " + row.why() : "";
      table.append("| %s | %s | %s |\n".formatted(guest, row.change(), when + rest));
    }
    String page = Files.readString(Path.of("..", PAGE));
    assertThat(page).contains(HEAD);
    GeneratedFile.expect(
        PAGE,
        page.replaceFirst(
            "\\Q" + HEAD + "\\E(\\|.*\n)*", Matcher.quoteReplacement(table.toString())));
  }
}
