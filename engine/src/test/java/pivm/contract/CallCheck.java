package pivm.contract;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.ApiCall;
import pivm.proxmox.schema.ApiTable;
import pivm.proxmox.schema.NumberCheck;
import pivm.proxmox.schema.ValueConstraint;
import pivm.proxmox.schema.ValueKind;

/** Checks calls against the table of the API. */
final class CallCheck {
  private CallCheck() {}

  /**
   * Finds errors in a call before it is sent: an unknown path or parameter, a missing parameter or
   * a value of the wrong type.
   *
   * @return one sentence for each error; empty if the call is valid
   */
  static List<String> problems(ApiCall call) {
    ApiTable.Call known = ApiTable.find(call.method(), call.path());
    if (known == null) {
      return List.of("there is no " + call.method() + " " + call.path());
    }
    List<String> problems = new ArrayList<>();
    var given = new LinkedHashMap<>(pathVariables(known.path(), call.path()));
    given.putAll(call.parameters());
    given.forEach((name, value) -> check(known, name, value, given, problems));
    for (ApiTable.Parameter parameter : known.parameters().values()) {
      if (parameter.required() && !given.containsKey(parameter.name())) {
        problems.add(parameter.name() + ": is required");
      }
    }
    return List.copyOf(problems);
  }

  private static Map<String, String> pathVariables(String pattern, String path) {
    var variables = new LinkedHashMap<String, String>();
    List<String> names = List.of(pattern.split("/", -1));
    List<String> values = List.of(path.split("/", -1));
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (name.startsWith("{")) {
        boolean last = i == names.size() - 1;
        variables.put(
            name.substring(1, name.length() - 1),
            last ? String.join("/", values.subList(i, values.size())) : values.get(i));
      }
    }
    return variables;
  }

  private static void check(
      ApiTable.Call call,
      String name,
      String value,
      Map<String, String> given,
      List<String> problems) {
    ApiTable.Parameter parameter = call.find(name);
    if (parameter == null) {
      problems.add(name + ": is not a parameter of " + call.method() + " " + call.path());
      return;
    }
    String problem = problem(parameter.constraint(), value);
    if (problem != null) {
      problems.add(name + ": " + problem);
    }
    String requires = parameter.requires();
    if (requires != null && !given.containsKey(requires)) {
      problems.add(name + ": needs " + requires + " as well");
    }
  }

  /** Returns the reason why a form value is invalid; null if the value has the correct type. */
  private static @Nullable String problem(ValueConstraint constraint, String value) {
    if (constraint.kind() == ValueKind.BOOLEAN) {
      // Forms accept only 0 and 1 as booleans, unlike configs and property strings.
      return value.equals("0") || value.equals("1") ? null : "expected 0 or 1, got '" + value + "'";
    }
    String number = NumberCheck.problem(constraint, value);
    if (number != null) {
      return number;
    }
    if (!constraint.words().isEmpty() && !constraint.words().contains(value)) {
      return "'" + value + "' is not one of " + String.join(", ", constraint.words());
    }
    Integer maxLength = constraint.maxLength();
    if (maxLength != null && value.length() > maxLength) {
      return "is longer than " + maxLength + " characters";
    }
    String pattern = constraint.pattern();
    return pattern == null || Pattern.matches(pattern, value)
        ? null
        : "does not match the pattern " + pattern;
  }
}
