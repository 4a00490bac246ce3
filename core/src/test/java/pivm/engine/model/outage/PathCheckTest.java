package pivm.engine.model.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodePath;
import pivm.engine.model.inventory.PathFacts;
import pivm.engine.rails.World;

class PathCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0: /x,mp=/m          | /x     | FOLDER        | a | YES
          mp0: /x,mp=/m          | /x     | NO_SHELL      | a | YES
          mp0: /x,mp=/m          | /x     | MISSING       | a | NO
          mp0: /x,mp=/m          | /x     | FILE          | a | NO
          mp0: /x,mp=/m          | /x     | LINKED_FOLDER | a | NO
          mp0: /x,mp=/m          | /x     | FOLDER        | b | UNKNOWN
          mp0: /x,mp=/m,shared=1 | /x     | UNREAD        | b | YES
          mp0: /x,mp=/m,shared=1 | /x     | MISSING       | b | NO
          dev0: /dev/x           | /dev/x | FOLDER        | a | NO
          dev0: /dev/x           | /dev/x | DEVICE        | b | UNKNOWN
          dev0: /dev/dri/card0   | /dev/dri/card0 | DEVICE | b | YES
          lxc: lxc.mount.entry: /x x none bind          | /x   | LINKED_FOLDER | a | YES
          lxc: lxc.mount.entry: /x\\040y x none bind    | /x y | MISSING       | a | NO
          lxc: lxc.mount.entry: /x x none bind,optional | /x   | MISSING       | a | YES
          lxc: lxc.mount.entry: /x x none optional,bind | /x   | MISSING       | b | UNKNOWN
          mp0: /dev/dri,mp=/m | /dev/dri | FOLDER | a | NO
          mp0: /dev/sdb,mp=/m | /dev/sdb | DEVICE | a | YES
          lxc: lxc.mount.entry: /dev/x dev/x none bind,create=file | /dev/x | FOLDER | a | NO
          lxc: lxc.mount.entry: /dev/x dev/x none bind,create=dir  | /dev/x | DEVICE | a | NO
          lxc: lxc.mount.entry: /dev/x dev/x none bind,create=dir  | /dev/x | FOLDER | a | YES
          lxc: lxc.mount.entry: /x mnt none bind,create=file       | /x     | FOLDER | a | YES
          """)
  void aPathMustBeWhatItsSettingNeeds(
      String line, String path, NodePath.Type found, String node, StartCheck.Answer expected) {
    assertThat(answer(new PathFacts.Place(node, path), found, true, line)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"hookscript: local:snippets/mount.sh", "lxc: lxc.hook.pre-start: /root/mount.sh"})
  void aHookOnlyExcusesTheFolderOfAStoppedContainer(String hook) {
    var folder = new PathFacts.Place("a", "/x");
    var missing = NodePath.Type.MISSING;
    assertThat(answer(folder, missing, false, "mp0: /x,mp=/m", hook))
        .isEqualTo(StartCheck.Answer.UNKNOWN);
    assertThat(answer(folder, missing, true, "mp0: /x,mp=/m", hook))
        .isEqualTo(StartCheck.Answer.NO);
    assertThat(answer(new PathFacts.Place("a", "/dev/x"), missing, false, "dev0: /dev/x", hook))
        .isEqualTo(StartCheck.Answer.NO);
  }

  private static StartCheck.Answer answer(
      PathFacts.Place place, NodePath.Type found, boolean running, String... config) {
    Inventory seen =
        new World()
            .node("a", 8, 1)
            .node("b", 8, 1)
            .storage("local", "dir", "snippets")
            .lxc(100, "media", "a", running, config)
            .inventory();
    var paths = new PathFacts(Map.of(place, new NodePath(found)), Map.of());
    return StartCheck.on(
            seen.withHosting(seen.hosting().withPaths(paths)),
            Objects.requireNonNull(seen.guest(100)),
            place.node())
        .answer();
  }
}
