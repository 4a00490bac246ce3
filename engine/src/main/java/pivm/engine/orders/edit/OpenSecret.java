package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.plan.ClusterSession;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;

/**
 * A secret that an assistant's plan leaves open, and that a person types when they approve it. The
 * stored plan only names the field. Until then, a stand-in takes its place in the plan's copy of
 * the manifests, and such a draft never runs.
 */
public record OpenSecret(Edit edit, String field) {
  private static final String OPEN = "=(" + SecretReference.OPEN_IN_WORDS + ")";
  private static final String STAND_IN = "typed:at-approval";

  /** These are files or have several lines, so nobody can type them at a prompt. */
  private static final Set<String> FILES =
      Set.of("data", "encryption-key", "keyring", "master-pubkey", "otel-headers");

  /** Together with a collection's own list, these say who gets a secret. */
  private static final List<String> LOGIN = List.of("share", "username", "domain", "bind_dn");

  /** Returns the secrets that an order leaves open. */
  public static List<OpenSecret> in(Order order) {
    return order.edits().stream()
        .flatMap(edit ->
            edit.set().stream()
                .filter(word -> isOpen(edit, word))
                .map(word -> new OpenSecret(edit, Edit.field(word))))
        .distinct()
        .toList();
  }

  public static boolean isOpen(Edit edit, String word) {
    return word.equals(Edit.field(word) + OPEN) && SecretEdits.isSecret(edit.kind(), word);
  }

  /** Drops the value of {@code FIELD=VALUE} if it is a secret, or a reference to one. */
  public static String withoutValue(String kind, String word) {
    return SecretEdits.isSecret(kind, word) && !word.matches("[^=]*(=(null)?)?")
        ? Edit.field(word) + OPEN
        : word;
  }

  /**
   * Leaves an edit's secrets open, including those that a new object needs and the edit omits. With
   * {@code FIELD=}, a new object does without one.
   */
  public static Edit leftOpen(Edit edit) {
    ClusterCollection row = ClusterCollections.ofEntry(edit.kind());
    if (row == null || edit.verb() != Edit.Verb.CREATE) {
      return edit;
    }
    List<String> words = new ArrayList<>(edit.set());
    words.removeIf(
        word -> SecretEdits.isSecret(edit.kind(), word) && word.matches("[^=]*=(null)?"));
    Map<String, String> values = values(edit);
    values.values().removeIf(String::isEmpty);
    for (String field : row.secrets().keySet()) {
      if (!edit.fields().contains(field) && !FILES.contains(field) && needs(row, field, values)) {
        words.add(field + OPEN);
      }
    }
    return edit.with(words);
  }

  private static boolean needs(ClusterCollection row, String field, Map<String, String> values) {
    return row.equals(SystemRows.MOUNTS)
        ? values.containsKey("username")
            && !values.getOrDefault("options", "").matches("(.*,)?(cred(entials)?=|sec=krb5).*")
        : row.neededFields(values).contains(field) || row.secret(field).isUsedWith(values);
  }

  private static Map<String, String> values(Edit edit) {
    Map<String, String> values = new HashMap<>();
    edit.set().stream()
        .map(word -> word.split("=", 2))
        .filter(word -> word.length == 2)
        .forEach(word -> values.put(word[0], word[1]));
    return values;
  }

  /** True if a person can type what a word of an edit sets. */
  public static boolean canBeTyped(Edit edit, String word) {
    return isOpen(edit, word)
        && (edit.verb() == Edit.Verb.CREATE || edit.verb() == Edit.Verb.CHANGE)
        && !edit.removes()
        && !FILES.contains(Edit.field(word));
  }

  /** True if a form can ask for a secret of a new or an existing object. */
  public static boolean canBeTyped(ClusterCollection row, String field, boolean exists) {
    return row.secrets().containsKey(field)
        && !row.secret(field).isNamed()
        && !FILES.contains(field)
        && !(exists && row.equals(AccessRows.USERS));
  }

  /** Lets a draft's workspace read the stand-in, since some steps can't be planned without it. */
  public static Workspace withStandIn(Workspace copy) {
    var variables = new HashMap<>(copy.environment());
    variables.put(SecretReference.OPEN.locator(), STAND_IN);
    return copy.with(copy.directory(), variables, copy.options());
  }

  private ClusterCollection row() {
    return Objects.requireNonNull(ClusterCollections.ofEntry(edit.kind()));
  }

  /** What an encrypted value has to be bound to. */
  public ObjectSecret use() {
    return row().secretOf(edit.id(), field);
  }

  /** {@code password of storage nas}. */
  public String words() {
    return field + " of " + row().subject(edit.id());
  }

  /** Says why Proxmox couldn't use a value, without quoting it; null if it can. */
  public @Nullable String problem(String value) {
    return row().secret(field).form().problem(value);
  }

  /**
   * @param typed null for the stand-in
   */
  public ManifestChange change(@Nullable SecretReference typed) {
    return SecretEdits.setting(
        row(), edit, field, Objects.requireNonNullElse(typed, SecretReference.OPEN).toString());
  }

  /**
   * Names the fields that decide who gets the secret; empty if only the object's id does. The plan
   * doesn't show those that stay as they are.
   */
  public String destination(ClusterSession manager) {
    ClusterCollection row = row();
    List<Map<String, String>> objects = new ArrayList<>();
    ObjectListing.read(manager, ResourceKinds.of(row))
        .existing()
        .forEach((id, fields) -> {
          if (id.equals(edit.id())
              || (row.isForEveryNode(edit.id()) && row.forEveryNode(id).equals(edit.id()))) {
            objects.add(new HashMap<>(fields));
          }
        });
    List<String> names = Stream.concat(row.destination().stream(), LOGIN.stream()).toList();
    DesiredObject entry = manager.declared().of(ResourceKinds.of(row)).entry(row, edit.id());
    if (objects.isEmpty() && entry != null) {
      Map<String, String> declared = new HashMap<>();
      names.forEach(name -> declared.put(name, Objects.toString(entry.value(name), "")));
      objects.add(declared);
    }
    objects.forEach(fields -> fields.putAll(values(edit)));
    return objects.stream()
        .map(fields ->
            names.stream()
                .filter(name -> !fields.getOrDefault(name, "").isEmpty())
                .map(name -> name + " " + fields.get(name))
                .collect(Collectors.joining(", ")))
        .distinct()
        .collect(Collectors.joining("; "));
  }
}
