package pivm.engine.kinds.collection;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.model.inventory.UnreadPart;
import pivm.engine.model.manifest.ObjectSecret;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.reference.Link;
import pivm.proxmox.ApiCall;
import pivm.proxmox.command.NodeCommand;
import pivm.proxmox.config.CachedPatterns;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;
import pivm.proxmox.schema.ValueConstraint;
import pivm.proxmox.schema.ValueKind;

/**
 * A collection of objects in Proxmox, as a row of the table in {@code kinds.datacenter}. The fields
 * and their types come from the parameters in {@code api-calls.tsv}; the row adds the facts that
 * the API's schema lacks. The setters for these facts are only called where the row is defined.
 */
public final class ClusterCollection {

  private ObjectKind kind;
  private final String path;
  private final ObjectShape shape;
  private ObjectScope scope = new ObjectScope.WholeCluster();
  private @Nullable Family family;
  private String list;
  private String keys = "[A-Za-z0-9][A-Za-z0-9._:+-]*";
  private String keysInWords = "a name made up of letters, digits, dots and dashes";
  private String newIdsInWords = "2 or more letters, digits or dashes, a letter first";
  private String example = "ID FIELD=VALUE";
  private String newIds = "[A-Za-z][A-Za-z0-9_-]+";
  private RequiredPrivileges toSee;
  private RequiredPrivileges toChange;
  private CollectionRules rules = new CollectionRules() {};
  private @Nullable SequencedMap<String, CollectionField> fields;

  final SequencedMap<String, String> descriptions = new LinkedHashMap<>();
  final Map<String, SecretField> secrets = new TreeMap<>();
  final List<String> destination = new ArrayList<>();
  final Map<String, String> firstParts = new TreeMap<>();
  final Map<String, ObjectType> types = new TreeMap<>();
  final Map<String, FieldFormat> formats = new TreeMap<>();
  final Set<String> prose = new TreeSet<>();
  private final List<Link> links = new ArrayList<>();
  private GuestEnd guestEnd = GuestEnd.NONE;
  final Set<String> alwaysSet = new TreeSet<>();
  final Set<String> needed = new TreeSet<>();
  final Set<String> leftOut = new TreeSet<>(Set.of("delete", "digest", "lock-token"));
  final Set<String> onlyRoot = new TreeSet<>();

  final Set<String> alwaysSent = new TreeSet<>();
  final Set<String> changesByItself = new TreeSet<>();
  final Set<String> fixed = new TreeSet<>();
  final Set<String> details = new TreeSet<>();
  final Set<String> computed = new TreeSet<>(Set.of("type", "digest"));
  final Map<String, ApiTable.Parameter> ownFields = new TreeMap<>();
  final Map<String, CollectionField.Form> forms = new TreeMap<>();
  final Map<String, String> unset = new TreeMap<>();
  final Set<String> outcomes = new TreeSet<>();
  private Set<String> alternatives = Set.of();
  boolean unicode;
  private List<IdPart> idParts = List.of();
  private final Map<String, List<String>> offered = new HashMap<>();
  private final Set<String> staysSet = new TreeSet<>();
  private boolean permanent;
  private boolean content;
  private @Nullable Set<String> harmless;
  private Predicate<String> harmlessIfNew = _ -> false;
  private @Nullable CompositeId compositeId;
  private @Nullable UnaryOperator<String> changedOn;

  /**
   * @param noun the name of one object: {@code backup job}
   * @param path the collection's path in the API, with a variable for the objects' owner
   */
  public ClusterCollection(String noun, String path, ObjectShape shape) {
    String plural = CountedNouns.plural(noun);
    this.list = plural.toLowerCase(Locale.ROOT).replace(' ', '_');
    this.kind =
        new ObjectKind(
            list.replace('_', '-'),
            noun,
            noun.toLowerCase(Locale.ROOT).replace(' ', '_'),
            ObjectKind.CreationVerb.CREATED,
            false);
    this.path = path;
    this.shape = shape;
    this.toSee = RequiredPrivileges.on("/", "see " + plural, "Sys.Audit");
    this.toChange = RequiredPrivileges.on("/", "change " + plural, "Sys.Modify");
  }

  /** Gives each node its own objects, which need the usual privileges on that node. */
  public ClusterCollection onEachNode() {
    scope = new ObjectScope.EachNode();
    links.add(Link.toNodes(Link.ID).each(this::owner));
    return seenWith("/nodes/{owner}", "Sys.Audit").changedWith("/nodes/{owner}", "Sys.Modify");
  }

  /** Gives each object of another collection its own objects. */
  public ClusterCollection under(ClusterCollection parent) {
    scope = new ObjectScope.Under(parent);
    return links(Link.to(parent.word(), Link.ID).each(this::owner));
  }

  /** Lets entries have several members instead of {@code id}. */
  public ClusterCollection identifiedBy(CompositeId members) {
    compositeId = members;
    return this;
  }

  public @Nullable CompositeId compositeId() {
    return compositeId;
  }

  /** See {@link CompositeId#isAlias}. */
  public boolean isAlias(String id) {
    return compositeId != null && compositeId.isAlias(id);
  }

  /** Derives the path of {@link #changedWith} from an object's id. */
  public ClusterCollection changedOn(UnaryOperator<String> pathOfId) {
    changedOn = pathOfId;
    return this;
  }

  /** Declares that Proxmox takes no token for a change, but only root@pam. */
  public ClusterCollection changedByRoot() {
    kind = kind.changedByRoot();
    return this;
  }

  /** Declares that objects can neither be created nor removed. */
  public ClusterCollection permanent() {
    permanent = true;
    return this;
  }

  /** Adds the fields of a {@link DeclaredContent}. */
  public ClusterCollection withContent() {
    content = true;
    return ownField(
            DeclaredContent.SOURCE,
            ValueKind.TEXT,
            "File in the manifest folder that has its content")
        .format(
            DeclaredContent.SOURCE,
            FieldFormat.matching(
                "(?!/|~|(.*/)?\\.\\./).+", "a path inside the manifest folder, such as host/motd"))
        .ownField(DeclaredContent.TEXT, ValueKind.TEXT, "A short text, instead of source")
        .prose(DeclaredContent.TEXT, FieldFormat.ANY)
        .ownText(
            DeclaredContent.VERSION,
            "Content that the node has or once had, instead of source or text; an undo sets it",
            FieldFormat.matching("[0-9a-f]{16}", "the 16 characters that a plan shows"));
  }

  /** True if only root@pam may set a field. */
  public boolean isOnlyRoot(String field) {
    return onlyRoot.contains(field);
  }

  public boolean hasContent() {
    return content;
  }

  /**
   * True if {@code others} doesn't apply, so that only declared objects are ever touched or
   * reported.
   */
  public boolean ignoresOthers() {
    return isPermanent() || shape.needsShell();
  }

  /** Names the row's member in the family's manifest: {@code zones}. */
  public ClusterCollection listedAs(String name) {
    list = name;
    return this;
  }

  /**
   * Sets the pattern for all keys, new ones included. It must not let a key change which API path
   * is called.
   */
  public ClusterCollection keys(String pattern, String inWords) {
    keys = pattern;
    keysInWords = inWords;
    return newIds(pattern, inWords);
  }

  /** Defines a field that the API's schema lacks or gets wrong. The row's shape sends it. */
  public ClusterCollection ownField(
      String name, ValueKind type, String description, String... choices) {
    ownFields.put(
        name,
        ApiTable.Parameter.of(
            name, new ValueConstraint(type, null, null, null, null, null, null, List.of(choices))));
    return field(name, description);
  }

  /** Defines such a field for a text. */
  public ClusterCollection ownText(String name, String description, FieldFormat format) {
    return ownField(name, ValueKind.TEXT, description).format(name, format);
  }

  /** Defines such a field for a flag that is on while it isn't set. */
  public ClusterCollection ownFlagOn(String name, String description) {
    return ownField(name, ValueKind.BOOLEAN, description).unsetMeans(name, "1");
  }

  /** Corrects the form that a field's parameter suggests. */
  public ClusterCollection form(String name, CollectionField.Form form) {
    forms.put(name, form);
    return this;
  }

  /** Corrects the value that is in effect while a field isn't set. */
  public ClusterCollection unsetMeans(String name, String value) {
    unset.put(name, value);
    return this;
  }

  /** Lists fields that each change has to send, because Proxmox would miss or remove them. */
  public ClusterCollection alwaysSent(String... names) {
    alwaysSent.addAll(List.of(names));
    return this;
  }

  /** Lists fields that can't change, although the call for a change has them. */
  public ClusterCollection fixed(String... names) {
    fixed.addAll(List.of(names));
    return this;
  }

  /**
   * Lists all fields that {@link ObjectShape#complete} adds, if a plan should only spend that call
   * on the objects whose entries declare one of them.
   */
  public ClusterCollection details(String... names) {
    details.addAll(List.of(names));
    return this;
  }

  public Set<String> detailFields() {
    return Collections.unmodifiableSet(details);
  }

  /** Lists fields whose changes don't outdate a plan that leaves them alone. */
  public ClusterCollection changesByItself(String... names) {
    changesByItself.addAll(List.of(names));
    return this;
  }

  /** Names a field that only tells whether the others have taken effect, so nobody has set it. */
  public ClusterCollection outcome(String name) {
    outcomes.add(name);
    return this;
  }

  /** Lists fields that depend on each other, so that setting one of them changes the others. */
  public ClusterCollection alternatives(String... names) {
    alternatives = Set.of(names);
    return this;
  }

  public Set<String> alternatives() {
    return alternatives;
  }

  /** Lists members that Proxmox returns, but that aren't part of an object's configuration. */
  public ClusterCollection computed(String... names) {
    computed.addAll(List.of(names));
    return without(names);
  }

  /** Declares that Proxmox stores any text as it is, unlike {@link StoredText}. */
  public ClusterCollection unicode() {
    unicode = true;
    return this;
  }

  /**
   * Sets the privileges needed to see an object (any one is enough); the path may contain {@code
   * {id}} , {@code {owner}}, or {@code {vmid}} if ids begin with one.
   */
  public ClusterCollection seenWith(String on, String... anyOf) {
    toSee = RequiredPrivileges.on(on, toSee.what(), anyOf);
    return this;
  }

  public ClusterCollection changedWith(String on, String... anyOf) {
    toChange = RequiredPrivileges.on(on, toChange.what(), anyOf);
    return this;
  }

  /**
   * Sets the pattern for the ids of new objects. Existing ids don't have to match the pattern,
   * because they may predate Proxmox's naming rule.
   */
  public ClusterCollection newIds(String pattern, String inWords) {
    newIdsInWords = inWords;
    newIds = pattern;
    return this;
  }

  /**
   * Describes a field for users. Fields with a description are listed first, in the order of these
   * calls.
   */
  public ClusterCollection field(String name, String description) {
    descriptions.put(name, description);
    return this;
  }

  public ClusterCollection field(String name, String description, FieldFormat format) {
    return field(name, description).format(name, format);
  }

  /** Describes a field that holds one line of free text. */
  public ClusterCollection comment(String name, String description) {
    return field(name, description).prose(name, FieldFormat.COMMENT);
  }

  /** Marks a secret that Proxmox never shows; see {@link SecretField}. */
  public ClusterCollection secret(
      String name, String description, Predicate<Json.Obj> used, String... sentWith) {
    secrets.put(name, new SecretField(SecretForm.hidden(), used, List.of(sentWith)));
    return field(name, description);
  }

  /** Marks a secret of which Proxmox shows at least that it is set. */
  public ClusterCollection secret(
      String name, String description, SecretForm form, String... sentWith) {
    secrets.put(
        name,
        new SecretField(form, seen -> !form.mark(seen.get(name)).isEmpty(), List.of(sentWith)));
    return field(name, description);
  }

  /** Returns the secret field that a setting belongs to. */
  public SecretField secret(String setting) {
    return Objects.requireNonNull(secrets.get(SecretField.of(setting)), setting);
  }

  public boolean isSecret(String setting) {
    return secrets.containsKey(SecretField.of(setting));
  }

  public Map<String, SecretField> secrets() {
    return Collections.unmodifiableMap(secrets);
  }

  /** Returns the fields without which Proxmox doesn't create an object with these values. */
  public List<String> neededFields(Map<String, String> values) {
    ObjectType type = type(values);
    return fields().values().stream()
        .filter(field -> field.needed() || (type != null && type.needed().contains(field.name())))
        .map(CollectionField::name)
        .toList();
  }

  /**
   * Returns the commands with which a person edits an object and applies that.
   *
   * @param verb {@code add} or {@code set}
   * @param settings each as {@code FIELD=VALUE}
   */
  public String commands(String verb, String id, List<String> settings) {
    String apply = "pivm apply " + word();
    List<String> words = new ArrayList<>(List.of("pivm", kind().entry().replace('_', '-'), verb));
    if (!isOnly()) {
      words.add(id);
    }
    words.addAll(settings);
    return settings.isEmpty()
        ? apply
        : String.join(" ", words.stream().map(NodeCommand::quoted).toList()) + " && " + apply;
  }

  public ObjectSecret secretOf(String id, String setting) {
    return new ObjectSecret(kind.entry(), id, setting);
  }

  /** Returns the fields of {@link #secretsGoTo}. */
  public List<String> destination() {
    return List.copyOf(destination);
  }

  /** Lists the fields that decide who gets the secrets. Changing one needs approval. */
  public ClusterCollection secretsGoTo(String... names) {
    destination.addAll(List.of(names));
    return this;
  }

  /**
   * Marks a field as a property string.
   *
   * @param first the part that may be written without its name; empty if there is none
   */
  public ClusterCollection parts(String name, String first) {
    firstParts.put(name, first);
    return this;
  }

  /** Lists the values of {@code type} that Proxmox itself provides, with their fields. */
  public ClusterCollection types(List<ObjectType> known) {
    known.forEach(type -> types.put(type.name(), type));
    return this;
  }

  /** Adds a type; see {@link ObjectType#of}. */
  public ClusterCollection withType(String name, String fields) {
    return types(List.of(ObjectType.of(name, fields)));
  }

  /** Sets the format of a field for which the API's schema names none. */
  public ClusterCollection format(String name, FieldFormat format) {
    formats.put(name, format);
    return this;
  }

  /** Marks a field that Proxmox stores encoded, so that it can hold any text. */
  public ClusterCollection prose(String name, FieldFormat format) {
    prose.add(name);
    return format(name, format);
  }

  /** Lists fields that can't be unset. */
  public ClusterCollection alwaysSet(String... names) {
    alwaysSet.addAll(List.of(names));
    return this;
  }

  /** Lists optional fields that can't be unset once they have a value. */
  public ClusterCollection staysSet(String... names) {
    staysSet.addAll(List.of(names));
    return this;
  }

  /** True if an object with these values can lose a field. A flag gets its default instead. */
  boolean canUnset(String name, Map<String, String> values) {
    ObjectType type = type(values);
    return field(name).form() == CollectionField.Form.FLAG
        || (CollectionSchema.isNullable(this, field(name))
            && !staysSet.contains(name)
            && (type == null || !type.required().contains(name)));
  }

  /** Lists fields that a new object needs, although the schema marks them as optional. */
  public ClusterCollection needed(String... names) {
    needed.addAll(List.of(names));
    return this;
  }

  /** Lists fields that a new object needs, and that can't be unset. */
  public ClusterCollection required(String... names) {
    return needed(names).alwaysSet(names);
  }

  /** Lists parameters that aren't fields, such as outdated spellings of other parameters. */
  public ClusterCollection without(String... names) {
    leftOut.addAll(List.of(names));
    return this;
  }

  /**
   * Declares that a mistake in an object reaches many guests, so that writing any other field needs
   * approval.
   *
   * @param names the fields that are harmless, or whose harm the row's rules know completely
   */
  public ClusterCollection harmlessOnly(String... names) {
    harmless = Set.of(names);
    return this;
  }

  /** Selects further fields that are harmless when an object is created. */
  public ClusterCollection harmlessIfNew(Predicate<String> names) {
    harmlessIfNew = names;
    return this;
  }

  boolean isHarmless(String field, ChangeAction action) {
    return harmless == null
        || harmless.contains(field)
        || (action == ChangeAction.CREATE && harmlessIfNew.test(field));
  }

  /** Lists fields that only root@pam may set. */
  public ClusterCollection onlyRoot(String... names) {
    onlyRoot.addAll(List.of(names));
    return this;
  }

  /** Lists the fields that name other objects. */
  public ClusterCollection links(Link... more) {
    links.addAll(List.of(more));
    return this;
  }

  public List<Link> links() {
    return Collections.unmodifiableList(links);
  }

  /** Lets forms ask for an id in parts. */
  public ClusterCollection idParts(IdPart... parts) {
    idParts = List.of(parts);
    return this;
  }

  /** Returns nothing if an id is a single name. */
  public List<IdPart> idParts() {
    return !idParts.isEmpty() || isSingle()
        ? idParts
        : switch (scope()) {
          case ObjectScope.WholeCluster _ -> List.of();
          case ObjectScope.EachNode _ ->
              List.of(IdPart.of("", "Node", Address.NODES), IdPart.of("/", "Name or address"));
          case ObjectScope.Under(var parent) ->
              List.of(
                  IdPart.of("", "In " + parent.kind().noun(), parent.word()),
                  IdPart.of("/", "Name or address"));
        };
  }

  /** Gives forms the words of a field for which neither the schema nor a link has them. */
  public ClusterCollection offers(String field, List<String> words) {
    offered.put(field, words);
    return this;
  }

  public List<String> offered(String field) {
    return offered.getOrDefault(field, field(field).constraint().words());
  }

  /** Returns the links to another collection that {@linkplain Link#orders order} the two. */
  List<Link> linksTo(ClusterCollection other) {
    return links.stream()
        .filter(link -> link.kind().equals(other.word()) && link.orders())
        .toList();
  }

  /** Lets guests' entries name or declare the objects. */
  public ClusterCollection guestEnd(GuestEnd end) {
    guestEnd = end;
    return this;
  }

  public GuestEnd guestEnd() {
    return guestEnd;
  }

  /** Sets the id and the fields of a typical object, for the help: {@code shop comment=Shop}. */
  public ClusterCollection example(String words) {
    example = words;
    return this;
  }

  public String example() {
    return example;
  }

  public ClusterCollection rules(CollectionRules own) {
    rules = own;
    return this;
  }

  public ObjectKind kind() {
    return kind;
  }

  /** Returns the collection's name on the command line: {@code backup-jobs}. */
  public String word() {
    return kind.word();
  }

  /** The JSON key under which the manifest lists the objects, such as {@code backup_jobs}. */
  public String list() {
    return list;
  }

  public String manifest() {
    return family().manifest();
  }

  void join(Family own) {
    family = own;
  }

  public Family family() {
    return Objects.requireNonNull(family, word());
  }

  /** The verbs of its commands. */
  public List<String> verbs() {
    return isOnly()
        ? List.of("show", "set")
        : isPermanent()
            ? List.of("list", "show", "set")
            : List.of("list", "show", "add", "set", "remove");
  }

  public ObjectScope scope() {
    return scope;
  }

  public ObjectShape shape() {
    return shape;
  }

  /** True if its objects always exist, so that they can only be changed. */
  public boolean isPermanent() {
    return permanent || isSingle();
  }

  /** True if each owner has exactly one such object. */
  public boolean isSingle() {
    return shape instanceof SingleShape;
  }

  /** True if the cluster has just one such object, so that its entry needs no id. */
  public boolean isOnly() {
    return isSingle() && scope instanceof ObjectScope.WholeCluster;
  }

  public String subject(String id) {
    return asSubject(id).text();
  }

  public Subject asSubject(String id) {
    return kind.subject(id);
  }

  /** Names all objects of the collection. */
  public Subject asSubject() {
    return Subject.worded(Address.of(kind.word(), ""), kind.plural());
  }

  /** True for the address of one of its objects, or of the whole collection. */
  public boolean contains(Address address) {
    return address.kind().equals(kind.word());
  }

  public CollectionRules rules() {
    return rules;
  }

  /** Returns an object's type; null if it has none, or if another vendor's plugin provides it. */
  public @Nullable ObjectType type(Map<String, String> values) {
    return types.get(values.getOrDefault("type", ""));
  }

  /** Returns nothing if all its objects have the same fields. */
  public List<String> typeNames() {
    return List.copyOf(new TreeSet<>(types.keySet()));
  }

  /** Says that a needed object is missing. It may be declared, but blocked or not requested. */
  public String notCreated(String id) {
    return "there is no " + subject(id) + ", and this plan doesn't create it";
  }

  /** Returns the reason why a new object can't have this id; null if it can. */
  public @Nullable String newIdProblem(String id) {
    return isSingle() || CachedPatterns.matches(newIds, key(id)) ? null : "use " + newIdsInWords;
  }

  /** Returns the pattern that every id must match. */
  public String ids() {
    String own = isSingle() ? "" : "/(" + keys + ")";
    return switch (scope) {
      case ObjectScope.WholeCluster _ -> isSingle() ? ObjectKind.ONLY : keys;
      case ObjectScope.EachNode _ -> "(\\*|" + SchemaFields.NODE_NAME + ")" + own;
      case ObjectScope.Under(ClusterCollection parent) -> "(" + parent.ids() + ")" + own;
    };
  }

  public String idsInWords() {
    String own = isSingle() ? "" : ", then a slash and " + keysInWords;
    return switch (scope) {
      case ObjectScope.WholeCluster _ -> isSingle() ? ObjectKind.ONLY : keysInWords;
      case ObjectScope.EachNode _ -> "the name of a node, or * for every node" + own;
      case ObjectScope.Under(ClusterCollection parent) ->
          "the name of its " + parent.kind().noun() + own;
    };
  }

  /** The privileges needed to see all objects. */
  public RequiredPrivileges toSee() {
    return on(toSee, "");
  }

  /** Describes the gap in the list that someone without {@link #toSee()} gets. */
  public UnreadPart hidden() {
    return new UnreadPart(
        kind.plural(),
        "listing all of them requires "
            + toSee().privileges().getFirst()
            + " on "
            + toSee().paths().getFirst());
  }

  public RequiredPrivileges toSee(String id) {
    return on(toSee, id);
  }

  /** The privileges needed to change all objects. */
  public RequiredPrivileges toChange() {
    return on(toChange, "");
  }

  /** True if the field can be edited in a form: it isn't a secret, and a token may write it. */
  public boolean isEditable(CollectionField field) {
    return field.form() != CollectionField.Form.SECRET && !onlyRoot.contains(field.name());
  }

  public RequiredPrivileges toChange(String id) {
    return changedOn == null
        ? on(toChange, id)
        : new RequiredPrivileges(
            List.of(changedOn.apply(id)), toChange.privileges(), toChange.what());
  }

  private RequiredPrivileges on(RequiredPrivileges needed, String id) {
    String on = needed.paths().getFirst();
    int variable = on.indexOf("/{");
    if (variable >= 0) {
      on =
          id.isEmpty() || isForEveryNode(id)
              ? on.substring(0, variable)
              : on.replace("{owner}", owner(id))
                  .replace("{id}", id)
                  .replace("{vmid}", id.split("-", 2)[0]);
    }
    return new RequiredPrivileges(List.of(on), needed.privileges(), needed.what());
  }

  /** Returns the node or parent that an object belongs to; empty for the cluster. */
  public String owner(String id) {
    return scope instanceof ObjectScope.WholeCluster ? "" : id.split("/", 2)[0];
  }

  /** Returns an id without its owner. */
  public String key(String id) {
    return isSingle()
        ? ""
        : scope instanceof ObjectScope.WholeCluster ? id : id.substring(id.indexOf('/') + 1);
  }

  public String id(String owner, String key) {
    return isOnly()
        ? ObjectKind.ONLY
        : owner.isEmpty() || key.isEmpty() ? owner + key : owner + "/" + key;
  }

  public boolean isForEveryNode(String id) {
    return owner(id).equals(ObjectScope.EVERY_NODE);
  }

  /**
   * Returns the id of the entry that declares such an object for every node; the id itself if there
   * can be none.
   */
  public String forEveryNode(String id) {
    return scope instanceof ObjectScope.EachNode ? id(ObjectScope.EVERY_NODE, key(id)) : id;
  }

  /** Returns the API path of one owner's objects. */
  public String path(String owner) {
    return owner.isEmpty()
        ? path
        : path.substring(0, path.indexOf('{')) + owner + path.substring(path.indexOf('}') + 1);
  }

  /** Returns an API call that addresses one object, without any of the object's fields. */
  public ApiCall call(ApiCall.Method method, String id) {
    return shape.call(method, path(owner(id)), key(id));
  }

  /** Returns the ids of the objects of another collection that an object needs. */
  public Set<String> uses(ClusterCollection other, String id, Map<String, String> values) {
    var ids = new TreeSet<String>();
    linksTo(other).forEach(link -> ids.addAll(link.names().in(id, values)));
    return ids;
  }

  boolean isUnder(ClusterCollection other) {
    return scope instanceof ObjectScope.Under(ClusterCollection parent) && parent.equals(other);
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

  public CollectionField field(String name) {
    return Objects.requireNonNull(fields().get(isSecret(name) ? SecretField.of(name) : name), name);
  }

  /**
   * Normalizes the fields that Proxmox returned for an object. Of a secret, only its {@link
   * SecretForm#mark} is kept.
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
