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
 * The JSON Schema (2020-12) of guest manifests, for editors. It is generated from the table that
 * the manifest reader uses. The schema is stricter than the reader only in matters of format:
 * numbers can't be written as strings, and names can't be repeated.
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

  public GuestSchema(KnownKeys keys) {
    this(keys, false);
  }

  private GuestSchema(KnownKeys keys, boolean layered) {
    this.keys = keys;
    this.layered = layered;
  }

  /** Returns the text of the schema file. */
  public static String text(KnownKeys keys) {
    return ManifestFormatter.layOut(new GuestSchema(keys, true).root(), 1, 0) + "\n";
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
                .put("$schema", Json.object().put("type", "string").build())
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

  private static Json.Obj member(String name, Json value) {
    return Json.object().put(name, value).build();
  }

  private static Json names(String... names) {
    return Json.array(List.of(names).stream().map(Json::of).toList());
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
    return object(properties.build(), patterns.build(), List.of());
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

  public Json.Obj fields(SchemaFields fields) {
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
              Json.object().put("enum", Json.array(words.stream().map(Json::of).toList())).build();
          case FieldShape.Whole(long least, long most) ->
              Json.object()
                  .put("type", "integer")
                  .put("minimum", least)
                  .put("maximum", most)
                  .build();
          case FieldShape.Vmids(long least, long most) -> vmids(least, most);
          case FieldShape.Exceptions _ -> exceptions();
          case FieldShape.Firewall _ -> FirewallSchema.of(field.name());
          case FieldShape.Flag _ ->
              Json.object()
                  .put(
                      "enum",
                      Json.array(
                          List.of(
                              KeySchema.yes(), KeySchema.no(), KeySchema.one(), KeySchema.zero())))
                  .build();
          case FieldShape.Pattern(String regex, _) ->
              Json.object()
                  .put("type", "string")
                  .put("pattern", "^(?:" + regex + ")$" + (layered ? "|" + FILLED : ""))
                  .build();
          case FieldShape.Names(boolean vmids) when vmids -> guests();
          case FieldShape.Names _, FieldShape.SshKeys _ -> texts();
          case FieldShape.Template _ -> template();
          case FieldShape.Key(String key) -> keyed(field, key);
          case FieldShape.RootDisk _ -> Json.object().put("type", "string").build();
          case FieldShape.Options _ -> Json.object().put("type", "object").build();
          case FieldShape.Secret _ -> reference("secret");
          case FieldShape.Group(SchemaFields group) -> fields(group);
        };
    return described(field, schema);
  }

  private static Json.Obj vmids(long least, long most) {
    Json.Obj single =
        Json.object().put("type", "integer").put("minimum", least).put("maximum", most).build();
    Json.Obj row =
        Json.object()
            .put("type", "string")
            .put("pattern", "^[1-9][0-9]{2,8}-[1-9][0-9]{2,8}$")
            .build();
    return Json.object().put("anyOf", Json.array(List.of(single, row))).build();
  }

  private static Json.Obj exceptions() {
    Json.Obj nothing = Json.object().put("type", "null").build();
    Json.Obj one =
        Json.object().put("anyOf", Json.array(List.of(reference("exception"), nothing))).build();
    return object(
        Json.object().build(), comments().put("^[1-9][0-9]{2,8}$", one).build(), List.of());
  }

  private static Json.Obj guests() {
    Json.Obj one =
        Json.object()
            .put("type", Json.array(List.of(Json.of("string"), Json.of("integer"))))
            .build();
    Json.Obj list = Json.object().put("type", "array").put("items", one).build();
    return Json.object().put("anyOf", Json.array(List.of(one, list))).build();
  }

  private static Json.Obj texts() {
    return Json.object()
        .put("type", Json.array(List.of(Json.of("string"), Json.of("array"))))
        .put("items", Json.object().put("type", "string").build())
        .build();
  }

  private static Json.Obj template() {
    Json.Obj number =
        Json.object()
            .put("type", "integer")
            .put("minimum", 100)
            .put("maximum", 999_999_999)
            .build();
    Json.Obj text =
        Json.object()
            .put("type", "string")
            .put(
                "pattern",
                "^(.+:(vztmpl|iso|import)/.+|oci:.+|(.*/)?EXISTING|[1-9][0-9]+|(?=.*[A-Za-z])[A-Za-z0-9][A-Za-z0-9_.+-]*)$|"
                    + FILLED)
            .build();
    return Json.object().put("anyOf", Json.array(List.of(number, text))).build();
  }

  /** The limits can differ between guest types, so only the manifest reader checks them. */
  private Json.Obj keyed(SchemaField field, String name) {
    GuestType type = field.types().contains(GuestType.QEMU) ? GuestType.QEMU : GuestType.LXC;
    GuestKey key = keys.find(type, name.replace("[n]", "0"));
    return key == null ? Json.object().build() : KeySchema.of(key, field.description());
  }

  private Json.Obj described(SchemaField field, Json.Obj schema) {
    var described = Json.object();
    boolean fits =
        !(field.nullable() || layered)
            || field.shape() instanceof FieldShape.Key
            || field.shape() instanceof FieldShape.Vmids;
    if (fits) {
      schema.members().forEach(described::put);
    } else {
      Json.Obj nothing = Json.object().put("type", "null").build();
      described.put("anyOf", Json.array(List.of(schema, nothing)));
    }
    return schema.has("description")
        ? described.build()
        : described.put("description", field.description()).build();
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
        : object.put("required", Json.array(required.stream().map(Json::of).toList())).build();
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
