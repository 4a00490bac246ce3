package pivm.engine.procedures.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.PivmException;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.notification.NotificationRows;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.secret.AgeFile;
import pivm.engine.store.secret.AgeKey;
import pivm.proxmox.GuestType;

class KitFileTest {
  private static final AgeKey KEY = AgeKey.fresh();
  @TempDir Path folder;

  private static Kit kit(int format, Instant at) {
    return new Kit(
        new KitSummary(
            format,
            at,
            "9.9",
            "AB:CD:EF:01:23:45:67",
            "my lab",
            KEY.recipient(),
            true,
            List.of(new KitSummary.Member("pve-1", "192.0.2.1")),
            List.of(),
            null,
            List.of(),
            List.of(),
            List.of()),
        new KitFiles());
  }

  private static Kit open(byte[] file) {
    return Kit.open("k", file, List.of(AgeKey.fresh(), KEY));
  }

  @Test
  void contentOfAnyLengthComesBack() {
    // 65352 bytes make a file that is as long as one encrypted chunk.
    for (int size : List.of(0, 1, 65351, 65352, 65353, 65535, 65536, 65537, 131072)) {
      byte[] content = new byte[size];
      new Random(size).nextBytes(content);
      assertThat(AgeFile.decrypt(AgeFile.encrypt(content, List.of(KEY.recipient())), KEY))
          .isEqualTo(content);
    }
  }

  @Test
  void ageAndTarOpenIt() throws Exception {
    Kit kit = kit(1, Instant.EPOCH);
    String name = "manifests/" + "long name/".repeat(30) + "file";
    kit.files().put(name, "line\n".repeat(40_000));
    String script = "manifests/" + "ü".repeat(50) + ".sh";
    kit.files().put(script, new byte[0], true);
    KitFiles read = open(kit.encrypt()).files();
    assertThat(read.text(name)).hasSize(200_000);
    assertThat(List.of(name, script)).filteredOn(read::isExecutable).containsExactly(script);
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/age")), "age isn't installed");
    Files.write(folder.resolve("kit"), kit.encrypt());
    Files.writeString(folder.resolve("key"), KEY.secret());
    assertThat(
            new ProcessBuilder("sh", "-c", "age -d -i key kit | tar x")
                .directory(folder.toFile())
                .start()
                .waitFor())
        .isZero();
    assertThat(folder.resolve(name)).hasContent(kit.files().text(name));
    assertThat(List.of(name, script))
        .map(one ->
            PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve(one))))
        .containsExactly("rw-------", "rwx------");
  }

  @Test
  void everyDamageIsNoticed() {
    Kit kit = kit(1, Instant.EPOCH);
    kit.files().put("large", "x".repeat(70_000));
    byte[] file = kit.encrypt();
    int firstChunkEnd = 168 + 16 + 65552;
    IntStream.concat(
            IntStream.of(0, 30, 60, 100, 150, 170, firstChunkEnd, file.length - 1),
            new Random(1).ints(20, 200, file.length))
        .forEach(at -> {
          assertThatThrownBy(() -> open(Arrays.copyOf(file, at)))
              .hasMessageContaining("damaged or incomplete");
          byte[] changed = file.clone();
          changed[at] ^= 4;
          assertThatThrownBy(() -> open(changed)).isInstanceOf(PivmException.class);
        });
  }

  @Test
  void otherFilesAndKeysAreNamedAsSuch() {
    assertThatThrownBy(() -> open(kit(2, Instant.EPOCH).encrypt()))
        .hasMessageContaining("Install PIVM 9.9");
    assertThatThrownBy(() -> open(AgeFile.encrypt(new byte[] {1}, List.of(KEY.recipient()))))
        .hasMessageContaining("is not a kit");
    assertThatThrownBy(
            () -> Kit.open("k", kit(1, Instant.EPOCH).encrypt(), List.of(AgeKey.fresh())))
        .hasMessageContaining("This key doesn't open");
    assertThat(List.of("../a", "/a", "a/../../b", "manifests/.git/config"))
        .noneMatch(KitFiles::isSafe);
  }

  @Test
  void theKeyIsReadAsPeopleKeepIt() {
    String key = KEY.secret();
    for (String text :
        List.of(
            "# " + KEY.recipient() + "\r\n" + key + " # safe\r\n",
            key.toLowerCase(Locale.ROOT),
            key.replaceAll(".{4}", "$0 "),
            key.replaceAll(".{30}", "$0\n\t"),
            key.replace('0', 'O').replace('L', '1'),
            "The key, AGE-SECRET-KEY-1...:\n" + key)) {
      assertThat(OfflineKey.parse(text)).extracting(AgeKey::secret).containsExactly(key);
    }
    assertThatThrownBy(() -> OfflineKey.parse(key.substring(0, 70)))
        .hasMessageContaining("54 of 58");
    assertThatThrownBy(
            () -> OfflineKey.parse(key.substring(0, 73) + (key.endsWith("Q") ? "P" : "Q")))
        .hasMessageContaining("typing error");
    assertThatThrownBy(() -> OfflineKey.parse(KEY.recipient())).hasMessageContaining("public key");
  }

  @Test
  void aKitOnlyDisplacesItsLikeAndLeavesSomeDaysAndMonths() {
    List<String> others =
        List.of(
            "notes.txt",
            "pivm-kit-my-lab-000000000000-20200101T000000Z.tar.age",
            "pivm-kit-my-lab-abcdef012345-20200101T000000Z-token.tar.age");
    List<String> files = new ArrayList<>(others);
    for (int hour = 0; hour < 100 * 24; hour += 6) {
      KitName name =
          KitName.of(kit(1, Instant.parse("2026-01-01T00:00:00Z").plus(Duration.ofHours(hour))));
      files.add(name.file());
      files.removeAll(name.displaced(files, 2));
    }
    assertThat(files).containsAll(others);
    assertThat(files.subList(3, files.size()))
        .map(file -> file.substring(33, 40))
        .containsExactly("0228T18", "0331T18", "0409T18", "0410T12", "0410T18");
  }

  @Test
  void aServerInTheClusterIsARisk() throws IOException {
    Kit kit = kit(1, Instant.EPOCH);
    var guest = new Kit.KeptGuest(120, GuestType.LXC, "nas", "pve-1", "running", false, null);
    kit.files().put(Kit.GUESTS, RecordCodec.COMMON.json(List.of(guest)));
    kit.files().put(guest.configFile(), "net0: name=eth0,ip=192.0.2.20/24,gw=192.0.2.2\n");
    var risk = new DestinationRisk(kit, true);
    assertThat(risk.of(KitDestination.parse("me@192.0.2.1:kits", folder))).contains("node pve-1");
    assertThat(risk.of(KitDestination.parse("ssh://192.0.2.20:23/kits", folder)))
        .contains("guest 120");
    assertThat(risk.of(KitDestination.parse("192.0.2.2:", folder))).isNull();
    for (String wrong : List.of("s3://bucket/kits", "-o:x", "/a\nb", "~/kits")) {
      assertThatThrownBy(() -> KitDestination.parse(wrong, folder))
          .hasMessageContaining("not a place");
    }
  }

  @Test
  void eachServiceGetsItsOwnSecret() {
    Kit kit = kit(1, Instant.EPOCH);
    kit.files().put("pve/priv/realm/ad.pw", "bind me\n");
    kit.files()
        .put(
            "pve/priv/notifications.cfg",
            "smtp: mail\n\nsmtp: mail2\n\tpassword two words\n\nwebhook: chat\n\tsecret name=key,value=YWJj\n");
    var secrets = new ServiceSecrets(kit);
    assertThat(secrets.of(AccessRows.REALMS, "ad", "password")).isEqualTo("bind me");
    assertThat(secrets.of(NotificationRows.TARGETS, "mail", "password")).isEmpty();
    assertThat(secrets.of(NotificationRows.TARGETS, "mail2", "password")).isEqualTo("two words");
    assertThat(secrets.of(NotificationRows.TARGETS, "chat", "secret.key")).isEqualTo("abc");
  }

  @Test
  void aKitFromBeforeUndeclaredPartsHasNone() {
    Kit kit = kit(1, Instant.EPOCH);
    assertThat(UndeclaredParts.of(kit)).isEqualTo(new UndeclaredParts(List.of(), new TreeMap<>()));
    assertThat(
            RecordCodec.COMMON.read(
                KitSummary.class, RecordCodec.COMMON.write(kit.summary()).without("provided")))
        .isEqualTo(kit.summary());
  }

  @Test
  void anEndlessChainOfLongNamesIsNoKit() {
    var files = new KitFiles();
    files.put("long/".repeat(30) + "name", "");
    byte[] longName = TarFile.write(files, Instant.EPOCH);
    var chain = new ByteArrayOutputStream();
    IntStream.range(0, 20_000).forEach(_ -> chain.write(longName, 0, 1024));

    assertThatThrownBy(() -> open(AgeFile.encrypt(chain.toByteArray(), List.of(KEY.recipient()))))
        .hasMessageContaining("is not a kit");
  }
}
