package pivm.engine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.proxmox.json.Json;

@Tag("user")
class FileStoreTest extends StoreContract {
  @TempDir private Path folder;

  @Override
  FileStore open() {
    return new FileStore(folder.resolve("state"));
  }

  private void write(String file, String text) throws IOException {
    Path path = open().folder().resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Files.writeString(path, text);
  }

  @Test
  void onlyTheOwnerCanReadAnyOfIt() throws IOException {
    open().change("updates/hosts", _ -> Json.of("secret"));
    open().append("run").close();
    open().lock("apply").close();
    try (Stream<Path> all = Files.walk(open().folder())) {
      assertThat(all)
          .hasSize(7)
          .allSatisfy(path ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                  .endsWith("------"));
    }
  }

  @Test
  void whatCannotBeReadIsNeverTakenForNothing() throws IOException {
    write("consents.json", "[{\"kind\":");
    assertThatThrownBy(() -> open().read("consents"))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("consents.json");
    assertThatThrownBy(() -> open().change("consents", _ -> Json.Null.NULL))
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void aLockWhoseHolderWasKilledIsFree() throws IOException {
    write("pivm.lock", "process 999999999, apply");
    assertThat(open().holder()).isNull();
    open().lock("apply").close();
  }

  @Test
  void aRunOfAServiceIsStoppedAsOne() {
    assertThat(RunLock.unitOf("0::/system.slice/pivm-gitops.service\n")).isEqualTo("pivm-gitops");
    assertThat(RunLock.unitOf("0::/user.slice/user-0.slice/session-3.scope\n")).isNull();
  }
}
