package pivm.server.manager.run;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.operation.RequiredPrivileges;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.GuestRunChanges;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.rails.backup.SnapshotAbility;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.KeyPermissions;
import pivm.proxmox.config.PropertyString;
import pivm.proxmox.schema.GuestKey;
import pivm.proxmox.schema.GuestKeys;
import pivm.proxmox.schema.KeyAuthority;

/**
 * What a guest's revert is known to require before it is planned. The plan has the last word, since
 * it may need more, such as for a restart.
 */
public record RevertPrivileges(ObservedGuest guest, PlanningResult known, AccessRights rights) {
  /** Returns what the user lacks; empty if nothing is known to be missing. */
  String lacking(GuestRunChanges done) {
    return lacking(done.made(), done.fields().values().stream());
  }

  /** Returns what the user lacks to give a guest its declared values again; may be empty. */
  public static String lackingForDrift(int vmid, PlanningResult known, AccessRights rights) {
    ObservedGuest guest = known.inventory().guest(vmid);
    return guest == null
        ? ""
        : new RevertPrivileges(guest, known, rights)
            .lacking(
                false,
                known.plan().comparison().differences(Address.guest(vmid)).stream()
                    .map(one -> new FieldChange(one.field(), one.declared(), one.actual())));
  }

  private String lacking(boolean made, Stream<FieldChange> changes) {
    if (rights.everything()) {
      return "";
    }
    List<FieldChange> fields = changes.filter(GuestRunChanges::canGoBack).toList();
    List<String> missing = new ArrayList<>();
    if (made) {
      missing.addAll(lacks("VM.Allocate").toList());
    } else {
      fields.stream().flatMap(this::lacks).forEach(missing::add);
      if (missing.isEmpty() && fields.stream().anyMatch(this::isSetting) && getsSnapshot()) {
        lacks("VM.Snapshot").forEach(one -> missing.add(one + ", for the snapshot before it"));
      }
    }
    return missing.isEmpty() ? "" : "you need " + missing.getFirst();
  }

  private boolean isSetting(FieldChange field) {
    return GuestKeys.of(guest.type()).find(field.path().split("\\.", 2)[0]) != null;
  }

  private boolean getsSnapshot() {
    return !known.request().background().broken().contains(guest.vmid())
        && SnapshotAbility.forSafety(guest, known.inventory()).possible()
        && SnapshotAbility.effect(guest, guest.running(), known.inventory()) == ChangeEffect.NONE;
  }

  private Stream<String> lacks(FieldChange field) {
    String name = field.path().split("\\.", 2)[0];
    return switch (name) {
      case "power" -> lacks(RequiredPrivileges.toSwitch(guest.vmid()));
      case "node" -> lacks(RequiredPrivileges.toMove(guest.vmid()));
      case "ha" -> lacks(RequiredPrivileges.toChangeHa());
      case "pool" ->
          Stream.concat(
                  Stream.of(field.from(), field.to())
                      .filter(Objects::nonNull)
                      .map(RequiredPrivileges::toChangeMembers),
                  Stream.of(RequiredPrivileges.toChangePool(guest.vmid())))
              .flatMap(this::lacks);
      default ->
          Stream.ofNullable(GuestKeys.of(guest.type()).find(name))
              .flatMap(key ->
                  name.equals(field.path())
                      ? lacks(key, field.to(), field.from())
                      : lacksForPart(key, field));
    };
  }

  private Stream<String> lacks(GuestKey key, @Nullable String now, @Nullable String back) {
    try {
      KeyPermissions.Requirement needed =
          KeyPermissions.of(
                  guest.type(), guest.vmid(), BooleanText.isOn(guest.value("unprivileged")))
              .toChange(key, now, back);
      return needed.rootOnly() != null
          ? Stream.of("to be root")
          : needed.needs().stream().flatMap(one -> lacksOn(one.path(), one.anyOf()));
    } catch (PropertyString.Malformed unknown) {
      return Stream.empty();
    }
  }

  private Stream<String> lacksForPart(GuestKey key, FieldChange field) {
    String[] path = field.path().split("\\.", 2);
    String now = guest.value(path[0]);
    return switch (key.authority()) {
      // Whatever changes about a card, one has to be allowed to use its bridge.
      case NETWORK ->
          now == null || path[1].matches("bridge|tag|trunks")
              ? lacks(key.authority().privilege())
              : lacks(key, now, now);
      case ROOT_ONLY -> Stream.of("to be root");
      case DRIVE -> lacks(KeyAuthority.DISK.privilege(), "VM.Config.CDROM");
      case CLOUD_INIT -> lacks(key.authority().privilege(), KeyAuthority.NETWORK.privilege());
      default -> lacks(key.authority().privilege());
    };
  }

  private Stream<String> lacks(String... anyOf) {
    return lacksOn("/vms/" + guest.vmid(), List.of(anyOf));
  }

  private Stream<String> lacksOn(String path, List<String> anyOf) {
    return lacks(new RequiredPrivileges(List.of(path), anyOf, ""));
  }

  private Stream<String> lacks(RequiredPrivileges needed) {
    String path = needed.paths().getFirst();
    return needed.holds(rights)
        ? Stream.empty()
        : Stream.of(
            needed.privileges().getFirst() + (path.startsWith("/vms/") ? "" : " on " + path));
  }
}
