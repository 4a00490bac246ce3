package pivm.engine.observe.inside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static pivm.engine.observe.inside.LocalGuests.guest;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.manifests.SafeFile;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell.Command;
import pivm.proxmox.GuestType;

/** The script for files, run by a real shell. */
@Tag("user")
class InsideFileTest {
  private static final GuestLocation CONTAINER = guest(GuestType.LXC);

  @TempDir Path folder;
  private Path etc;
  private LocalGuests guests;

  @BeforeEach
  void start() throws Exception {
    guests = new LocalGuests(folder);
    etc = Files.createDirectory(folder.resolve("e t'c"));
  }

  private InsideFile at(Path path) {
    return new InsideFile(guests.shell(), path.toString(), "-name");
  }

  private String write(Path path, String sent, String announced, String expected) throws Exception {
    String present = expected.equals(InsideFile.NONE) ? expected : TextDigest.of(expected, 32);
    List<String> words = at(path).writing(TextDigest.of(announced, 32), 0750, List.of(present));
    return guests.shell().run(CONTAINER, new Command(words, sent, null)).errors();
  }

  private static String mode(Path file) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @ParameterizedTest
  @EnumSource(GuestType.class)
  void aFileIsReadWholeAndChecked(GuestType type) throws Exception {
    byte[] bytes = new byte[(8 << 20) + 5];
    new Random(1).nextBytes(bytes);
    InsideFile files = at(Files.write(etc.resolve("a\\b"), bytes));
    InsideFile.Facts facts = Objects.requireNonNull(files.facts(guest(type)));
    var out = new ByteArrayOutputStream();

    files.read(guest(type), facts, out);
    assertThat(TextDigest.of(out.toByteArray(), 32)).isEqualTo(TextDigest.of(bytes, 32));

    Files.writeString(Path.of(files.path()), "other");
    assertThatThrownBy(() -> files.read(guest(type), facts, out)).hasMessageContaining("checksum");
  }

  @Test
  void aReplacedFileKeepsItsModeAndItsLink() throws Exception {
    Path file = Files.writeString(etc.resolve("motd"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);

    assertThat(write(link, "new", "new", "old")).isEmpty();
    assertThat(write(etc, "more", "more", InsideFile.NONE)).isEmpty();

    assertThat(link).isSymbolicLink().hasContent("new");
    assertThat(mode(file)).isEqualTo("rw-r-----");
    assertThat(mode(etc.resolve("-name"))).isEqualTo("rwxr-x---");
  }

  @Test
  void aTornOrOvertakenCopyLeavesNothingBehind() throws Exception {
    Path file = Files.writeString(etc.resolve("motd"), "old");

    assertThat(write(file, "ne", "new", "old")).contains("has changed on its way");
    assertThat(write(file, "new", "new", "older")).contains("isn't as it was");
    assertThat(write(file, "new", "new", InsideFile.NONE)).contains("isn't as it was");
    assertThat(write(etc.resolve("a/b"), "new", "new", "old")).contains("there is no folder");

    assertThat(file).hasContent("old");
    assertThat(etc.toFile().list()).containsExactly("motd");
  }

  /** A pipe stands for a device, such as the /dev/null to which a masked unit leads. */
  @Test
  void whatIsNoOrdinaryFileStaysEvenBehindALink() throws Exception {
    Path pipe = etc.resolve("pipe");
    new ProcessBuilder("mkfifo", "-m", "666", pipe.toString()).start().waitFor();

    for (Path path : List.of(pipe, Files.createSymbolicLink(etc.resolve("link"), pipe))) {
      assertThat(write(path, "new", "new", InsideFile.NONE)).contains("is no ordinary file");
      assertThatThrownBy(() -> SafeFile.write(path, "new"))
          .hasMessageContaining("no ordinary file");
    }

    assertThat(Files.isRegularFile(pipe)).isFalse();
    assertThat(mode(pipe)).isEqualTo("rw-rw-rw-");
  }

  @Test
  void aFileOfTheKernelIsNotCopiedAsEmpty() {
    assertThatThrownBy(() -> at(Path.of("/proc/version")).facts(CONTAINER))
        .hasMessageContaining("has no size");
  }

  @Test
  void aGuestCannotSendMoreThanItHasAnnounced() throws Exception {
    InsideFile files = at(Files.writeString(etc.resolve("motd"), "old"));
    InsideFile.Facts facts = Objects.requireNonNull(files.facts(CONTAINER));
    guests.attach("exec yes");
    var out = new ByteArrayOutputStream();

    assertThatThrownBy(() -> files.read(CONTAINER, facts, out)).hasMessageContaining("sends more");
    assertThat(out.size()).isLessThan(4);
  }
}
