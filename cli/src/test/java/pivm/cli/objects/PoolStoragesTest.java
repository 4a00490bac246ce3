package pivm.cli.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import pivm.cli.fixture.CollectionsFixture;

/** The storages among a pool's members. */
final class PoolStoragesTest extends CollectionsFixture {
  private static final String FILES = "{'id': 'files', 'type': 'dir', 'path': '/srv/files'}";

  private Set<String> members() {
    return simulation
        .cluster()
        .with(
            cluster -> Set.copyOf(Objects.requireNonNull(cluster.pools().get("shop")).storages()));
  }

  @Test
  void theyAreCreatedChangedAndBroughtBack() throws IOException {
    declare("storages", FILES);
    declare("pools", "{'id': 'shop', 'storage': ['local', 'files']}");
    applied(here().run("apply", "--yes"));
    assertThat(members()).containsOnly("files", "local");

    declare("storages", "{'id': 'files', 'state': 'absent'}");
    assertThat(pivm("plan")).contains("pool shop uses it");
    declare("pools", "{'id': 'shop', 'storage': ['local-lvm', 'local']}");
    assertThat(pivm("plan")).contains("from the pool's users");
    applied(here().confirmed("apply", "--yes"));
    assertThat(members()).containsOnly("local", "local-lvm");

    assertThat(pivm("undo", "--yes")).contains("needs approval");
    assertThat(hasStorage("files")).isTrue();
    applied(here().confirmed("undo", "--yes"));
    assertThat(members()).containsOnly("files", "local");
  }

  @Test
  void theyAreImportedAndStayIfNotDeclared() throws IOException {
    declare("pools", "{'id': 'shop', 'storage': 'local'}");
    applied(here().run("apply", "--yes"));
    declare("pools", "{'id': 'shop', 'comment': 'Shop'}");
    applied(here().run("apply", "--yes"));
    assertThat(members()).containsOnly("local");
    assertThat(pivm("import", "pools", "--print")).contains("\"storage\": [\"local\"]");

    declare("pools", "{'id': 'shop', 'storage': []}");
    applied(here().confirmed("apply", "--yes"));
    assertThat(members()).isEmpty();
  }
}
