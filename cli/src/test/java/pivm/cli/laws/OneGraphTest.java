package pivm.cli.laws;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import pivm.cli.InProcess;
import pivm.engine.ExitCode;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.DesiredObjects;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * Each object of a full cluster is removed, and each guest renamed. That is refused, or the plan
 * names every manifest that still has the name. The judge only searches texts.
 */
class OneGraphTest {
  @Test
  void nothingDanglesUnmentioned(@TempDir Path folder) throws IOException {
    try (var testbed = new SimulatedTestbed(null, folder)) {
      var scene = new Scene(testbed, folder);
      Block.read("references.txt").getFirst().lines().forEach(scene::prepare);
      var edits =
          new TreeMap<>(
              Map.of(
                  "network remove pve-1/xbridge",
                  "xbridge",
                  "guest set 7101 state=absent",
                  "xdb|7101",
                  "guest set 7102 state=absent",
                  "xweb|7102",
                  "guest set 7101 hostname=new",
                  "xdb",
                  "guest set 7102 hostname=new",
                  "xweb"));
      for (ResourceKind<DesiredObjects> kind : ResourceKinds.COLLECTIONS) {
        kind
            .format()
            .read("", scene.manifestTexts().getOrDefault(kind.path(), "{}"))
            .value()
            .objects()
            .keySet()
            .stream()
            .filter(id -> id.matches("x[^:]+"))
            .forEach(id -> edits.put(kind.command() + " remove " + id, id));
      }
      SavedFiles files = scene.save();
      var unmentioned = new TreeMap<String, List<String>>();
      edits.forEach((edit, names) -> {
        files.restore();
        scene.prepare("pivm " + edit);
        unmentioned.put(edit, unmentioned(scene, names));
      });
      unmentioned.values().removeIf(List::isEmpty);

      assertThat(edits).hasSizeGreaterThan(22);
      assertThat(unmentioned).isEmpty();
    }
  }

  private static List<String> unmentioned(Scene scene, String names) {
    InProcess.Result plan = scene.pivm(List.of("plan"));
    if (plan.exit() == ExitCode.BAD_MANIFEST
        || plan.out().matches("(?s).*(" + names + ")[^\n]*is not removed.*")) {
      return List.of();
    }
    return scene.manifestTexts().entrySet().stream()
        .filter(file ->
            has(JsonText.read(file.getValue()), "(.*[^\\w@])?@?(" + names + ")\\b.*")
                && !plan.out().contains(file.getKey()))
        .map(file -> file.getKey() + "\n" + plan.out())
        .toList();
  }

  private static boolean has(Json value, String pattern) {
    return switch (value) {
      case Json.Obj entry ->
          !"absent".equals(entry.text("state"))
              && entry.members().entrySet().stream()
                  .anyMatch(one -> one.getKey().matches(pattern) || has(one.getValue(), pattern));
      case Json.Arr list -> list.elements().stream().anyMatch(one -> has(one, pattern));
      default -> String.valueOf(value.asText()).matches(pattern);
    };
  }
}
