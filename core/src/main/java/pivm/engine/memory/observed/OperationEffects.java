package pivm.engine.memory.observed;

import static pivm.engine.model.operation.CallFacts.ANY;
import static pivm.engine.model.operation.CallFacts.DISKS;
import static pivm.engine.model.operation.CallFacts.POWER;
import static pivm.engine.model.operation.CallFacts.UNUSED;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.ha.HaRows;
import pivm.engine.kinds.datacenter.node.NodeRows;
import pivm.engine.memory.observed.ObservedChange.Field;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.operation.CommandRun;
import pivm.engine.model.operation.ContainerImageOperation;
import pivm.engine.model.operation.DrainOperation;
import pivm.engine.model.operation.FirewallOperation;
import pivm.engine.model.operation.GuestFileOperation;
import pivm.engine.model.operation.HostOperation;
import pivm.engine.model.operation.MaintenanceOperation;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.operation.Operation;
import pivm.engine.model.operation.PatchOperation;
import pivm.engine.model.operation.PowerOperation;
import pivm.engine.model.operation.ReattachOperation;
import pivm.engine.model.operation.RebuildOperation;
import pivm.engine.model.operation.RehearsalOperation;
import pivm.engine.model.operation.SetupHandOver;
import pivm.engine.model.operation.SetupOperation;
import pivm.engine.model.operation.SetupSeal;
import pivm.engine.model.operation.SetupTakeBack;
import pivm.engine.model.operation.Transaction;
import pivm.engine.model.operation.VolumeDeletion;
import pivm.engine.model.operation.Work;
import pivm.engine.model.plan.ChangeAction;
import pivm.proxmox.config.GuestConfig;

/** The differences that an operation may cause, including those that Proxmox adds by itself. */
final class OperationEffects {

  private OperationEffects() {}

  static BiPredicate<ObjectKey, Field> of(Operation operation) {
    return switch (operation) {
      case Operation.Call call -> ofCall(call, call.vmid());
      case Work work -> ofWork(work, work.guest());
    };
  }

  private static BiPredicate<ObjectKey, Field> ofCall(Operation.Call call, int vmid) {
    return switch (call) {
      case Operation.Create _, Operation.Clone _ ->
          whole(vmid).and((_, field) -> !isRemoval(field));
      case Operation.Destroy _ ->
          whole(vmid)
              .and((_, field) -> field.to() == null)
              .or(naming(vmid).and((_, field) -> !isAddition(field)));

      case Operation.Configure set ->
          guest(
              vmid,
              Stream.of(set.set().keySet(), set.delete(), set.revert())
                  .flatMap(Set::stream)
                  .map(key ->
                      Pattern.quote(key)
                          + (key.matches(DISKS + "|net\\d+")
                              ? "|boot|" + UNUSED
                              : key.equals("ostype") ? "|machine" : ""))
                  .collect(Collectors.joining("|")));

      case Operation.HandOver move -> guest(vmid, DISKS + "|boot").or(guest(move.to(), DISKS));
      case Operation.SetHa _, Operation.RemoveHa _, Operation.JoinHaRule _ ->
          guest(vmid, call.facts().changedFields())
              .or(naming(vmid).and(kind(HaRows.RULES.word(), "")));
      default -> guest(vmid, call.facts().changedFields());
    };
  }

  /** The calls that a worker sends about guests are in the journal too, and count by themselves. */
  private static BiPredicate<ObjectKey, Field> ofWork(Work work, int vmid) {
    return switch (work) {
      case ObjectOperation write -> object(write);
      case Transaction commit ->
          (key, field) ->
              commit.writes().stream().anyMatch(one -> object(one.operation()).test(key, field));
      case FirewallOperation write ->
          (key, field) ->
              write.scope().equals(key.firewall())
                  && (write.fresh()
                      || FirewallParts.differing(write.before(), write.after())
                          .contains(field.name()));
      case NetworkOperation.Stage stage ->
          kind(Address.NETWORK, stage.node())
              .and((key, field) ->
                  field.name().equals("autostart")
                      || stage.calls().stream()
                          .anyMatch(call ->
                              words(call.path() + " " + call.parameters().values())
                                  .contains(key.id().split("/", 2)[1])));
      case NetworkOperation.Restage back -> kind(Address.NETWORK, back.node());
      case NetworkOperation.Write write ->
          kind(
              (write.call().path().endsWith("/dns") ? NodeRows.DNS : NodeRows.HOSTS).word(),
              write.node());
      case RebuildOperation _ -> whole(vmid);
      case ReattachOperation _ ->
          naming(vmid)
              .or(guest(vmid, "ha\\..+|power"))
              .or((key, _) -> key.vmid() == vmid && !key.isGuest());
      case ContainerImageOperation _ -> guest(vmid, ANY);
      case GuestFileOperation.SetRawLines _ -> guest(vmid, GuestConfig.RAW);
      case SetupHandOver _, SetupTakeBack _, SetupSeal _, SetupOperation _ ->
          guest(vmid, "cicustom|" + POWER);
      case PatchOperation _, CommandRun _ -> guest(vmid, POWER);
      case VolumeDeletion deletion ->
          (_, field) -> field.to() == null && deletion.volume().equals(field.from());
      case DrainOperation.OfGuest _ -> guest(vmid, "node|" + POWER + "|" + DISKS);
      case HostOperation.Archive _, HostOperation.Upgrade _ -> (_, _) -> false;
      case DrainOperation _, HostOperation _, MaintenanceOperation _, PowerOperation _ ->
          (key, field) -> key.isGuest() && field.name().matches("node|" + POWER);
      case RehearsalOperation.Rehearse rehearsal ->
          (key, _) -> rehearsal.members().stream().anyMatch(one -> one.copy() == key.vmid());
      case RehearsalOperation.RemoveCopy removal -> whole(removal.copy());
      // Other work explains nothing, so what it changes is reported as somebody else's.
      default -> (_, _) -> false;
    };
  }

  private static BiPredicate<ObjectKey, Field> object(ObjectOperation write) {
    BiPredicate<ObjectKey, Field> itself =
        (key, _) -> key.kind().equals(write.kind().word()) && key.id().equals(write.id());
    if (write.action() == ChangeAction.DESTROY) {
      return itself.or(naming(write.id())).and((_, field) -> !isAddition(field));
    }
    BiPredicate<ObjectKey, Field> written =
        write.action() == ChangeAction.CREATE
            ? (_, field) -> !isRemoval(field)
            : (_, field) ->
                write.values().keySet().stream()
                    .anyMatch(name -> name.split("\\.", 2)[0].equals(field.name()));
    // Only one realm is the default.
    return itself
        .and(written)
        .or(
            kind(write.kind().word(), "")
                .and((_, field) ->
                    field.name().equals("default") && write.values().containsKey("default")));
  }

  private static BiPredicate<ObjectKey, Field> guest(int vmid, String fields) {
    return (key, field) ->
        key.isGuest()
            && key.vmid() == vmid
            && !field.name().isEmpty()
            && field.name().matches(fields);
  }

  private static BiPredicate<ObjectKey, Field> whole(int vmid) {
    return (key, _) -> key.vmid() == vmid;
  }

  /**
   * @param node empty for a kind of the whole cluster
   */
  private static BiPredicate<ObjectKey, Field> kind(String kind, String node) {
    return (key, _) ->
        key.kind().equals(kind) && (node.isEmpty() || key.list().equals(kind + "/" + node));
  }

  private static BiPredicate<ObjectKey, Field> naming(int vmid) {
    return naming(Integer.toString(vmid))
        .or(
            kind(HaRows.REPLICATION_JOBS.word(), "")
                .and((key, _) -> key.id().startsWith(vmid + "-")));
  }

  /** Matches the lists that gain or lose a name, and the objects that come and go with it. */
  private static BiPredicate<ObjectKey, Field> naming(String name) {
    return (key, field) ->
        ClusterCollections.find(key.kind()) != null
            && (words(field.from()).contains(name) != words(field.to()).contains(name)
                || (field.name().isEmpty()
                    && !key.id().equals(name)
                    && (words(key.id()).contains(name) || key.id().startsWith(name + "!"))));
  }

  private static List<String> words(@Nullable String text) {
    return List.of(Objects.toString(text, "").split("[\\s,;:/\\[\\]]+"));
  }

  private static boolean isAddition(Field field) {
    return field.name().equals(OwnWrite.EXISTENCE) && field.from() == null;
  }

  private static boolean isRemoval(Field field) {
    return field.name().equals(OwnWrite.EXISTENCE) && field.to() == null;
  }
}
