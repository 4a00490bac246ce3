package pivm.engine.kinds.collection;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ObjectKind;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/**
 * A row of {@link ClusterCollections}: a collection of objects that Proxmox lists, creates, changes
 * and removes. The fields and their types come from the parameters in {@code api-calls.tsv}; the
 * row adds the facts that the API's schema lacks. The setters for these facts are only called by
 * {@link ClusterCollections}.
 */
public final class ClusterCollection {

  /** The ways in which an API call can identify an object. */
  enum Addressing {
    /**
     * An object is created by a call to the collection's path, and changed or removed by a call to
     * {@code COLLECTION/ID}.
     */
    PATH,
    /** All calls go to {@code COLLECTION/ID}. */
    PATH_ALWAYS,
    /** All calls go to the collection, with the id as a parameter. */
    PARAMETER
  }

  /**
   * A field whose value is only referred to in manifests.
   *
   * @param used determines from the other fields whether an object has this secret; used for
   *     imports
   * @param sentWith other fields; the secret is sent again whenever one of these fields changes
   */
  record Secret(Predicate<Json.Obj> used, List<String> sentWith) {}

  private final ObjectKind kind;
  private final String path;
  private final String idParameter;
  private Addressing addressing = Addressing.PATH;
  private boolean listedBriefly;
  private String example = "ID FIELD=VALUE";
  private String newIds = "[A-Za-z][A-Za-z0-9_-]+";
  private RequiredPrivileges toSee;
  private RequiredPrivileges toChange;
  private CollectionRules rules = new CollectionRules() {};
  private @Nullable SequencedMap<String, CollectionField> fields;

  final SequencedMap<String, String> descriptions = new LinkedHashMap<>();
  final Map<String, Secret> secrets = new TreeMap<>();
  final Map<String, String> firstParts = new TreeMap<>();
  final Map<String, ObjectType> types = new TreeMap<>();
  final Map<String, FieldFormat> formats = new TreeMap<>();
  final Set<String> prose = new TreeSet<>();
  final Map<String, ClusterCollection> references = new TreeMap<>();
  final Set<String> alwaysSet = new TreeSet<>();
  final Set<String> needed = new TreeSet<>();
  final Set<String> leftOut = new TreeSet<>();
  final Set<String> onlyRoot = new TreeSet<>();

  /**
   * @param noun the name of one object: {@code backup job}
   * @param path the collection's path in the API
   * @param idParameter the name of an object's id in the API; manifests always call it {@code id}
   */
  ClusterCollection(String noun, String path, String idParameter) {
    this.kind =
        new ObjectKind(
            noun.replace(' ', '-') + "s",
            noun,
            noun.replace(' ', '_'),
            ObjectKind.CreationVerb.CREATED,
            false);
    this.path = path;
    this.idParameter = idParameter;
    this.toSee = RequiredPrivileges.on("/", "see " + noun + "s", "Sys.Audit");
    this.toChange = RequiredPrivileges.on("/", "change " + noun + "s", "Sys.Modify");
  }

  ClusterCollection addressed(Addressing mode) {
    addressing = mode;
    return this;
  }

  /** Declares that Proxmox's list omits some fields, so each object must be read individually. */
  ClusterCollection listedBriefly() {
    listedBriefly = true;
    return this;
  }

  /**
   * Sets the privileges needed to see an object (any one is enough); the path may end in {@code
   * {id}}.
   */
  ClusterCollection seenWith(String on, String... anyOf) {
    toSee = RequiredPrivileges.on(on, toSee.what(), anyOf);
    return this;
  }

  ClusterCollection changedWith(String on, String... anyOf) {
    toChange = RequiredPrivileges.on(on, toChange.what(), anyOf);
    return this;
  }

  /**
   * Sets the pattern for the ids of new objects. Existing ids don't have to match the pattern,
   * because they may predate Proxmox's naming rule.
   */
  ClusterCollection newIds(String pattern) {
    newIds = pattern;
    return this;
  }

  /**
   * Describes a field for users. Fields with a description are listed first, in the order of these
   * calls.
   */
  ClusterCollection field(String name, String description) {
    descriptions.put(name, description);
    return this;
  }

  ClusterCollection secret(
      String name, String description, Predicate<Json.Obj> used, String... sentWith) {
    secrets.put(name, new Secret(used, List.of(sentWith)));
    return field(name, description);
  }

  /**
   * Marks a field as a property string.
   *
   * @param first the part that may be written without its name; empty if there is none
   */
  ClusterCollection parts(String name, String first) {
    firstParts.put(name, first);
    return this;
  }

  /** Lists the values of {@code type} that Proxmox itself provides, with their fields. */
  ClusterCollection types(List<ObjectType> known) {
    known.forEach(type -> types.put(type.name(), type));
    return this;
  }

  /** Sets the format of a field for which the API's schema names none. */
  ClusterCollection format(String name, FieldFormat format) {
    formats.put(name, format);
    return this;
  }

  /** Marks a field that Proxmox stores encoded, so that it can hold any text. */
  ClusterCollection prose(String name, FieldFormat format) {
    prose.add(name);
    return format(name, format);
  }

  /** Lists fields that can't be unset. */
  ClusterCollection alwaysSet(String... names) {
    alwaysSet.addAll(List.of(names));
    return this;
  }

  /** Lists fields that a new object needs, although the schema marks them as optional. */
  ClusterCollection needed(String... names) {
    needed.addAll(List.of(names));
    return this;
  }

  /** Lists parameters that aren't fields, such as outdated spellings of other parameters. */
  ClusterCollection without(String... names) {
    leftOut.addAll(List.of(names));
    return this;
  }

  /** Lists fields that only root@pam may set. They are compared, but never written. */
  ClusterCollection onlyRoot(String... names) {
    onlyRoot.addAll(List.of(names));
    return this;
  }

  /**
   * Declares that a field holds the id of another object. That object is created first, and can't
   * be removed while the field refers to it.
   */
  ClusterCollection refers(String name, ClusterCollection other) {
    references.put(name, other);
    return this;
  }

  /** Sets the id and the fields of a typical object, for the help: {@code shop comment=Shop}. */
  ClusterCollection example(String words) {
    example = words;
    return this;
  }

  public String example() {
    return example;
  }

  ClusterCollection rules(CollectionRules own) {
    rules = own;
    return this;
  }

  public ObjectKind kind() {
    return kind;
  }

  /**
   * Returns the collection's name on the command line, which is also the name of its manifest:
   * {@code backup-jobs}.
   */
  public String word() {
    return kind.word();
  }

  /** The JSON key under which the manifest lists the objects, such as {@code backup_jobs}. */
  public String list() {
    return kind.entry() + "s";
  }

  public String manifest() {
    return "cluster/" + word() + ".json";
  }

  public String subject(String id) {
    return asSubject(id).text();
  }

  public Subject asSubject(String id) {
    return Subject.of(kind.noun(), id);
  }

  /** Names all objects of the collection. */
  public Subject asSubject() {
    return Subject.worded(Address.of(kind.word(), ""), kind.noun() + "s");
  }

  /** True for the address of one of its objects, or of the whole collection. */
  public boolean contains(Address address) {
    return address.kind().equals(kind.word());
  }

  public CollectionRules rules() {
    return rules;
  }

  public boolean isListedBriefly() {
    return listedBriefly;
  }

  /** Returns an object's type; null if it has none, or if another vendor's plugin provides it. */
  @Nullable ObjectType type(Map<String, String> values) {
    return types.get(values.getOrDefault("type", ""));
  }

  /** True if the API returns a member that isn't part of an object's configuration. */
  boolean isBookkeeping(String member) {
    return member.equals(idParameter) || Set.of("type", "digest", "next-run").contains(member);
  }

  boolean allowsNew(String id) {
    return id.matches(newIds);
  }

  /**
   * Returns the pattern that every id must match. The pattern ensures that an id can't change which
   * API path is called.
   */
  String ids() {
    return addressing == Addressing.PARAMETER
        ? "[A-Za-z0-9._-]+(/[A-Za-z0-9._-]+){0,2}"
        : "[A-Za-z0-9][A-Za-z0-9._:+-]*";
  }

  /** The privileges needed to see all objects. */
  public RequiredPrivileges toSee() {
    return on(toSee, "");
  }

  /** Describes the gap in the list that someone without {@link #toSee()} gets. */
  public UnreadPart hidden() {
    return new UnreadPart(
        kind.noun() + "s",
        "listing all of them requires "
            + toSee().privileges().getFirst()
            + " on "
            + toSee().paths().getFirst());
  }

  public RequiredPrivileges toSee(String id) {
    return on(toSee, "/" + id);
  }

  /** The privileges needed to change all objects. */
  public RequiredPrivileges toChange() {
    return on(toChange, "");
  }

  /**
   * True if the field can be edited in a form: it fits on one line, it isn't a secret, and PIVM is
   * allowed to write it.
   */
  public boolean isEditable(CollectionField field) {
    return field.form() != CollectionField.Form.SECRET
        && field.form() != CollectionField.Form.LINES
        && !onlyRoot.contains(field.name());
  }

  public RequiredPrivileges toChange(String id) {
    return on(toChange, "/" + id);
  }

  private static RequiredPrivileges on(RequiredPrivileges needed, String below) {
    return new RequiredPrivileges(
        List.of(needed.paths().getFirst().replace("/{id}", below)),
        needed.privileges(),
        needed.what());
  }

  public ApiCall listing() {
    return ApiCall.get(path);
  }

  public String id(Json.Obj listed) {
    return listed.text(idParameter, "");
  }

  /** Returns an API call that addresses one object, without any of the object's fields. */
  public ApiCall call(ApiCall.Method method, String id) {
    boolean inPath =
        addressing == Addressing.PATH_ALWAYS
            || (addressing == Addressing.PATH && method != ApiCall.Method.POST);
    var call = new ApiCall(method, inPath ? path + "/" + id : path, new TreeMap<>());
    return inPath ? call : call.with(idParameter, id);
  }

  /** Returns the API parameters for an HTTP method, except the object's id. */
  public Map<String, ApiTable.Parameter> parameters(ApiCall.Method method) {
    String at = call(method, "id").path();
    var parameters =
        new TreeMap<>(
            Objects.requireNonNull(
                    ApiTable.find(method, at), () -> "api-calls.tsv lacks " + method + " " + at)
                .parameters());
    parameters.remove(idParameter);
    return parameters;
  }

  /**
   * Returns the fields by name. They are loaded on first use, so that commands that don't need them
   * start faster.
   */
  public synchronized SequencedMap<String, CollectionField> fields() {
    SequencedMap<String, CollectionField> known = fields;
    if (known == null) {
      known = Collections.unmodifiableSequencedMap(CollectionField.of(this));
      fields = known;
    }
    return known;
  }

  CollectionField field(String name) {
    return Objects.requireNonNull(fields().get(name), name);
  }

  /**
   * Normalizes the fields that Proxmox returned for an object. Of a {@link ShownSecret}, only its
   * mark is kept; other secrets are left out.
   */
  public SortedMap<String, String> values(Json.Obj seen) {
    var values = new TreeMap<String, String>();
    for (CollectionField field : fields().values()) {
      String value = field.normal(seen.get(field.name()));
      if (!value.isEmpty()) {
        values.put(field.name(), value);
      }
    }
    return values;
  }

  @Override
  public String toString() {
    return word();
  }
}
