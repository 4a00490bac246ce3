package pivm.proxmox.schema;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;

/** The API calls that PIVM uses, with their parameters. */
public final class ApiTable {

  /**
   * A parameter of a call.
   *
   * @param lastIndex highest number of a parameter {@code name[n]}, else -1
   * @param requires another parameter that must be present as well
   * @param repeated true for a list, whose elements are sent as separate parameters
   * @param parts the parts of a property string, or of each element of a list; empty for other
   *     values
   * @param unnamed true for the part of a property string that may be written without its name
   */
  public record Parameter(
      String name,
      ValueConstraint constraint,
      boolean required,
      int lastIndex,
      @Nullable String requires,
      boolean repeated,
      Map<String, Parameter> parts,
      boolean unnamed) {
    /** Returns an optional parameter with a single value. */
    public static Parameter of(String name, ValueConstraint constraint) {
      return new Parameter(name, constraint, false, -1, null, false, Map.of(), false);
    }
  }

  /**
   * A method of an API path.
   *
   * @param path the path, with {@code {name}} for variable segments
   * @param guestKeys the guest type whose config keys are accepted as parameters; null if none are
   */
  public record Call(
      ApiCall.Method method,
      String path,
      Map<String, Parameter> parameters,
      @Nullable GuestType guestKeys,
      List<String> excludedKeys) {

    /**
     * Looks up a parameter by name. The name may also be that of a numbered parameter or a guest
     * config key.
     */
    public @Nullable Parameter find(String name) {
      Parameter exact = parameters.get(name);
      if (exact != null) {
        return exact;
      }
      Parameter numbered = numbered(name);
      return numbered != null || guestKeys == null ? numbered : guestKey(guestKeys, name);
    }

    private @Nullable Parameter numbered(String name) {
      String base = name.replaceFirst("\\d+$", "");
      Parameter numbered = parameters.get(base + "[n]");
      if (numbered == null || base.length() == name.length() || name.length() > base.length() + 4) {
        return null;
      }
      int index = Integer.parseInt(name.substring(base.length()));
      return index <= numbered.lastIndex() ? numbered : null;
    }

    private @Nullable Parameter guestKey(GuestType type, String name) {
      GuestKey key = GuestKeys.of(type).find(name);
      return key == null || excludedKeys.contains(key.pattern())
          ? null
          : Parameter.of(name, key.constraint());
    }
  }

  /** A call's lines in the table, which are only parsed when the call is needed. */
  private static final class Entry {
    private final List<String> lines;
    private final ApiCall.Method method;
    private final List<String> segments;
    private @Nullable Call call;

    Entry(List<String> lines) {
      var head = new TableLine(lines.getFirst());
      this.lines = lines;
      this.method = ApiCall.Method.valueOf(head.field(0));
      this.segments = TableLine.split(head.field(1), '/');
    }

    synchronized Call call() {
      call = call == null ? read(lines) : call;
      return call;
    }
  }

  private static final class Entries {
    static final List<Entry> ALL = entries();
  }

  private ApiTable() {}

  /** Finds the call that matches a method and a concrete path; null if not found. */
  public static @Nullable Call find(ApiCall.Method method, String path) {
    List<String> segments = TableLine.split(path, '/');
    Call best = null;
    for (Entry entry : Entries.ALL) {
      if (entry.method == method
          && matches(entry.segments, segments)
          && (best == null || variables(entry.call().path()) < variables(best.path()))) {
        best = entry.call();
      }
    }
    return best;
  }

  private static long variables(String path) {
    return path.chars().filter(c -> c == '{').count();
  }

  private static boolean matches(List<String> pattern, List<String> segments) {
    // A volume ID is always the last segment, and may contain slashes.
    boolean open = pattern.getLast().equals("{volume}");
    if (open ? segments.size() < pattern.size() : segments.size() != pattern.size()) {
      return false;
    }
    for (int i = 0; i < pattern.size(); i++) {
      String expected = pattern.get(i);
      if (!expected.startsWith("{") && !expected.equals(segments.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static List<Entry> entries() {
    List<String> lines = TableLine.lines("api-calls.tsv");
    List<Entry> entries = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= lines.size(); end++) {
      if (end == lines.size() || lines.get(end).charAt(0) != '\t') {
        entries.add(new Entry(lines.subList(start, end)));
        start = end;
      }
    }
    return entries;
  }

  private static Call read(List<String> lines) {
    Map<String, Parameter> parameters = new LinkedHashMap<>();
    Map<String, Parameter> parts = new LinkedHashMap<>();
    for (String text : lines.subList(1, lines.size())) {
      if (text.startsWith("\t\t")) {
        Parameter part = parameter(new TableLine(text.substring(1)));
        parts.put(part.name(), part);
      } else {
        Parameter parameter = parameter(new TableLine(text));
        parts = parameter.parts();
        parameters.put(parameter.name(), parameter);
      }
    }
    return call(new TableLine(lines.getFirst()), parameters);
  }

  private static Call call(TableLine line, Map<String, Parameter> parameters) {
    String path = line.field(1);
    String excluded = line.attribute("but");
    GuestType type = path.contains("/qemu") ? GuestType.QEMU : GuestType.LXC;
    return new Call(
        ApiCall.Method.valueOf(line.field(0)),
        path,
        parameters,
        line.has("guest-keys") ? type : null,
        excluded == null ? List.of() : TableLine.split(excluded, '|'));
  }

  private static Parameter parameter(TableLine line) {
    String index = line.attribute("index");
    return new Parameter(
        line.field(1),
        line.constraint(2),
        line.has("required"),
        index == null ? -1 : Integer.parseInt(index.substring(index.indexOf('-') + 1)),
        line.attribute("requires"),
        line.has("repeated"),
        new LinkedHashMap<>(),
        line.has("default-key"));
  }
}
