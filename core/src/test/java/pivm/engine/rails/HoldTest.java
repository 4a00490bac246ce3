package pivm.engine.rails;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;

/** Holds and standing approvals expire when the declaration changes. */
class HoldTest {
  private static final Instant NOW = Instant.parse("2026-01-17T12:00:00Z");

  private static final DesiredGuest ENTRY =
      read(
          """
          [{"type": "vm", "vmid": 210, "hostname": "web", "template": "local:iso/debian.iso",
            "storage": "local-lvm:8", "memory": 1024, "node": "pve-01", "pool": "shop",
            "needs": ["db"], "firewall": ["IN DROP"],
            "ha": {"state": "started", "failback": true, "max_restart": 2, "max_relocate": 1,
                   "rules": ["near"]},
            "setup": {"packages": ["nginx"], "script": "setup/web.sh"},
            "health": {"tcp": 80, "http": ":80/", "command": "true"}}]
          """);

  private static DesiredGuest read(String manifest) {
    ReadManifest<DesiredState> read = ManifestReader.read("guests.json", manifest);
    assertThat(read.findings().stream().filter(Finding::isError)).isEmpty();
    return read.value().guests().getFirst();
  }

  /** Variants of the entry, each with one changed field, by the field's name. */
  static Stream<Map.Entry<String, DesiredGuest>> others() throws ReflectiveOperationException {
    var others = new TreeMap<String, DesiredGuest>();
    changed(ENTRY, "").forEach((path, record) -> others.put(path, (DesiredGuest) record));
    others.keySet().removeIf(path -> path.contains("firewall.places"));
    // The files' digests stand for their texts.
    others.keySet().removeIf(path -> path.startsWith("files.texts"));
    return others.entrySet().stream();
  }

  @ParameterizedTest
  @MethodSource("others")
  void eachThingThatAnEntrySaysCounts(Map.Entry<String, DesiredGuest> other) {
    assertThat(Hold.entry(other.getValue())).isNotEqualTo(Hold.entry(ENTRY));
    var hold =
        new Hold(210, NOW, Hold.Cause.ROLLED_BACK, "rolled back by human:root", Hold.entry(ENTRY));
    assertThat(hold.isActive(ENTRY, NOW)).isTrue();
    assertThat(hold.isActive(other.getValue(), NOW)).isFalse();
  }

  @Test
  void whereItStandsDoesNot() {
    DesiredGuest moved =
        read(
            "\n\n"
                + "[{\"type\": \"lxc\", \"vmid\": 207, \"template\": \"local:vztmpl/EXISTING\"}]");
    DesiredGuest same =
        read("[{\"type\": \"lxc\", \"vmid\": 207, \"template\": \"local:vztmpl/EXISTING\"}]");
    assertThat(moved).isNotEqualTo(same);
    assertThat(Hold.entry(moved)).isEqualTo(Hold.entry(same));
  }

  private static Map<String, Record> changed(Record record, String path)
      throws ReflectiveOperationException {
    var all = new TreeMap<String, Record>();
    RecordComponent[] components = record.getClass().getRecordComponents();
    for (int i = 0; i < components.length; i++) {
      RecordComponent component = components[i];
      // The entry's position and PIVM's findings are not part of the declaration.
      if (component.getType() == Place.class || component.getName().equals("doubts")) {
        continue;
      }
      String name = path + component.getName();
      Object value = component.getAccessor().invoke(record);
      var others = new TreeMap<String, @Nullable Object>();
      if (value instanceof Record inner && !(value instanceof Origin)) {
        others.put(name, null);
        others.putAll(changed(inner, name + "."));
      } else {
        others.put(name, other(component, value));
      }
      for (var other : others.entrySet()) {
        Object[] values = new Object[components.length];
        for (int j = 0; j < components.length; j++) {
          values[j] = i == j ? other.getValue() : components[j].getAccessor().invoke(record);
        }
        Class<?>[] types =
            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        all.put(
            other.getKey(),
            (Record) record.getClass().getDeclaredConstructor(types).newInstance(values));
      }
    }
    return all;
  }

  /** Another value of the same type. */
  private static Object other(RecordComponent component, @Nullable Object value) {
    Class<?> type = component.getType();
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants()).filter(one -> !one.equals(value)).findFirst().get();
    }
    return switch (value) {
      case null ->
          type == Origin.Named.class
              ? new Origin.Named("base", false, null)
              : type == Boolean.class ? (Object) false : "other";
      case Boolean flag -> !flag;
      case Integer number -> number + 1;
      case String text -> text + "x";
      case Duration time -> time.plusSeconds(1);
      case Origin _ -> new Origin.Clone(9, false);
      case Map<?, ?> settings -> {
        var more = new TreeMap<Object, Object>(settings);
        more.put("description", Setting.of("other"));
        yield more;
      }
      case Collection<?> all -> {
        Collection<Object> more =
            value instanceof List<?> ? new ArrayList<>(all) : new TreeSet<>(all);
        more.add("other");
        yield more;
      }
      default -> throw new AssertionError("no other " + component);
    };
  }
}
