package pivm.engine.memory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.memory.FieldSet.Field;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.read.ManifestReader;
import pivm.engine.model.manifest.read.ReadManifest;

/**
 * Judges one manifest of guests.
 *
 * @param cluster gives the {@link GuestValues} of a guest; null if it doesn't exist
 */
record GuestTextJudge(IntFunction<@Nullable Map<String, String>> cluster)
    implements EarlierTexts.Judge {
  static final String FILE = ResourceKinds.GUESTS.path();

  static ReadManifest<DesiredState> read(Map<String, String> texts) {
    return ManifestReader.read(FILE, texts.getOrDefault(FILE, "[]"));
  }

  @Override
  public @Nullable FieldSet between(Map<String, String> one, Map<String, String> other) {
    ReadManifest<DesiredState> first = read(one);
    ReadManifest<DesiredState> second = read(other);
    return Stream.concat(first.findings().stream(), second.findings().stream())
            .anyMatch(Finding::isError)
        ? null
        : FieldSet.of(GuestValues.between(first.value(), second.value()))
            .and(FieldSet.of(GuestValues.between(second.value(), first.value())))
            .only(Field::isValue);
  }

  @Override
  public FieldSet unapplied(Map<String, String> texts, FieldSet objects) {
    return new FieldSet(List.copyOf(demands(texts).keySet()));
  }

  @Override
  public boolean asksNoMore(
      Map<String, String> texts, Map<String, String> accepted, FieldSet objects) {
    return demands(accepted).entrySet().containsAll(demands(texts).entrySet());
  }

  private Map<Field, String> demands(Map<String, String> texts) {
    Map<Field, String> all = new HashMap<>();
    for (DesiredGuest entry : read(texts).value().guests()) {
      Map<String, String> actual = cluster.apply(entry.vmid());
      GuestValues.declared(entry)
          .forEach((path, value) -> {
            if (actual == null) {
              all.put(Field.ofGuest(entry.vmid(), FieldSet.ANY), "");
            } else if (!value.equals(actual.get(path))) {
              all.put(Field.ofGuest(entry.vmid(), path), value);
            }
          });
    }
    all.keySet().removeIf(field -> !field.isValue());
    return all;
  }
}
