package pivm.engine.observe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import pivm.engine.model.inventory.Storage;
import pivm.proxmox.command.NodeShell;

class UnlistedSnapshotsTest {

  /** Answers as zfs-fuse 0.7 does. */
  private static final class OldZfs implements NodeShell {
    @Override
    public boolean reaches(String node) {
      return true;
    }

    @Override
    public int stream(
        String node, Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
        throws IOException {
      if (!task.command().contains("-d") && !task.command().contains("-r")) {
        err.write("operation not applicable to datasets of this type\n".getBytes(UTF_8));
        return 1;
      }
      out.write((task.command().getLast() + "@autosnap_1\n").getBytes(UTF_8));
      return 0;
    }
  }

  @Test
  void anOldZfsListsThemToo() {
    var tank =
        new Storage(
            "tank",
            "zfspool",
            new TreeSet<>(),
            false,
            true,
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(Map.of("pool", "tank")),
            null);
    assertThat(UnlistedSnapshots.of(tank, "tank:subvol-300-disk-0", "pve-1", new OldZfs()))
        .containsExactly("autosnap_1");
  }
}
