package pivm.engine.observe.preflight;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.inventory.VolumeUses;
import pivm.engine.model.plan.OperationCalls;
import pivm.engine.observe.CreationTimes;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.Preflight.Reading;
import pivm.engine.rails.move.DependentGuests;
import pivm.proxmox.ApiCall;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;

/** Determines what remains after a guest is destroyed, and what is removed with it. */
final class DestructionEffects {
  private final Function<ApiCall, PreflightReader.Reply> ask;
  private final ObservedGuest guest;
  private PreflightReader.@Nullable Reply jobs;
  private List<String> jobPlaces = List.of();

  DestructionEffects(Function<ApiCall, PreflightReader.Reply> ask, ObservedGuest guest) {
    this.ask = ask;
    this.guest = guest;
  }

  /**
   * Returns the guest's backups on all storages of its node, newest first, excluding backups of an
   * earlier guest with the same VMID.
   */
  Reading<List<Preflight.Backup>> backups(Inventory inventory) {
    List<Preflight.Backup> backups = new ArrayList<>();
    List<String> refused = new ArrayList<>();
    List<Json.Obj> listed = new ArrayList<>();
    for (Storage storage : inventory.storages().values()) {
      if (!storage.content().contains("backup") || !storage.onNode(guest.node())) {
        continue;
      }
      PreflightReader.Reply answer =
          ask.apply(
              ApiCall.get("/nodes/" + guest.node() + "/storage/" + storage.id() + "/content")
                  .with("content", "backup")
                  .with("vmid", guest.vmid()));
      if (answer.refusal() != null) {
        refused.add(storage.id() + " (" + answer.refusal() + ")");
      }
      answer.data().objects().stream().filter(one -> !isOfAnother(one)).forEach(listed::add);
    }
    Instant createdAt = listed.isEmpty() ? null : CreationTimes.of(guest, this::tasks);
    for (Json.Obj one : listed) {
      Instant taken = Instant.ofEpochSecond(one.integer("ctime", 0));
      if (createdAt == null || !taken.isBefore(createdAt)) {
        backups.add(new Preflight.Backup(one.text("volid", ""), taken, createdAt != null));
      }
    }
    backups.sort(Comparator.comparing(Preflight.Backup::taken).reversed());
    return backups.isEmpty() && !refused.isEmpty()
        ? Reading.unreadable("backups can't be read on " + String.join(", ", refused))
        : Reading.of(List.copyOf(backups));
  }

  /**
   * Returns true if the backup contains an earlier guest that had the same VMID but a different
   * guest type.
   */
  private boolean isOfAnother(Json.Obj backup) {
    String kind = backup.text("subtype", guest.type().apiName());
    return !kind.equals(guest.type().apiName())
        && Arrays.stream(GuestType.values()).anyMatch(type -> type.apiName().equals(kind));
  }

  /** A node lists the newest tasks first. */
  private List<Json.Obj> tasks(String type) {
    return ask.apply(
            ApiCall.get("/nodes/" + guest.node() + "/tasks")
                .with("vmid", guest.vmid())
                .with("typefilter", type)
                .with("source", "all")
                .with("limit", 10))
        .data()
        .objects();
  }

  private PreflightReader.Reply jobs() {
    PreflightReader.Reply answer = jobs;
    if (answer == null) {
      answer = ask.apply(ApiCall.get("/cluster/replication"));
      jobs = answer;
    }
    return answer;
  }

  Reading<List<String>> replication() {
    PreflightReader.Reply answer = jobs();
    if (answer.refusal() != null) {
      return Reading.unreadable("replication can't be read: " + answer.refusal());
    }
    return Reading.of(
        answer.data().objects().stream()
            .filter(job -> job.integer("guest", 0) == guest.vmid())
            .map(job -> job.text("id", "") + " to " + job.text("target", "?"))
            .sorted()
            .toList());
  }

  /**
   * Returns the objects that depend on the guest. Objects that might depend on it but can't be
   * checked are included too.
   */
  static Reading<List<String>> dependents(ObservedGuest guest, Inventory inventory) {
    List<String> all = new ArrayList<>();
    for (int clone : DependentGuests.linkedClones(guest.vmid(), inventory)) {
      all.add("the linked clone " + name(clone, inventory));
    }
    for (VolumeUses.Use use : DependentGuests.users(guest.vmid(), inventory)) {
      all.add(use.place() + " (" + use.volume() + ")");
    }
    VolumeUses uses = inventory.uses();
    if (uses != null) {
      uses.unreadBut(guest.subject()).forEach(unread -> all.add("perhaps " + unread));
    }
    return all.isEmpty() && uses == null
        ? Reading.unreadable("not checked, because its volumes are kept")
        : Reading.of(all.stream().distinct().toList());
  }

  private static String name(int vmid, Inventory inventory) {
    ObservedGuest guest = inventory.guest(vmid);
    return guest == null ? String.valueOf(vmid) : guest.subject();
  }

  /**
   * Returns the other objects that are removed when the guest is destroyed with the purge option;
   * empty if no volume is at risk.
   */
  Reading<List<String>> alsoRemoved(Inventory inventory) {
    if (inventory.uses() == null) {
      return Reading.of(List.of());
    }
    List<String> all = new ArrayList<>();
    List<String> refused = new ArrayList<>();
    note(
        all,
        refused,
        "backup jobs",
        ask.apply(ApiCall.get("/cluster/backup")),
        job ->
            Arrays.asList(job.text("vmid", "").split(",", -1))
                    .contains(Integer.toString(guest.vmid()))
                ? "its membership in the backup job " + job.text("id", "")
                : "");
    jobPlaces = List.copyOf(all);
    note(
        all,
        refused,
        "replication jobs",
        jobs(),
        job ->
            job.integer("guest", 0) == guest.vmid()
                ? "the replication job " + job.text("id", "")
                : "");
    note(
        all,
        refused,
        "access rules",
        ask.apply(ApiCall.get("/access/acl")),
        rule ->
            ("/vms/" + guest.vmid()).equals(rule.text("path"))
                ? "the access rule of "
                    + rule.text("ugid", "")
                    + " ("
                    + rule.text("roleid", "")
                    + ")"
                : "");
    note(
        all,
        refused,
        "firewall rules",
        ask.apply(ApiCall.get(PreflightReader.path(guest) + "/firewall/rules")),
        rule ->
            "the firewall rule "
                + rule.text("pos", "")
                + " ("
                + rule.text("type", "")
                + " "
                + rule.text("action", "")
                + ")");
    if (guest.ha() != null) {
      all.add("its HA resource");
    }
    inventory
        .cluster()
        .haRulesOf(OperationCalls.serviceId(guest.type(), guest.vmid()))
        .forEach(rule -> all.add("its membership in the HA rule " + rule));
    if (guest.pool() != null) {
      all.add("its membership in the pool " + guest.pool());
    }
    all.addAll(refused);
    return Reading.of(List.copyOf(all));
  }

  /** Returns the guest's backup job memberships, as found by {@link #alsoRemoved}. */
  List<String> jobPlaces() {
    return jobPlaces;
  }

  private static void note(
      List<String> all,
      List<String> refused,
      String description,
      PreflightReader.Reply answer,
      Function<Json.Obj, String> words) {
    if (answer.refusal() != null) {
      refused.add(description + ", which can't be read (" + answer.refusal() + ")");
    }
    answer.data().objects().stream()
        .map(words)
        .filter(text -> !text.isEmpty())
        .sorted()
        .forEach(all::add);
  }
}
