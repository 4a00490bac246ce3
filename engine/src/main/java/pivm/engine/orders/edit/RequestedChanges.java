package pivm.engine.orders.edit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.kinds.ResourceKind;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.model.firewall.FirewallParts;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.edit.FirewallAssignment;
import pivm.engine.model.operation.NetworkOperation;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.FieldChange;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;

/** Relates edits to the fields in their plan. */
public final class RequestedChanges {

  /** Manifest fields that have other names in plans. */
  private static final Map<String, Set<String>> EFFECTS =
      Map.of(
          "hostname", Set.of("hostname", "name"),
          "state", Set.of("power"),
          "ssh_keys", Set.of("sshkeys"),
          "password", Set.of("cipassword"));

  /** The fields that a plan already shows on the first line for a new guest. */
  private static final Set<String> OF_NEW = Set.of("type", "hostname", "node", "state", "storage");

  private static final String DISK = "(rootfs|(scsi|virtio|sata|ide)\\d+)";

  /**
   * Returns the fields that edits may change. A field that they name is included even if the entry
   * has that value already, because the object may not have it.
   *
   * @param edited the fields in which the edited manifests differ from the present ones
   */
  public static RequestedFields fields(List<Edit> edits, RequestedFields edited) {
    // Any change of their manifest would request all images.
    if (!edits.isEmpty()
        && edits.stream()
            .allMatch(one ->
                one.kind().equals(ResourceKinds.IMAGES.entry())
                    && !one.verb().answersDifference())) {
      return RequestedFields.of(
          ResourceKinds.IMAGES.object(),
          edits.stream()
              .map(Edit::id)
              .distinct()
              .collect(Collectors.toMap(id -> id, _ -> FieldSelection.ALL)));
    }
    RequestedFields all = edited;
    for (Edit edit : edits) {
      if (edit.verb() == Edit.Verb.UPDATE_GIT || edit.verb() == Edit.Verb.IGNORE) {
        continue;
      }
      ResourceKind<?> kind = Objects.requireNonNull(ResourceKinds.ofEntry(edit.kind()));
      if (edit.verb() == Edit.Verb.RESET_TO_GIT) {
        all =
            all.and(
                edit.isOfGuests()
                    ? RequestedFields.allOf(edit.guests())
                    : ObjectName.of(edit).fields());

      } else if (kind.equals(ResourceKinds.FIREWALL)) {
        FirewallScope owner = Objects.requireNonNull(FirewallScope.shared(edit.id()));
        all =
            all.and(
                RequestedFields.of(
                    kind.object(),
                    Map.of(
                        edit.id(),
                        FieldSelection.of(
                            edit.set().stream()
                                .map(field -> firewallPath(field, owner.level()))
                                .filter(path -> !edited.of(kind.object(), edit.id()).has(path))
                                .toList()))));
      } else if (!edit.isOfGuests()
          && !edited.has(kind.object())
          && ClusterCollections.ofEntry(edit.kind()) == null) {
        all = all.and(RequestedFields.allOf(kind.object()));
      } else if (edit.verb() == Edit.Verb.CHANGE || edit.verb() == Edit.Verb.REMOVE) {
        for (String id : edit.isOfGuests() ? edit.id().split(",") : new String[] {edit.id()}) {
          List<String> named =
              edit.fields().stream()
                  .map(RequestedChanges::path)
                  // A device that is named as a whole is wanted as a whole, even if the guest lacks
                  // it.
                  .filter(path ->
                      (edit.isOfGuests() && path.matches("[a-z]+\\d+"))
                          || (!edited.of(kind.object(), id).has(path)
                              && edited.of(kind.object(), id).parts(path).isEmpty()))
                  .toList();
          all =
              all.and(
                  RequestedFields.of(
                      kind.object(),
                      Map.of(
                          id,
                          edit.verb() == Edit.Verb.REMOVE
                              ? FieldSelection.ALL
                              : FieldSelection.of(named))));
        }
      }
    }
    return all;
  }

  private static String firewallPath(String field, FirewallScope.Level level) {
    return DeclaredFirewall.path(FirewallAssignment.parse(field, level).part());
  }

  public static String path(String field) {
    if (field.startsWith(DeclaredFirewall.FIELD + ".")) {
      return firewallPath(FirewallParts.name(field) + "=", FirewallScope.Level.GUEST);
    }
    return field.equals("state") ? "power" : field.replaceFirst("^(options|cloud_init)[.]", "");
  }

  /** Returns the requested settings that no step of the plan shows, with one line per object. */
  public static List<String> silent(Order order, PlanningResult planned) {
    List<String> lines = new ArrayList<>();
    for (Edit edit : order.edits()) {
      List<String> words =
          edit.set().stream()
              .filter(word ->
                  (edit.isOfGuests() || edit.verb() == Edit.Verb.IGNORE)
                      ? !isShown(Edit.field(word), edit, planned)
                      : edit.kind().equals(ResourceKinds.FIREWALL.entry())
                          ? word.matches("(others|lenient)=.*|[^=]*=")
                          : !isShown(Edit.field(word), planned))
              .toList();
      String object = (edit.isOfGuests() ? "" : edit.kindWords() + " ") + edit.id();
      String verb =
          switch (edit.verb()) {
            case IGNORE -> "ignores ";
            case UPDATE_GIT -> "as it runs now";
            case RESET_TO_GIT -> "as git says";
            case REMOVE -> "removed";
            case CREATE, CHANGE -> "";
          };
      if (!words.isEmpty() || !verb.isEmpty()) {
        lines.add((object.strip() + " " + verb + String.join(", ", words)).strip());
      }
    }
    return lines;
  }

  private static boolean isShown(String name, Edit edit, PlanningResult planned) {
    if (edit.verb() == Edit.Verb.IGNORE || name.equals("options.description")) {
      return false;
    }
    return (edit.createsGuest() && OF_NEW.contains(name))
        || edit.guests().stream()
            .allMatch(vmid ->
                planned.plan().changes().stream()
                    .filter(one -> Objects.equals(one.vmid(), vmid))
                    .flatMap(one -> one.fields().stream())
                    .anyMatch(field -> is(name, field)));
  }

  /** Returns true if the plan changes this field of a network or other object right away. */
  private static boolean isShown(String name, PlanningResult planned) {
    return planned.plan().changes().stream()
        .filter(one ->
            one.kind().equals(NetworkOperation.KIND)
                || ClusterCollections.ofEntry(one.kind().entry()) != null)
        .flatMap(one -> one.fields().stream())
        .anyMatch(field -> field.path().endsWith(name));
  }

  /**
   * Returns true if a manifest field corresponds to the changed field; for example, {@code
   * options.tags} corresponds to {@code tags}.
   */
  public static boolean is(String name, FieldChange field) {
    String key = first(field.path());
    if (name.equals("storage")) {
      return key.matches(DISK);
    }
    if (name.startsWith("cloud_init.enable")) {
      return key.matches(DISK) || key.equals("ostype");
    }
    String own = first(name.replaceFirst("^(options|cloud_init)[.]", ""));
    return EFFECTS.getOrDefault(own, Set.of(own)).contains(key);
  }

  private static String first(String path) {
    return path.replaceFirst("[.].*", "");
  }

  private RequestedChanges() {}

  /** True if a plan's steps make the change {@code FIELD=VALUE} of a guest. */
  public static boolean isPlanned(String assignment, Plan plan) {
    String name = Edit.field(assignment);
    return plan.changes().stream()
        .flatMap(one -> one.fields().stream())
        .filter(one -> one.effect() != ChangeEffect.REPORTED)
        .anyMatch(one -> is(name, one));
  }
}
