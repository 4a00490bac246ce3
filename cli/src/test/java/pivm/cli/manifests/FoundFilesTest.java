package pivm.cli.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.SafeFile;

/**
 * Ignores settings and manifests that another user has placed in an administrator's current folder.
 */
@Tag("user")
class FoundFilesTest {
  @TempDir Path folder;

  private static void open(Path path) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  @Test
  void aTokenIsNotSentWhereSomebodyElseSays() throws IOException {
    try (var server = new ServerSocket(0)) {
      server.setSoTimeout(1);
      String theirs =
          "{\"proxmox\": {\"endpoint\": \"https://127.0.0.1:%d\"}}"
              .formatted(server.getLocalPort());
      Path manifest = folder.resolve(GuestManifests.FOLDER).resolve(GuestManifests.FILE);
      SafeFile.write(manifest, "[]");
      Path variables = Files.writeString(folder.resolve("variables.json"), theirs);
      open(variables);
      Map<String, String> mine = new HashMap<>(Map.of("PIVM_TOKEN", "root@pam!x=secret"));
      InProcess below = InProcess.in(manifest.resolveSibling("")).with(mine);
      for (String command : List.of("plan", "status", "apply --yes", "doctor", "guest list")) {
        InProcess.Result result = below.run(command.split(" "));
        assertThat(result.exit()).as(command + result).isEqualTo(ExitCode.NOT_PERMITTED);
        assertThat(result.err())
            .contains("variables.json was not read: ", "export PIVM_TRUST=" + folder);
      }
      assertThat(org.assertj.core.api.Assertions.catchThrowable(server::accept))
          .as("nobody connects")
          .isInstanceOf(java.net.SocketTimeoutException.class);
    }
  }

  @Test
  void everyManifestThatIsFoundIsLookedAt() throws IOException {
    List<String> places =
        new ArrayList<>(ResourceKinds.ALL.stream().map(one -> one.path()).toList());
    places.add(GuestManifests.FOLDER + "/more.json");
    for (String place : places) {
      Path tree = Files.createDirectories(folder.resolve(place.replace('/', '-')));
      Files.createDirectories(tree.resolve(GuestManifests.FOLDER));
      Path file = tree.resolve(place);
      SafeFile.write(file, "[]");
      open(file);
      InProcess.Result result = InProcess.in(tree).run("validate");
      assertThat(result.exit()).as(place + result).isEqualTo(ExitCode.NOT_PERMITTED);
      assertThat(result.err()).contains("was not read: ", "can be modified by other users");
      Map<String, String> trusting = Map.of("PIVM_TRUST", tree.toString());
      assertThat(InProcess.in(tree).with(trusting).run("validate").err())
          .doesNotContain("was not read");
    }
  }

  @Test
  void approvalsAreNotTakenFromAFolderThatOthersCanWrite() throws IOException {
    Path state = Files.createDirectory(folder.resolve("state"));
    open(state);
    InProcess.Result result =
        InProcess.in(folder).with(Map.of("PIVM_SETUP_STATE_DIR", "state")).run("history");
    assertThat(result.exit()).isEqualTo(ExitCode.NOT_PERMITTED);
    assertThat(result.err()).contains("can't be trusted with approvals");
  }
}
