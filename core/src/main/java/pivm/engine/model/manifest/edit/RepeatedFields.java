package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;

/**
 * Joins the values of a list that was typed several times: {@code setup.packages=git
 * setup.packages=curl} means both.
 */
public final class RepeatedFields {
  /** Not an item: the list's removal, a whole list, a change to it, or another guest's keys. */
  private static final Pattern OTHER = Pattern.compile("(?s)|null|[\\[+-].*|from:.*");

  private RepeatedFields() {}

  /**
   * @param fields with the names that they have in an entry
   */
  public static List<String> ofGuest(List<String> fields) {
    return joined(
        fields,
        name ->
            switch (name) {
              case "options.tags" -> ";";
              case "ssh_keys", "cloud_init.sshkeys" -> "\n";
              case "lxc" -> ",";
              default -> isList(SchemaFields.ENTRY, name) ? "," : null;
            });
  }

  /** Variant for lists with commas between their items. */
  public static List<String> of(List<String> fields, Predicate<String> isList) {
    return joined(fields, name -> isList.test(name) ? "," : null);
  }

  /** True for a list in a table, or in one of its groups: {@code setup.packages}. */
  public static boolean isList(SchemaFields table, String name) {
    String[] path = name.split("\\.", 2);
    SchemaField field = table.find(path[0]);
    return field != null
        && (path.length == 1
            ? field.shape() instanceof FieldShape.Names
            : field.shape() instanceof FieldShape.Group group && isList(group.fields(), path[1]));
  }

  private static List<String> joined(
      List<String> fields, Function<String, @Nullable String> separators) {
    Map<String, List<String>> values = new HashMap<>();
    for (String field : fields) {
      String[] sides = field.split("=", 2);
      values
          .computeIfAbsent(sides[0], _ -> new ArrayList<>())
          .add(sides.length == 1 ? "" : sides[1]);
    }
    List<String> joined = new ArrayList<>();
    Set<String> done = new HashSet<>();
    for (String field : fields) {
      String name = field.split("=", 2)[0];
      List<String> all = values.getOrDefault(name, List.of());
      String separator =
          all.size() < 2 || all.stream().anyMatch(OTHER.asMatchPredicate())
              ? null
              : separators.apply(name);
      if (separator == null) {
        joined.add(field);
      } else if (done.add(name)) {
        joined.add(name + "=" + String.join(separator, all));
      }
    }
    return joined;
  }
}
