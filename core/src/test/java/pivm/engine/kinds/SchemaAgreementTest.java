package pivm.engine.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.firewall.FirewallScope.Level;
import pivm.engine.model.manifest.Finding;
import pivm.engine.model.manifest.schema.FieldShape;
import pivm.engine.model.manifest.schema.FirewallFields;
import pivm.engine.model.manifest.schema.ImageFields;
import pivm.engine.model.manifest.schema.NetworkFields;
import pivm.engine.model.manifest.schema.SchemaField;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.testing.Seeds;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** {@code pivm validate} and an editor with the schema give generated values the same verdict. */
@Tag("random")
class SchemaAgreementTest {
  static final List<ResourceKind<?>> ALL = ResourceKinds.ALL;

  private static final List<Json> USUAL =
      json("""
      [null, true, false, 0, 1, -1, 100, 1.5, '', ' ', 'one', 'two words', 'a,b', '-x', '100',
       [], [100], ['one'], ['one', 101], [''], [null], [true], [['one']], {}, {'a': 'b'},
       {'secret': 'env:NAME'}]
      """)
          .elements();

  private static final List<String> WORDS =
      List.of(
          ("one Web-1 eth1 100 102-110 110-102 web-* tag:db pool:a/b name:x tag: what:x a_b g++ 30s"
                  + " 10.0.0.2 10.0.0.2/24 fd00::2 fd00::2/64 /status a/b.sh ../b daily local:8 é"
                  + " https://a/b.iso http:// oci:a/b oci:a/b:1 oci:A pveam pveam:a.tar.zst"
                  + " file:a.iso sha256:12 md5:0123456789abcdef0123456789abcdef")
              .split(" "));

  /** Errors that a schema can't foresee: they take other entries, files, or a parser. */
  private static final Pattern BEYOND_A_SCHEMA =
      Pattern.compile(
          String.join(
              "|",
              "(hostname|type) is missing",
              "there is no (file|profile)",
              "the (needs|ignore) field",
              "isn't a field that can be ignored",
              "is not a (calendar expression|schedule|regular expression)",
              "write 102-110",
              "^lxc",
              "use (only IP addresses|an IPv[46] address)",
              "is not a valid host name",
              "write a relative path",
              "specify one to three",
              "^(port|mtu|pg_num_min|saferemove-stepsize) is '"));

  /** Proxmox declares these as any number, so validate takes fractions. Editors ask for seconds. */
  private static final Set<String> FRACTIONS = Set.of("csnp_interval", "hello_interval");

  /**
   * Where the fields of a table stand in a manifest.
   *
   * @param manifest has {@code %s} in the place of their object
   * @param entries valid objects; each field suits at least one of them
   */
  private record Place(SchemaFields table, String manifest, List<String> entries) {
    Place(SchemaFields table, String manifest, String... entries) {
      this(table, manifest, List.of(entries));
    }
  }

  @ParameterizedTest
  @FieldSource("ALL")
  void validateAndTheSchemaAgree(ResourceKind<?> kind) {
    long seed = Seeds.or(1);
    var random = new Random(seed);
    Schema schema =
        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
            .getSchema(kind.format().schema().get(), InputFormat.JSON);
    List<String> disagreements = new ArrayList<>();
    for (Place place : places(kind)) {
      var judges = new Judges(kind, schema, place);
      for (SchemaField field : place.table().all()) {
        values(field.shape(), random)
            .distinct()
            .forEach(value -> judges.compare(field, value, disagreements));
      }
    }
    assertThat(disagreements).as("seed %d", seed).isEmpty();
  }

  private record Judges(ResourceKind<?> kind, Schema schema, Place place) {
    void compare(SchemaField field, Json value, List<String> disagreements) {
      String name = field.name().replace("[n]", "0");
      List<String> refusals = new ArrayList<>();
      boolean suits = false;
      for (String entry : place.entries()) {
        String text = manifest(entry, name, value);
        List<String> errors =
            kind.format().read("m", text).findings().stream()
                .filter(Finding::isError)
                .map(Finding::message)
                .toList();
        if (errors.isEmpty()
            && spellings(value).noneMatch(one -> fits(manifest(entry, name, one)))
            && !(FRACTIONS.contains(name) && value.equals(new Json.Num("1.5")))) {
          disagreements.add("only validate accepts " + text);
        }
        if (errors.stream().allMatch(BEYOND_A_SCHEMA.asPredicate())) {
          suits = true;
        } else if (isDecidedByTable(field) && fits(text)) {
          refusals.add("only the schema accepts " + text + ": " + errors);
        }
      }
      if (!suits) {
        disagreements.addAll(refusals);
      }
    }

    private boolean fits(String manifest) {
      return schema.validate(manifest, InputFormat.JSON).isEmpty();
    }

    private String manifest(String entry, String name, Json value) {
      return place
          .manifest()
          .replace('\'', '"')
          .formatted(JsonText.write(json(entry).asObject().with(name, value)));
    }

    /** True unless the reader knows more about the field's values than a schema can say. */
    private boolean isDecidedByTable(SchemaField field) {
      return switch (field.shape()) {
        case FieldShape.Choice _, FieldShape.Whole _, FieldShape.Flag _ -> true;
        case FieldShape.Pattern _, FieldShape.Names _ ->
            ClusterCollections.find(kind.word()) == null;
        default -> false;
      };
    }
  }

  /** Editors may ask for the plain spelling: a number without quotes, and null or [] for none. */
  private static Stream<Json> spellings(Json value) {
    if (value instanceof Json.Str(String text) && text.matches("-?(0|[1-9]\\d*)(\\.\\d+)?")) {
      return Stream.of(value, new Json.Num(text));
    }
    return value instanceof Json.Str(String text) && text.isBlank()
        ? Stream.of(value, Json.Null.NULL, Json.array(List.of()))
        : Stream.of(value);
  }

  private static Stream<Json> values(FieldShape shape, Random random) {
    Stream<Json> own =
        switch (shape) {
          case FieldShape.Choice(List<String> words) ->
              words.stream().map(Json::of).flatMap(SchemaAgreementTest::spellings);
          case FieldShape.Whole(long least, long most) ->
              Stream.of(least - 1, least, most, most + 1, 1L << 31, random.nextLong(-10, 70_000))
                  .filter(number -> -1e15 < number && number < 1e15)
                  .map(Json::of);
          case FieldShape.Flag _ -> Stream.of();
          default -> Stream.generate(() -> value(random)).limit(40);
        };
    return Stream.concat(USUAL.stream(), own);
  }

  private static Json value(Random random) {
    return random.nextInt(4) > 0
        ? text(random)
        : Json.array(Stream.generate(() -> text(random)).limit(1 + random.nextInt(2)).toList());
  }

  private static Json text(Random random) {
    String word = pick(WORDS, random);
    return Json.of(
        random.nextInt(4) > 0
            ? word
            : word + pick(List.of(",", " , ", " ", ";", ""), random) + pick(WORDS, random));
  }

  private static String pick(List<String> words, Random random) {
    return words.get(random.nextInt(words.size()));
  }

  private static List<Place> places(ResourceKind<?> kind) {
    SchemaFields table = kind.format().fields();
    ClusterCollection row = ClusterCollections.find(kind.word());
    if (row != null) {
      // Defaults are read like an entry's fields, but needn't make up a whole object.
      String defaults = row.family().isShared() ? "{'" + row.list() + "': %s}" : "%s";
      var fields = new SchemaFields();
      table.all().stream()
          .filter(one -> row.fields().containsKey(one.name()))
          .forEach(one -> fields.plain(one.name(), one.shape(), one.nullable(), ""));
      String list = "'" + row.list() + "': " + (row.isOnly() ? "{}" : "[]");
      return List.of(new Place(fields, "{'defaults': " + defaults + ", " + list + "}", "{}"));
    }
    return switch (kind.format().schemaName()) {
      case "guest" -> {
        String guest = "'vmid': 200, 'hostname': 'a', 'template': 'image'";
        String vm = "[{'type': 'vm', " + guest + ", ";
        yield List.of(
            new Place(
                table, "[%s]", "{'type': 'vm', " + guest + "}", "{'type': 'lxc', " + guest + "}"),
            new Place(SchemaFields.CLOUD_INIT, vm + "'cloud_init': %s}]", "{}"),
            new Place(SchemaFields.HIGH_AVAILABILITY, vm + "'ha': %s}]", "{}"),
            new Place(SchemaFields.SETUP, vm + "'setup': %s}]", "{}"),
            new Place(SchemaFields.HEALTH, vm + "'health': %s}]", "{}"),
            new Place(FirewallFields.of(Level.GUEST), vm + "'firewall': %s}]", "{}"),
            new Place(
                FirewallFields.options(Level.GUEST), vm + "'firewall': {'options': %s}}]", "{}"));
      }
      case "images" ->
          List.of(
              new Place(ImageFields.SETTINGS, "%s", "{'images': []}"),
              new Place(
                  table,
                  "[%s]",
                  "{'os': 'a', 'url': 'https://a/b.iso'}",
                  "{'os': 'a', 'source_page': 'https://a/', 'pattern': 'b'}"));
      case "network" ->
          List.of(
              new Place(
                  table,
                  "[%s]",
                  "{'iface': 'vmbr0', 'type': 'bridge', 'bridge_vlan_aware': true}",
                  "{'iface': 'bond0', 'type': 'bond', 'slaves': 'eth1', 'bond_mode': 'active-backup'}",
                  "{'iface': 'bond0', 'type': 'bond', 'slaves': 'eth1', 'bond_mode': '802.3ad'}",
                  "{'iface': 'lan', 'type': 'vlan', 'vlan-id': 5, 'vlan-raw-device': 'eth1'}",
                  "{'iface': 'eth1', 'state': 'absent'}"),
              new Place(NetworkFields.DNS, "{'nodes': {'a': {'dns': %s}}}", "{}"),
              new Place(
                  NetworkFields.HOST,
                  "{'nodes': {'a': {'hosts': [%s]}}}",
                  "{'address': '10.0.0.1', 'names': 'a'}",
                  "{'address': '10.0.0.1', 'state': 'absent'}"));
      case "firewall" ->
          List.of(
              new Place(table, "%s", "{}"),
              new Place(FirewallFields.options(Level.CLUSTER), "{'options': %s}", "{}"),
              new Place(
                  FirewallFields.options(Level.NODE), "{'nodes': {'a': {'options': %s}}}", "{}"),
              new Place(
                  FirewallFields.options(Level.VNET), "{'vnets': {'a': {'options': %s}}}", "{}"));
      default -> List.of(new Place(table, "%s", "{}"));
    };
  }

  private static Json json(String text) {
    return JsonText.read(text.replace('\'', '"'));
  }
}
