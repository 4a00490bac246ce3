package pivm.simulator.api.call;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import pivm.simulator.state.ApiError;

/** Maps paths to their handlers. */
public final class Router {

  /**
   * A matching path.
   *
   * @param template the path with parameter names in braces
   */
  public record Match(String template, Handler handler, Map<String, Object> parameters) {}

  /** Parameters that consume the rest of the path, including any slashes. */
  private static final Set<String> WITH_SLASHES = Set.of("volume", "cidr");

  private static final class Branch {
    final Map<String, Branch> literal = new HashMap<>();
    final Map<String, Handler> handlers = new HashMap<>();
    @Nullable Branch any;
    String anyName = "";
    String template = "";
  }

  private final Branch root = new Branch();
  private final Set<String> served = new LinkedHashSet<>();

  public void get(String template, Handler handler) {
    add("GET", template, handler);
  }

  public void post(String template, Handler handler) {
    add("POST", template, handler);
  }

  public void put(String template, Handler handler) {
    add("PUT", template, handler);
  }

  public void delete(String template, Handler handler) {
    add("DELETE", template, handler);
  }

  /** Registers a handler for an API call, unless one is already registered. */
  public void otherwise(String method, String template, Handler handler) {
    if (!served.contains(method + " " + template)) {
      add(method, template, handler);
    }
  }

  /** Adds a call that exists on a real node but isn't simulated. */
  public void refuse(String method, String template) {
    String call = method + " " + template;
    if (!served.contains(call)) {
      add(
          method,
          template,
          c -> {
            throw ApiError.of(501, "Method '" + call + "' is not simulated");
          });
      served.remove(call);
    }
  }

  private void add(String method, String template, Handler handler) {
    var branch = root;
    for (String segment : segments(template)) {
      if (segment.startsWith("{")) {
        if (branch.any == null) {
          branch.any = new Branch();
          branch.anyName = segment.substring(1, segment.length() - 1);
        }
        branch = branch.any;
      } else {
        branch = branch.literal.computeIfAbsent(segment, s -> new Branch());
      }
    }
    branch.template = template;
    if (branch.handlers.put(method, handler) != null) {
      throw new IllegalStateException("two handlers for " + method + " " + template);
    }
    served.add(method + " " + template);
  }

  /** All implemented calls, as {@code METHOD /path}. */
  public List<String> served() {
    return List.copyOf(served);
  }

  public @Nullable Match find(String method, String path) {
    Map<String, Object> parameters = new LinkedHashMap<>();
    var branch = root;
    var segments = segments(path);
    for (int i = 0; i < segments.size(); i++) {
      var next = branch.literal.get(segments.get(i));
      if (next == null && branch.any != null) {
        next = branch.any;
        boolean swallowsRest = WITH_SLASHES.contains(branch.anyName);
        parameters.put(
            branch.anyName,
            swallowsRest
                ? String.join("/", segments.subList(i, segments.size()))
                : segments.get(i));
        if (swallowsRest) {
          i = segments.size();
        }
      }
      if (next == null) {
        return null;
      }
      branch = next;
    }
    var handler = branch.handlers.get(method);
    return handler == null ? null : new Match(branch.template, handler, parameters);
  }

  private static List<String> segments(String path) {
    List<String> segments = new ArrayList<>();
    for (String segment : path.split("/")) {
      if (!segment.isEmpty()) {
        segments.add(segment);
      }
    }
    return segments;
  }
}
