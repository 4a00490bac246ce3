package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.Notes;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.SecretReference;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.manifest.edit.ImportedFields;
import pivm.engine.model.manifest.read.ReadManifest;
import pivm.engine.model.plan.RequestedFields;
import pivm.proxmox.json.Json;

/**
 * Writes existing objects of a collection into its manifest, and leaves the rest of the text
 * unchanged.
 */
public final class CollectionImport {

  /** Returns the text of a manifest that declares nothing. */
  public static String empty(ClusterCollection row) {
    return "{\n  \"$schema\": \"../schemas/%s.json\",\n  \"%s\": %s\n}\n"
        .formatted(row.family().word(), row.list(), row.isOnly() ? "{}" : "[]");
  }

  /**
   * Returns the manifest entries for the given objects, with secrets replaced by references.
   *
   * @param seen the objects as Proxmox returns them, by id
   * @param guests the declared guests; a guest whose entry names the object isn't listed again as a
   *     member
   * @param encrypted encrypts a secret that Proxmox shows; it returns null if there is no key
   * @param leftOut is told about each object and field that a manifest can't declare; such a field
   *     is null in its entry
   */
  public static List<Json.Obj> entries(
      ClusterCollection row,
      SortedMap<String, Json.Obj> seen,
      DesiredState guests,
      BiFunction<ObjectSecret, String, @Nullable SecretReference> encrypted,
      Consumer<UnreadPart> leftOut) {
    List<Json.Obj> entries = new ArrayList<>();
    seen.forEach((id, object) -> {
      if (!id.matches(row.ids())) {
        leftOut.accept(new UnreadPart(row.asSubject(id), "a manifest can't use this id"));
      } else if (!row.rules().isOwn(id)
          && !row.guestEnd().declares(id, guests)
          && !row.rules().isBuiltIn(id, object)) {
        entries.add(
            entry(
                row,
                id,
                object,
                guests,
                encrypted,
                reason -> leftOut.accept(new UnreadPart(row.asSubject(id), reason))));
      }
    });
    entries.removeIf(entry -> row.isSingle() && entry.members().size() == 1);
    return entries;
  }

  private static Json.Obj entry(
      ClusterCollection row,
      String id,
      Json.Obj object,
      DesiredState guests,
      BiFunction<ObjectSecret, String, @Nullable SecretReference> encrypted,
      Consumer<String> leftOut) {
    SortedMap<String, String> values = row.values(object);
    values.keySet().removeAll(row.secrets.keySet());
    row.rules().dropDerived(id, values);
    if (row.guestEnd() instanceof Membership members) {
      members.dropNamed(id, values, guests);
    }
    SortedMap<String, String> invalid = dropInvalid(row, id, values);
    if (invalid.remove("type") != null) {
      leftOut.accept(
          "its type "
              + object.text("type")
              + " comes from a plugin that PIVM doesn't know, so the entry is incomplete and can't re-create it");
    }
    invalid.forEach((name, problem) -> leftOut.accept("its " + name + ", which " + problem));
    List<String> unknown =
        object.members().keySet().stream()
            .filter(name -> !row.fields().containsKey(name) && !row.computed.contains(name))
            .sorted()
            .toList();
    if (!unknown.isEmpty()) {
      leftOut.accept("fields that PIVM doesn't know: " + String.join(", ", unknown));
    }
    Json.Builder entry = Json.object().put("id", id);
    for (CollectionField field : row.fields().values()) {
      String value = values.get(field.name());
      SecretField secret = row.secrets.get(field.name());
      if (secret != null && secret.used().test(object)) {
        Json.Builder named = Json.object();
        for (String setting : secret.settings(field.name(), object)) {
          SecretReference sealed =
              secret.form().shows() == SecretForm.Shown.SECRET
                  ? encrypted.apply(row.secretOf(id, setting), object.text(setting, ""))
                  : null;
          named.put(
              SecretField.name(setting),
              (sealed == null ? variable(row, id, setting) : sealed).written());
        }
        entry.put(field.name(), secret.isNamed() ? named.build() : named.build().get(field.name()));
      } else if (value != null) {
        entry.put(field.name(), field.written(value));
      } else if (invalid.containsKey(field.name())) {
        entry.put(field.name(), Json.Null.NULL);
      }
    }
    return entry.build();
  }

  private static SecretReference variable(ClusterCollection row, String id, String setting) {
    return new SecretReference(
        SecretReference.Source.ENV,
        (row.subject(id) + " " + setting).toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"));
  }

  /**
   * Removes the values that a manifest can't declare, such as those that only a newer Proxmox
   * accepts, and returns their problems by field.
   */
  static SortedMap<String, String> dropInvalid(
      ClusterCollection row, String id, SortedMap<String, String> values) {
    var problems = new TreeMap<String, String>();
    var settings = new TreeMap<String, Setting>();
    values.forEach((name, value) -> {
      String problem = row.field(name).problem(value);
      if (problem == null) {
        settings.put(name, Setting.of(value));
      } else {
        problems.put(name, problem);
      }
    });
    problems.putAll(EntryCheck.problems(row, id, settings, Map.of()));
    values.keySet().removeAll(problems.keySet());
    return problems;
  }

  /**
   * Adds the entries that a manifest lacks. If the manifest was empty, it declares every object
   * afterwards, so this method also configures it to report any undeclared objects that appear
   * later.
   *
   * @param update true to also update the fields that differ in existing entries
   * @throws IllegalArgumentException if the manifest has an error
   */
  public static String into(
      ClusterCollection row,
      String text,
      List<Json.Obj> found,
      boolean update,
      ImportedFields fields) {
    List<Json.Obj> entries =
        found.stream()
            .filter(entry -> !fields.of(row.kind(), entry.text("id", "")).wanted().isEmpty())
            .toList();
    DesiredObjects declared = read(row, text);
    List<Json.Obj> added =
        entries.stream()
            .filter(entry -> declared.entry(row, entry.text("id", "")) == null)
            .toList();
    var edited = new CollectionText(row, text);
    edited.add(
        added.stream().map(row.rules()::imported).map(CollectionImport::declarable).toList());
    for (Json.Obj entry : update ? entries : List.<Json.Obj>of()) {
      DesiredObject own = declared.objects().get(entry.text("id", ""));
      if (own != null && own.absent()) {
        edited.unset(own.id(), "state");
        declarable(row.rules().imported(entry))
            .without("id")
            .members()
            .forEach((field, value) -> {
              if (!own.settings().containsKey(field)) {
                edited.set(own.id(), field, value);
              }
            });
      }
    }
    if (!added.isEmpty() && declared.isEmpty() && fields.wanted().hasAll(row.kind())) {
      edited.reportOthers();
    }
    // The manifest's defaults also apply to new entries, and may differ from the objects' actual
    // values.
    DesiredObjects now = CollectionReader.read(row, row.manifest(), edited.text()).value();
    for (Json.Obj entry : update ? entries : added) {
      DesiredObject object = Objects.requireNonNull(now.entry(row, entry.text("id", "")));
      SortedMap<String, String> values = row.values(entry);
      values.putAll(row.rules().implied(object.id(), values));
      ImportedFields.OfObject adopted = fields.of(row.kind(), entry.text("id", ""));
      for (String name :
          adopted.completes() && edited.has(object.id())
              ? plainValues(row, object.id(), row.values(declarable(entry))).keySet()
              : Set.<String>of()) {
        if (entry.has(name)
            && adopted.takes(name)
            && !object.settings().containsKey(name)
            && !object.ignored().contains(name)
            && !added.contains(entry)) {
          edited.set(object.id(), name, entry.get(name));
        }
      }
      for (var setting : object.without(row, object.ignored()).settings().entrySet()) {
        if (!adopted.takes(setting.getKey())) {
          continue;
        }
        if (entry.members().get(setting.getKey()) instanceof Json.Null) {
          // Any declared value would overwrite the one that was left out.
          edited.unset(object.id(), setting.getKey());
          continue;
        }
        if (row.rules().accepts(setting.getKey(), setting.getValue(), values)) {
          continue;
        }
        if (!ObjectDifference.isMet(row.field(setting.getKey()), setting.getValue(), values)
            || isOutdated(setting.getValue(), entry.get(setting.getKey()))) {
          String value = values.get(setting.getKey());
          Json written =
              value == null || entry.has(setting.getKey())
                  ? entry.get(setting.getKey())
                  : row.field(setting.getKey()).written(value);
          Set<String> kept = adopted.kept().parts(setting.getKey());
          if (!kept.isEmpty()
              && new RequestedObjects(row, RequestedFields.ALL)
                      .partly(setting.getKey(), setting.getValue(), kept, values)
                  instanceof Setting.Value(String mixed)) {
            written = row.field(setting.getKey()).written(mixed);
          }
          if (!edited.has(object.id())) {
            edited.add(List.of(entry.only(List.of("id"))));
          }
          edited.set(
              object.id(), setting.getKey(), withDeclared(written, object, setting.getKey()));
          dropIfShared(row, edited, object.id(), setting.getKey());
        }
      }
    }
    return edited.text();
  }

  /**
   * An exception to the defaults, or to the entry for every node, goes once it equals their value.
   */
  private static void dropIfShared(
      ClusterCollection row, CollectionText edited, String id, String field) {
    var shared = new CollectionText(row, edited.text());
    shared.unset(id, field);
    if (shared.source(id, field) == null) {
      return;
    }
    DesiredObject with =
        CollectionReader.read(row, row.manifest(), edited.text()).value().entry(row, id);
    ReadManifest<DesiredObjects> shorter =
        CollectionReader.read(row, row.manifest(), shared.text());
    DesiredObject without = shorter.hasErrors() ? null : shorter.value().entry(row, id);
    if (with != null && without != null && with.settings().equals(without.settings())) {
      edited.unset(id, field);
    }
  }

  /**
   * Returns the values that can join an entry: no secrets, defaults, or members that guests may
   * declare.
   */
  public static SortedMap<String, String> plainValues(
      ClusterCollection row, String id, Map<String, String> all) {
    var values = new TreeMap<>(all);
    row.rules().dropDerived(id, values);
    values
        .entrySet()
        .removeIf(one ->
            !row.fields().containsKey(one.getKey())
                || row.isSecret(one.getKey())
                || one.getValue().equals(row.field(one.getKey()).unset())
                || Notes.seemToHoldPassword(one.getKey(), one.getValue())
                || (row.guestEnd() instanceof Membership members
                    && members.field().equals(one.getKey())));
    return values;
  }

  private static Json.Obj declarable(Json.Obj entry) {
    return entry.only(
        entry.members().keySet().stream().filter(name -> !entry.get(name).isNull()).toList());
  }

  private static boolean isOutdated(Setting declared, Json imported) {
    SecretReference now = SecretReference.of(imported.asObject());
    return declared instanceof Setting.Secret(SecretReference old)
        && old.isEncrypted()
        && now != null
        && now.isEncrypted()
        && !now.equals(old);
  }

  /** Keeps the references of the named secrets that an entry already has. */
  private static Json withDeclared(Json imported, DesiredObject entry, String field) {
    Json all = imported;
    for (String name : imported.asObject().members().keySet()) {
      if (entry.settings().get(field + "." + name) instanceof Setting.Secret(SecretReference own)) {
        all = all.asObject().with(name, own.written());
      }
    }
    return all;
  }

  private static DesiredObjects read(ClusterCollection row, String text) {
    ReadManifest<DesiredObjects> read = CollectionReader.read(row, row.manifest(), text);
    if (read.hasErrors()) {
      throw new IllegalArgumentException(read.findings().getFirst().toString());
    }
    return read.value();
  }

  private CollectionImport() {}
}
