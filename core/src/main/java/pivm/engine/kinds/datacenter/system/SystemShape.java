package pivm.engine.kinds.datacenter.system;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionRules;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.kinds.collection.ObjectShape;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.ApiTable;

/** The shape and the rules of a collection that has a root shell behind it. */
public abstract class SystemShape extends ObjectShape implements CollectionRules {
  /** The member that marks what came with the installation. */
  static final String BUILT_IN = "built_in";

  /** The member that says why an import leaves an object out. */
  static final String LEFT_OUT = "left_out";

  private @Nullable ClusterCollection row;

  public static SystemShape of(ClusterCollection row) {
    return (SystemShape) row.shape();
  }

  /** Creates the row whose shape and rules this is. */
  final ClusterCollection newRow(String noun, String path) {
    row =
        new ClusterCollection(noun, path, this).rules(this).unicode().computed(BUILT_IN, LEFT_OUT);
    return row;
  }

  final ClusterCollection row() {
    return Objects.requireNonNull(row);
  }

  /** Returns what the node has to be asked about an object; see {@code state.sh}. */
  public abstract List<String> questions(String key, Map<String, String> wanted);

  /** Returns the questions that find undeclared objects. */
  public List<String> survey() {
    return List.of();
  }

  /** Returns a node's objects by key. */
  public abstract SortedMap<String, Json.Obj> objects(NodeSystem system);

  /** Says how an object is doing, beyond its fields; empty if its kind only has settings. */
  public String state(String key, NodeSystem system) {
    return "";
  }

  abstract void write(String key, ObjectDifference change, SystemDraft draft);

  /** Returns why no entry may have this key; null if one may. */
  @Nullable String forbidden(String key) {
    return null;
  }

  /**
   * True if an object still has the values that a change was planned from. How much of them shows
   * depends on what is wanted.
   */
  public boolean isSame(Map<String, String> planned, Map<String, String> now) {
    return planned.equals(now);
  }

  /** Returns how the running system differs from an object's configuration; null if it doesn't. */
  @Nullable FieldChange running(String key, NodeSystem system) {
    return null;
  }

  final Map<String, Map<String, String>> asked(NodeSystem system) {
    return system.asked().getOrDefault(row().word(), Map.of());
  }

  final @Nullable String wanted(NodeSystem system, String key, String field) {
    return asked(system).getOrDefault(key, Map.of()).get(field);
  }

  /** Returns what an object provides if it may bring any path or device to its node. */
  final List<Address> anything(ObjectDifference change) {
    String node = row().owner(change.id());
    return List.of(
        new Address(Address.PATHS, node, ""), new Address(Address.PCI_DEVICES, node, ""));
  }

  static FieldChange untilReboot(NodeSystem system, String from, String to) {
    return new FieldChange(
        "running",
        from,
        to,
        ChangeEffect.PENDING,
        "it waits for a reboot: pivm node reboot " + system.node());
  }

  /** The first online node stands for what all nodes share. */
  static NodeSystem system(String owner, ObjectReader reader) {
    Inventory inventory = reader.inventory();
    return reader.systems().of(owner.isEmpty() ? inventory.firstOnlineNode() : owner);
  }

  /** Its row's path is just the node's name. */
  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    return objects(system(path, reader));
  }

  @Override
  public final boolean needsShell() {
    return true;
  }

  @Override
  public final ApiCall call(ApiCall.Method method, String path, String key) {
    return ObjectOperation.NO_CALL;
  }

  @Override
  public final List<ApiCall> calls(
      ClusterCollection row, ObjectDifference change, ObjectFacts facts) {
    return List.of(ObjectOperation.NO_CALL);
  }

  @Override
  public final Map<String, ApiTable.Parameter> parameters(ApiCall.Method method, String path) {
    return Map.of();
  }

  @Override
  public boolean isBuiltIn(String id, Json.Obj seen) {
    return seen.flag(BUILT_IN) || forbidden(row().key(id)) != null;
  }

  @Override
  public @Nullable String whyUnmanaged(Json.Obj seen) {
    return seen.text(LEFT_OUT);
  }

  @Override
  public List<String> faults(DesiredObject entry) {
    long origins =
        Stream.of(DeclaredContent.SOURCE, DeclaredContent.TEXT, NodeFiles.SECRET)
            .map(name -> entry.settings().getOrDefault(name, new Setting.Unset()))
            .filter(one -> !(one instanceof Setting.Unset))
            .count();
    String fault =
        origins > 1
            ? "it has its content twice; keep one of source, text and content"
            : forbidden(row().key(entry.id()));
    return fault == null ? List.of() : List.of(fault);
  }

  @Override
  public boolean accepts(String field, Setting declared, Map<String, String> values) {
    return DeclaredContent.isOrigin(field);
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    SystemDraft.planned(row(), change, facts).refusals().forEach(review::block);
  }

  @Override
  public List<String> warnings(ObjectDifference change, ObjectFacts then) {
    SystemDraft draft = SystemDraft.planned(row(), change, then);
    return Stream.concat(
            draft.notes().stream(),
            draft.takesGraphics() ? sharers(draft.before().node(), then) : Stream.empty())
        .toList();
  }

  /** A card that is taken from its driver has no device file. */
  private static Stream<String> sharers(String node, ObjectFacts facts) {
    return facts.inventory().guests().values().stream()
        .filter(guest -> guest.type() == GuestType.LXC && guest.node().equals(node))
        .filter(guest ->
            Reading.attempt(() -> facts.reader().config(guest).values().toString())
                .orElse("")
                .matches("(?s).*/dev/(dri|nvidia|kfd).*"))
        .map(guest ->
            guest.subject()
                + " uses a graphics card of the node, and can't start after the reboot if it is this one");
  }

  @Override
  public List<String> omissions(DesiredObject declared, ObjectDifference change) {
    return change.changes(DeclaredContent.VERSION)
        ? List.of("to see the lines: pivm plan nodes --diff")
        : List.of();
  }

  @Override
  public @Nullable FieldChange pending(String id, ObjectFacts facts) {
    return running(row().key(id), system(row().owner(id), facts.reader()));
  }

  @Override
  public final @Nullable String trouble(String id, ObjectFacts facts) {
    return unusable(row().key(id), system(row().owner(id), facts.reader()));
  }

  @Nullable String unusable(String key, NodeSystem system) {
    return null;
  }
}
