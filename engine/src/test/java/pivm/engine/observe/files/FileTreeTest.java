package pivm.engine.observe.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.inside.GuestShell;
import pivm.engine.observe.inside.LocalGuests;
import pivm.engine.store.Folders;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.Proxmox;
import pivm.proxmox.TimeSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.json.Json;
import pivm.simulator.state.Tar;

/** What a guest has put into its backup, on the way to this machine and back into a guest. */
@Tag("user")
class FileTreeTest {
  @TempDir Path folder;

  /** Each member is a folder with a slash, {@code NAME>LINK}, {@code NAME=HARD_LINK}, or a file. */
  private byte[] tar(String... members) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var tar = new TarArchiveOutputStream(bytes, "UTF-8")) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      for (String member : members) {
        String[] parts = member.split("[>=]", 2);
        byte type =
            member.contains(">")
                ? TarConstants.LF_SYMLINK
                : member.contains("=")
                    ? TarConstants.LF_LINK
                    : member.endsWith("/")
                        ? TarConstants.LF_DIR
                        : member.endsWith("sda") ? TarConstants.LF_BLK : TarConstants.LF_NORMAL;
        byte[] content =
            type == TarConstants.LF_NORMAL && !member.endsWith("empty")
                ? member.getBytes(UTF_8)
                : new byte[0];
        var entry = new TarArchiveEntry(parts[0], type, true);
        entry.setLinkName(parts.length == 1 ? "" : parts[1]);
        entry.setSize(content.length);
        entry.setMode(0750);
        entry.setIds(
            (int) Files.getAttribute(folder, "unix:uid"),
            (int) Files.getAttribute(folder, "unix:gid"));
        entry.setModTime(86_400_000);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  private static FileTree read(byte[] tar, String path) throws Exception {
    return FileTree.read(
        into -> into.take(new ByteArrayInputStream(tar), GuestPath::plain, Set.of(), 0),
        path,
        true);
  }

  @Test
  void noNameOrLinkLeadsOutOfTheCopy() throws Exception {
    Path outside = Files.createDirectory(folder.resolve("outside"));
    Path secret = Files.writeString(folder.resolve("secret"), "mine");
    byte[] tar =
        tar(
            "app/",
            "app/out>" + outside,
            "app/out/",
            "app/out/planted",
            "app/../outside/up",
            outside + "/absolute",
            "app/hard=" + secret,
            "app/twice>" + secret,
            "app/twice",
            "app/sda",
            "app/plain");

    try (FileTree tree = read(tar, "/app")) {
      var _ = LocalCopy.write(tree, folder.resolve("app"));
      assertThat(tree.omissions()).hasSize(4);
    }

    assertThat(outside).isEmptyDirectory();
    assertThat(secret).hasContent("mine");
    assertThat(Folders.names(folder.resolve("app")))
        .containsExactlyInAnyOrder("out", "twice", "plain");
    assertThat(Files.getLastModifiedTime(folder.resolve("app/plain")).toMillis())
        .isEqualTo(86_400_000);
  }

  @Test
  void linksAreFollowedWithinTheSource() throws Exception {
    byte[] tar =
        tar("a>../../usr", "etc/first", "loop>/loop", "usr/", "usr/b/", "usr/b/second=etc/first");

    try (FileTree tree = read(tar, "/a/b")) {
      var _ = LocalCopy.write(tree, folder.resolve("b"));
    }

    assertThat(folder.resolve("b/second")).hasContent("etc/first");
    assertThatThrownBy(() -> read(tar, "/loop/x")).hasMessageContaining("too many links");
  }

  @Test
  void aStreamThatStopsBetweenTwoFilesIsNotTakenForTheFolder() throws Exception {
    byte[] cut = Arrays.copyOf(tar("app/", "app/one", "app/two"), 3 * 512);

    assertThatThrownBy(() -> read(cut, "/app")).hasMessageContaining("incomplete");
  }

  /**
   * @param listings names with their types, such as {@code f:motd}, by folder
   */
  private static FileTree fromServer(
      GuestType type, String path, Map<String, String> listings, Map<String, byte[]> tars)
      throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/bin/zstd")), "zstd isn't installed");
    var server =
        new Proxmox() {
          private String path(ApiCall call) {
            String given = call.parameters().getOrDefault("filepath", "");
            return given.equals("/") ? given : new String(Base64.getDecoder().decode(given), UTF_8);
          }

          @Override
          public Response answer(ApiCall call) {
            if (call.path().endsWith("/extractconfig")) {
              return new Response(Json.object().build());
            }
            Json items =
                Json.array(
                    List.of(listings.getOrDefault(path(call), "").split(" ")),
                    one ->
                        Json.object()
                            .put("type", one.substring(0, 1))
                            .put("text", one.substring(2))
                            .build());
            return new Response(Json.object().put("data", items).build());
          }

          @Override
          public void download(ApiCall call, OutputStream to) throws IOException {
            if (!path(call).endsWith("/fstab")) {
              to.write(Tar.zstd(Objects.requireNonNull(tars.get(path(call)))));
            }
          }

          @Override
          public void close() {}
        };
    return new PastFiles(server, NodeShell.none(), TimeSource.system())
        .fetch(
            new PastState(
                PastState.Kind.SERVER,
                type,
                100,
                "pbs:backup/x",
                Instant.EPOCH,
                "pve",
                null,
                false),
            path);
  }

  @Test
  void aHardLinkThatABackupServerSendsAsAnEmptyFileGetsItsContent() throws Exception {
    String root = "/root.pxar.didx";
    Map<String, String> listings =
        Map.of(
            "/",
            "d:root.pxar.didx",
            root + "/etc",
            "f:first",
            root + "/srv",
            "d:app",
            root + "/srv/app",
            "h:empty");
    Map<String, byte[]> tars =
        Map.of(
            root + "/srv/app",
            Arrays.copyOf(tar("app/"), 512),
            root + "/srv",
            tar("srv/", "srv/app/", "srv/app/empty"),
            root,
            tar("etc/", "etc/first", "srv/", "srv/app/", "srv/app/empty=etc/first"),
            root + "/etc",
            tar("etc/", "etc/first"));

    try (FileTree tree = fromServer(GuestType.LXC, "/srv/app", listings, tars)) {
      var _ = LocalCopy.write(tree, folder.resolve("app"));
    }

    assertThat(folder.resolve("app/empty")).hasContent("etc/first");
  }

  @Test
  void aVmsFolderHasNoEndMarkSoItsListingShowsWhatIsMissing() throws Exception {
    String disk = "/drive-scsi1.img.fidx/raw";
    Map<String, String> listings = Map.of(disk, "d:app", disk + "/app", "f:one f:two");
    Map<String, byte[]> tars =
        Map.of(disk + "/app", Arrays.copyOf(tar("app/", "app/one"), 3 * 512));

    assertThatThrownBy(() -> fromServer(GuestType.QEMU, disk + "/app", listings, tars))
        .hasMessageEndingWith("without " + disk + "/app/two");
  }

  @Test
  void aLinkThatAVmsListingHidesIsFoundInItsFolder() throws Exception {
    String disk = "/drive-scsi0.img.fidx";
    Map<String, String> listings =
        Map.of(
            "/",
            "v:" + disk.substring(1),
            disk,
            "v:raw",
            disk + "/raw",
            "d:etc",
            disk + "/raw/etc",
            "f:fstab");
    Map<String, byte[]> tars = Map.of(disk + "/raw/etc", tar("etc/", "etc/localtime>/usr/UTC"));

    try (FileTree tree = fromServer(GuestType.QEMU, "/etc/localtime", listings, tars)) {
      assertThat(tree.summary()).extracting(FileEntry::target).isEqualTo("/usr/UTC");
    }
  }

  @ParameterizedTest
  @EnumSource
  void onlyWhatWasComparedIsReplacedAndNoPresentLinkIsFollowed(GuestType type) throws Exception {
    Path app = Files.createDirectory(folder.toRealPath().resolve("app"));
    Path outside = Files.createDirectory(folder.resolve("outside"));
    Path secret = Files.writeString(folder.resolve("secret"), "mine");
    Files.createSymbolicLink(app.resolve("moved"), outside);
    Files.createSymbolicLink(app.resolve("swapped"), secret);
    Files.writeString(app.resolve("changed"), "new");
    String odd = app + "/new/ä '$(x)\\ *\n";
    byte[] tar =
        tar(
            app + "/",
            app + "/changed",
            app + "/swapped",
            app + "/moved/",
            app + "/moved/file",
            app + "/new/",
            odd,
            app + "/link>changed");
    GuestShell shell = new LocalGuests(Files.createDirectory(folder.resolve("node"))).shell();
    var files = new PresentFiles(shell, new GuestLocation(type, 100, "here"), app.toString());

    try (FileTree tree = read(tar, app.toString())) {
      Replacement stale = Replacement.of(tree, files);
      Files.writeString(app.resolve("changed"), "newer");
      assertThat(write(stale, files).errors()).contains("isn't as it was");
      assertThat(app.resolve("new")).doesNotExist();

      assertThat(write(Replacement.of(tree, files), files).errors()).isEmpty();
      Replacement again = Replacement.of(tree, files);
      assertThat(again.changes()).isEmpty();
      assertThat(again.omissions()).containsExactly(app + "/moved is no folder now");
    }
    assertThat(Files.readString(Path.of(odd))).isEqualTo(odd);
    assertThat(Folders.names(app))
        .containsExactlyInAnyOrder("changed", "swapped", "moved", "new", "link");
    assertThat(outside).isEmptyDirectory();
    assertThat(secret).hasContent("mine");
  }

  private static GuestShell.Result write(Replacement replacement, PresentFiles files)
      throws Exception {
    try (InputStream input = replacement.input()) {
      return files
          .shell()
          .run(files.guest(), new GuestShell.Command(replacement.words(), null, null), input);
    }
  }
}
