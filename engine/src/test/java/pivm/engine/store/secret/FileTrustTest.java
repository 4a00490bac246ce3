package pivm.engine.store.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.engine.model.manifest.SecretReference;

@Tag("user")
class FileTrustTest {
  private static final int SOMEBODY = 4242;

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void make() throws IOException {
    file = folder.resolve("a/b/variables.json");
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, "{}");
    mode(file.resolveSibling(""), "rwxr-xr-x");
    mode(folder.resolve("a"), "rwxr-xr-x");
    mode(file, "rw-r--r--");
  }

  private static void mode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private static void give(Path path) throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root gives files away");
    Files.setAttribute(path, "unix:uid", SOMEBODY);
  }

  /** The file belongs to a group with other members. */
  private static String flaw(Path path) {
    return String.valueOf(
        new FileTrust(List.of(), () -> new OwnGroups(List.of(), List.of())).problem(path));
  }

  @Test
  void whatOnlyThisUserCanWriteCounts() {
    assertThat(new FileTrust(List.of()).problem(file)).isNull();
    assertThat(new FileTrust(List.of()).problem(folder.resolve("a/not/there"))).isNull();
    assertThat(new FileTrust(List.of()).problem(Path.of("/etc/passwd"))).isNull();
  }

  @Test
  void whatOthersCanWriteDoesNot() throws IOException {
    for (Path path : List.of(file, file.resolveSibling(""), folder.resolve("a"))) {
      for (String mode : List.of("rwxrwxr-x", "rwxr-xrwx")) {
        mode(path, mode);
        assertThat(flaw(file)).contains(path + " can be modified by other users");
        mode(path, "rwxr-xr-x");
      }
    }
  }

  @Test
  void theGroupThatHoldsOnlyTheOwnerIsNobodyElse() throws IOException {
    for (Path path : List.of(file, file.resolveSibling(""), folder.resolve("a"))) {
      mode(path, Files.isDirectory(path) ? "rwxrwxr-x" : "rw-rw-r--");
    }
    String uid = Files.getAttribute(file, "unix:uid").toString();
    String gid = Files.getAttribute(file, "unix:gid").toString();
    String me = "ann:x:%s:%s::/home/ann:/bin/sh".formatted(uid, gid);
    String bob = "bob:x:%d:%s::/home/bob:/bin/sh".formatted(SOMEBODY, gid);
    String own = "ann:x:%s:".formatted(gid);

    assertThat(groupFlaw(List.of(me), List.of(own))).isNull();
    assertThat(groupFlaw(List.of(me), List.of(own + "ann"))).isNull();
    String written = "can be modified by other users";
    assertThat(groupFlaw(List.of(me), List.of(own + "ann,bob"))).contains(written);
    assertThat(groupFlaw(List.of(me, bob), List.of(own))).contains(written);
    assertThat(groupFlaw(List.of(me), List.of("staff:x:%s:".formatted(gid)))).contains(written);
    assertThat(groupFlaw(List.of(me), List.of(own, "staff:x:%s:bob".formatted(gid))))
        .contains(written);
    mode(file, "rw-rw-rw-");
    assertThat(groupFlaw(List.of(me), List.of(own))).contains(written);
  }

  private @Nullable String groupFlaw(List<String> users, List<String> groups) {
    return new FileTrust(List.of(), () -> new OwnGroups(users, groups)).problem(file);
  }

  @Test
  void whatBelongsToSomebodyElseDoesNot() throws IOException {
    give(folder.resolve("a"));
    assertThat(flaw(file)).contains(folder.resolve("a") + " belongs to " + SOMEBODY);
  }

  @Test
  void everyLinkOnTheWayIsFollowedAsTheKernelDoes() throws IOException {
    Path open = Files.createDirectory(folder.resolve("open"));
    Path second = Files.createSymbolicLink(open.resolve("second"), file);
    Path first = Files.createSymbolicLink(folder.resolve("first"), second);
    assertThat(new FileTrust(List.of()).problem(first)).isNull();
    mode(open, "rwxrwxrwx");
    assertThat(flaw(first)).contains(open + " can be modified by other users");

    Path up = Files.createSymbolicLink(folder.resolve("up"), Path.of("open/../a/b/variables.json"));
    assertThat(flaw(up)).contains(open + " can be modified by other users");
    Path round = folder.resolve("round");
    Files.createSymbolicLink(round, Path.of("round"));
    assertThat(flaw(round)).contains("is a circular link");
  }

  @Test
  void aStickyFolderHoldsWhatItsOwnersPutThere() throws IOException {
    Path shared = Files.createDirectory(folder.resolve("shared"));
    Files.setAttribute(shared, "unix:mode", 01777);
    Path mine = Files.writeString(shared.resolve("mine"), "");
    assertThat(new FileTrust(List.of()).problem(mine)).isNull();
    give(mine);
    assertThat(flaw(mine)).contains("belongs to");
  }

  @Test
  void whatTheUserNamesIsAllowedWithAllBelowIt() throws IOException {
    mode(file, "rw-rw-rw-");
    Map<String, String> environment = Map.of(FileTrust.VARIABLE, "/nowhere:a");
    assertThat(new FileTrust(FileTrust.allowed(environment, folder)).problem(file)).isNull();
    assertThat(new FileTrust(FileTrust.allowed(environment, folder.resolve("a"))).problem(file))
        .isNotNull();
  }

  @Test
  void aSecretThatOthersCanReplaceIsNone() throws IOException {
    Path secret = Files.writeString(folder.resolve("password"), "hers-not-yours");
    var reference = new SecretReference(SecretReference.Source.FILE, "password");
    mode(secret, "rw-rw-rw-");
    assertThatThrownBy(() -> new SecretSource(Map.of(), folder).read(reference))
        .hasMessageContaining("another user could have modified it")
        .hasMessageContaining(FileTrust.VARIABLE + "=" + secret);
    assertThat(new SecretSource(Map.of(FileTrust.VARIABLE, "password"), folder).read(reference))
        .isEqualTo("hers-not-yours");
  }
}
