package pivm.proxmox.schema;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** The calls, parameters and config keys that only later versions of Proxmox VE 9 have. */
public final class ApiHistory {
  private static final String ANY = "-";
  private static final Map<String, List<Row>> BY_KEY = rows();

  /**
   * @param key the parameter or config key
   * @param name for users: {@code keepattrs=1 in mp0}
   */
  public record Feature(ProxmoxVersion since, String key, String name) {
    /** Says that a node is too old. */
    public String missingOn(String node, ProxmoxVersion installed) {
      return name + " needs Proxmox VE " + since + " or later, but " + node + " has " + installed;
    }
  }

  private record Row(
      ProxmoxVersion since, Pattern place, @Nullable Pattern part, @Nullable String name) {
    /** Returns null if the value doesn't use this row's feature. */
    @Nullable Feature in(String key, String value) {
      if (part == null) {
        return new Feature(since, key, name == null ? key : name);
      }
      for (String one : TableLine.split(value.replace('\n', ','), ',')) {
        if (part.matcher(one).matches()) {
          return new Feature(since, key, one + " in " + key);
        }
      }
      return null;
    }
  }

  private ApiHistory() {}

  /** Returns the features that a guest's config values use, the latest first. */
  public static List<Feature> of(GuestType type, Map<String, String> values) {
    return find(type.apiName(), values);
  }

  /** Returns the features that a call uses apart from guests' config keys, the latest first. */
  public static List<Feature> of(ApiCall call) {
    var values = new TreeMap<>(call.parameters());
    values.put(ANY, "");
    return find(
        call.path() + (values.containsKey("type") ? "?type=" + values.get("type") : ""), values);
  }

  /**
   * Spells a config value so that all versions accept it: a renamed part keeps its old name as an
   * alias.
   */
  public static String portable(String key, String value) {
    return key.equals("agent") ? value.replace("freeze-fs=", "freeze-fs-on-backup=") : value;
  }

  private static List<Feature> find(String place, Map<String, String> values) {
    List<Feature> found = new ArrayList<>();
    values.forEach((key, value) -> {
      for (Row row : BY_KEY.getOrDefault(withoutNumber(key), List.of())) {
        Feature feature = row.place().matcher(place).matches() ? row.in(key, value) : null;
        if (feature != null) {
          found.add(feature);
        }
      }
    });
    found.sort(Comparator.comparing(Feature::since).reversed());
    return found;
  }

  private static String withoutNumber(String key) {
    return key.substring(0, KeyNumber.start(key));
  }

  private static Map<String, List<Row>> rows() {
    Map<String, List<Row>> rows = new HashMap<>();
    for (String line : TableLine.lines("api-history.tsv")) {
      List<String> fields = TableLine.split(line, '\t');
      rows.computeIfAbsent(fields.get(2), _ -> new ArrayList<>())
          .add(
              new Row(
                  Objects.requireNonNull(ProxmoxVersion.parse(fields.get(0))),
                  Pattern.compile(fields.get(1)),
                  fields.get(3).equals(ANY) ? null : Pattern.compile(fields.get(3)),
                  fields.size() > 4 ? fields.get(4) : null));
    }
    return rows;
  }
}
