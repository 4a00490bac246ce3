package pivm.engine.model.manifest.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.text.ManifestFormatter;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.Variables;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKey;

/**
 * The JSON Schema (2020-12) of guest manifests and of other tables of fields, for editors. It is
 * generated from the tables that the readers use. The schema is stricter than the reader only in
 * matters of format: numbers can't be written as strings, and names can't be repeated.
 */
public final class GuestSchema {
  private static final Json.Obj SECRET =
      object(
          Json.object()
              .put(
                  "secret",
                  Json.object()
                      .put("type", "string")
                      .put("pattern", "^(env|file|systemd|age):.+$")
                      .put(
                          "description",
                          "Source of the secret: env:NAME, file:PATH, systemd:NAME or age:CIPHERTEXT")
                      .build())
              .build(),
          Json.object().build(),
          List.of("secret"));

  /**
   * Accepts any text with a VMID placeholder, because the schema can't know what the text will
   * expand to.
   */
  private static final String FILLED = "\\{vmid";

  private final KnownKeys keys;

  /** True if null resets the value of a lower layer. In that case every field accepts null. */
  private final boolean layered;

  private GuestSchema(KnownKeys keys, boolean layered) {
    this.keys = keys;
    this.layered = layered;
  }

  /** Returns the text of the schema file. */
  public static String text(KnownKeys keys) {
    return ManifestFormatter.layOut(new GuestSchema(keys, true).root(), 1, 0) + "\n";
  }

  /** Returns the text of the schema file for a manifest that is one object. */
  public static String text(String title, SchemaFields fields) {
    Json.Obj top = of(fields);
    var schema = document(title);
    top.with("properties", top.get("properties").asObject().with("$schema", type("string")))
        .members()
        .forEach(schema::put);
    return ManifestFormatter.layOut(schema.build(), 1, 0) + "\n";
  }

  /** Returns the schema of an object that isn't part of a guest's entry. */
  public static Json.Obj of(SchemaFields fields, String... required) {
    Json.Obj schema = new GuestSchema(KnownKeys.builtIn(), false).fields(fields);
    return required.length == 0 ? schema : schema.with("required", names(required));
  }

  private Json.Obj root() {
    Json.Obj list = Json.object().put("type", "array").put("items", reference("entry")).build();
    Json.Obj profiles =
        Json.object()
            .put("type", "object")
            .put("description", "Fields for all guests that use the profile")
            .put("patternProperties", comments().build())
            .put("additionalProperties", reference("profile"))
            .build();
    return document("PIVM guest manifest")
        .put(
            "description",
            "The guests of a Proxmox VE cluster, either as a list or as an object that contains the list and its defaults")
        .put("type", Json.array(List.of(Json.of("array"), Json.of("object"))))
        .put("items", requiring("entry", "type"))
        .put(
            "properties",
            Json.object()
                .put("$schema", type("string"))
                .put("defaults", reference("defaults"))
                .put("profiles", profiles)
                .put("guests", list)
                .build())
        .put("patternProperties", comments().build())
        .put("required", Json.array(List.of(Json.of("guests"))))
        .put("additionalProperties", false)
        .put("$defs", definitions())
        .build();
  }

  private Json.Obj definitions() {
    return Json.object()
        .put("entry", requiring("fields", "vmid"))
        .put("fields", entryFields())
        .put("defaults", without("vmid", "except"))
        .put("profile", without("vmid", "except", "profile"))
        .put("exception", without("vmid", "except"))
        .put("by-type", allOf(only(GuestType.LXC), only(GuestType.QEMU), withoutType()))
        .put("secret", SECRET)
        .put("options-lxc", options(GuestType.LXC))
        .put("options-vm", options(GuestType.QEMU))
        .build();
  }

  /** Returns all fields allowed in an entry, a profile or the defaults. */
  private Json.Obj entryFields() {
    return byType(fields(SchemaFields.ENTRY));
  }

  /** Lists the remaining fields, because editors would also suggest those that are forbidden. */
  private Json.Obj without(String... names) {
    Json.Obj all = fields(SchemaFields.ENTRY);
    var properties = Json.object();
    for (String name : all.get("properties").asObject().members().keySet()) {
      if (!List.of(names).contains(name)) {
        properties.put(name, reference("fields/properties/" + name));
      }
    }
    return byType(all.with("properties", properties.build()));
  }

  private static Json.Obj byType(Json.Obj fields) {
    return fields.with("allOf", Json.array(List.of(reference("by-type"))));
  }

  /** Where another layer sets the guest's type, editors suggest the options of both types. */
  private Json.Obj withoutType() {
    var choices = new TreeMap<String, List<Json>>();
    for (GuestType type : GuestType.values()) {
      for (String name : options(type).get("properties").asObject().members().keySet()) {
        choices
            .computeIfAbsent(name, _ -> new ArrayList<>())
            .add(reference("options-" + type.manifestName() + "/properties/" + name));
      }
    }
    var options = Json.object();
    choices.forEach((name, schemas) -> options.put(name, member("anyOf", Json.array(schemas))));
    return member("if", member("required", names("type")))
        .with(
            "else", member("properties", member("options", member("properties", options.build()))));
  }

  /**
   * VS Code lets a keyword beside {@code $ref} replace the definition's, instead of adding to it.
   */
  private static Json.Obj requiring(String definition, String field) {
    return allOf(reference(definition)).with("required", names(field));
  }

  private static Json.Obj allOf(Json... schemas) {
    return member("allOf", Json.array(List.of(schemas)));
  }

  public static Json.Obj type(String... types) {
    return member("type", types.length == 1 ? Json.of(types[0]) : names(types));
  }

  private static Json.Obj member(String name, Json value) {
    return Json.object().put(name, value).build();
  }

  public static Json names(String... names) {
    return Json.texts(List.of(names));
  }

  /**
   * Returns the restrictions for one guest type: only the options of that type are allowed, and
   * fields that belong to the other type are rejected.
   */
  private static Json.Obj only(GuestType type) {
    var properties = Json.object();
    for (SchemaField field : SchemaFields.ENTRY.all()) {
      if (!field.types().contains(type)) {
        properties.put(field.name(), false);
      }
    }
    properties.put("options", reference("options-" + type.manifestName()));
    return Json.object()
        .put(
            "if",
            Json.object()
                .put(
                    "properties",
                    Json.object()
                        .put("type", Json.object().put("const", type.manifestName()).build())
                        .build())
                .put("required", names("type"))
                .build())
        .put("then", Json.object().put("properties", properties.build()).build())
        .build();
  }

  private Json.Obj options(GuestType type) {
    var names = new OptionNames(type, keys);
    var properties = Json.object();
    var patterns = comments();
    for (GuestKey key : keys.all(type)) {
      if (names.misplaced(key.numbered() ? key.base() + key.firstIndex() : key.pattern()) == null) {
        Json.Obj schema =
            switch (key.pattern()) {
              case "cipassword" -> reference("secret");
              case Variables.KEY -> variables(KeySchema.of(key, null));
              default -> KeySchema.of(key, null);
            };
        if (key.numbered()) {
          patterns.put("^" + key.base() + "[0-9]+$", schema);
        } else {
          properties.put(key.pattern(), schema);
        }
      }
    }
    for (String newer : keys.newer(type)) {
      if (newer.endsWith("[n]")) {
        patterns.put("^" + newer.replace("[n]", "[0-9]+$"), Json.object().build());
      } else {
        properties.put(newer, Json.object().build());
      }
    }
    return object(properties.build(), patterns.build(), List.of())
        .with("type", names("object", "null"));
  }

  private static Json.Obj variables(Json.Obj asText) {
    Json.Obj version =
        Json.object()
            .put("type", "integer")
            .put("minimum", 1)
            .put("description", "Raise it to send the secret again")
            .build();
    Json.Obj value =
        SECRET
            .with("properties", SECRET.get("properties").asObject().with("version", version))
            .with(
                "type",
                Json.array(
                    Stream.of("string", "number", "boolean", "object").map(Json::of).toList()));
    Json.Obj byName =
        object(Json.object().build(), comments().put("^\\w+$", value).build(), List.of());
    return Json.object()
        .put("description", "Environment variables by name; a value can be a secret")
        .put("anyOf", Json.array(List.of(byName, asText)))
        .build();
  }

  private Json.Obj fields(SchemaFields fields) {
    var properties = Json.object();
    var patterns = comments();
    for (SchemaField field : fields.all()) {
      if (field.name().endsWith("[n]")) {
        patterns.put("^" + field.name().replace("[n]", "[0-9]+$"), field(field));
        // Editors don't suggest patterns.
        properties.put(field.name().replace("[n]", "0"), field(field));
      } else {
        properties.put(field.name(), field(field));
      }
    }
    return object(properties.build(), patterns.build(), List.of());
  }

  private Json.Obj field(SchemaField field) {
    Json.Obj schema =
        switch (field.shape()) {
          case FieldShape.Choice(List<String> words) ->
              member("enum", Json.array(KeySchema.words(words)));
          case FieldShape.Whole(long least, long most) -> whole(least, most);
          case FieldShape.Vmids(long least, long most) -> vmids(least, most);
          case FieldShape.Exceptions _ -> exceptions();
          case FieldShape.Firewall _ -> FirewallSchema.of(field.name());
          case FieldShape.Flag _ -> member("enum", Json.array(KeySchema.FLAGS));
          case FieldShape.Pattern text -> matching(text.regex(), text.numbers());
          case FieldShape.Names names -> list(names);
          case FieldShape.SshKeys _ -> type("string", "array").with("items", type("string"));
          case FieldShape.Template _ -> template();
          case FieldShape.Key(String key) -> keyed(field, key);
          case FieldShape.RootDisk _ -> type("string");
          case FieldShape.Options _ -> type("object");
          case FieldShape.Secret _ -> reference("secret");
          case FieldShape.Group(SchemaFields group) -> fields(group);
        };
    return described(field, schema);
  }

  private static Json.Obj whole(long least, long most) {
    Json.Obj whole = type("integer");
    whole = least == Long.MIN_VALUE ? whole : whole.with("minimum", Json.of(least));
    return most == Long.MAX_VALUE ? whole : whole.with("maximum", Json.of(most));
  }

  private Json.Obj matching(String regex, boolean numbers) {
    return (numbers ? type("string", "number") : type("string"))
        .with("pattern", Json.of("^(?:" + regex + ")$" + (layered ? "|" + FILLED : "")));
  }

  private Json.Obj list(FieldShape.Names names) {
    String regex = names.each().regex();
    Json.Obj one =
        matching(
            names.separator().isEmpty()
                ? regex
                : "\\s*(?=\\S)(?:%s)(?:%s(?:%1$s))*\\s*".formatted(regex, names.separator()),
            names.each().numbers());
    return anyOf(one, type("array").with("items", one));
  }

  public static Json.Obj anyOf(Json... schemas) {
    return member("anyOf", Json.array(List.of(schemas)));
  }

  private static Json.Obj vmids(long least, long most) {
    return anyOf(
        whole(least, most),
        type("string").with("pattern", Json.of("^[1-9][0-9]{2,8}-[1-9][0-9]{2,8}$")));
  }

  private static Json.Obj exceptions() {
    Json.Obj one = anyOf(reference("exception"), type("null"));
    return object(
        Json.object().build(), comments().put("^[1-9][0-9]{2,8}$", one).build(), List.of());
  }

  private static Json.Obj template() {
    Json.Obj text =
        Json.object()
            .put("type", "string")
            .put(
                "pattern",
                "^(.+:(vztmpl|iso|import)/.+|oci:.+|(.*/)?EXISTING|[1-9][0-9]+|(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_.+-]*)$|"
                    + FILLED)
            .build();
    return anyOf(whole(100, 999_999_999), text);
  }

  /** The limits can differ between guest types, so only the manifest reader checks them. */
  private Json.Obj keyed(SchemaField field, String name) {
    GuestType type = field.types().contains(GuestType.QEMU) ? GuestType.QEMU : GuestType.LXC;
    GuestKey key = keys.find(type, name.replace("[n]", "0"));
    return key == null ? Json.object().build() : KeySchema.of(key, field.description());
  }

  private Json.Obj described(SchemaField field, Json.Obj schema) {
    boolean fits =
        !(field.nullable() || layered)
            || field.shape() instanceof FieldShape.Key
            || field.shape() instanceof FieldShape.Vmids;
    Json.Obj all = fits ? schema : anyOf(schema, type("null"));
    return schema.has("description") ? all : all.with("description", Json.of(field.description()));
  }

  public static Json.Obj object(Json.Obj properties, Json.Obj patterns, List<String> required) {
    var object =
        Json.object()
            .put("type", "object")
            .put("properties", properties)
            .put("patternProperties", patterns)
            .put("additionalProperties", false);
    return required.isEmpty()
        ? object.build()
        : object.put("required", Json.texts(required)).build();
  }

  /** Starts a schema. It tells VS Code's JSON language service which syntax PIVM accepts. */
  public static Json.Builder document(String title) {
    return Json.object()
        .put("$schema", "https://json-schema.org/draft/2020-12/schema")
        .put("title", title)
        .put("allowComments", true)
        .put("allowTrailingCommas", true);
  }

  /** Allows members that are comments. */
  public static Json.Builder comments() {
    return Json.object().put("^//", Json.object().build());
  }

  public static Json.Obj reference(String definition) {
    return Json.object().put("$ref", "#/$defs/" + definition).build();
  }
}
