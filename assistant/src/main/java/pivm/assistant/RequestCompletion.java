package pivm.assistant;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.guest.GuestChoice;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.edit.EntryFields;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.observe.LoadReader;
import pivm.engine.rails.GuestDisk;
import pivm.engine.report.DiskGrowth;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.Json;
import pivm.proxmox.schema.GuestKeys;

/**
 * Completes an assistant's request by filling in the details of new guests and resolving guest
 * selectors and relative amounts. The completed request keeps its meaning if it is planned again
 * later.
 *
 * @param planned VMIDs that other plans use
 */
record RequestCompletion(ToolContext context, Set<Integer> planned) {
  private static final Pattern STORAGE = Pattern.compile("storage=([a-zA-Z][\\w.-]*)(:.*)?");
  private static final Pattern DISK =
      Pattern.compile("(storage|options[.](scsi|virtio|sata|ide)\\d+)=");

  /** Returns the complete request. */
  Json.Obj changes(Json.Obj arguments) throws InterruptedException {
    List<Json> changes = new ArrayList<>();
    for (Json.Obj asked : arguments.get("changes").objects()) {
      String action = asked.text("action", "");
      if (action.equals("create") && asked.text("kind", "").endsWith("_updates")) {
        // These settings always exist.
        changes.add(asked.with("action", Json.of("change")));
      } else if (!asked.text("kind", "").equals("guest")) {
        changes.add(asked);
      } else if (action.equals("create")) {
        changes.addAll(
            new NewGuestCompletion(context, planned, arguments.list("changes").size() == 1)
                .created(named(asked)));
      } else if (action.equals("change")) {
        Json.Obj resolvedChange = resolveTargets(renamed(named(asked)), action);
        keepsStorage(resolvedChange);
        changes.addAll(adopted(resolvedChange));
        changes.addAll(absolute(resolvedChange));
      } else {
        changes.add(resolveTargets(asked, action));
      }
    }
    Json.Builder resolved = Json.object().put("changes", Json.array(changes));
    if (arguments.flag("one_by_one")) {
      resolved.put("one_by_one", true);
    }
    return resolved.build();
  }

  /**
   * Extends a completed request so that it also grows file systems, provided that the request
   * changes disks and PIVM can grow the file systems on those disks.
   */
  Json.Obj withFileSystems(Json.Obj resolved) {
    List<Integer> vms =
        resolved.get("changes").objects().stream()
            .filter(one ->
                one.text("action", "").equals("change") && one.text("kind", "").equals("guest"))
            .filter(one -> words(one).stream().anyMatch(word -> DISK.matcher(word).lookingAt()))
            .flatMap(one -> vmids(one).stream())
            .filter(vmid -> isVm(vmid))
            .toList();
    return !vms.isEmpty() && vms.stream().allMatch(this::canGrow)
        ? resolved.with("grow_file_systems", Json.of(true))
        : resolved;
  }

  /**
   * Refuses a change to the storage of an existing disk, because it would only update the manifest
   * without moving the disk.
   */
  private void keepsStorage(Json.Obj change) {
    for (String word : words(change)) {
      Matcher named = STORAGE.matcher(word);
      for (int vmid : named.matches() ? vmids(change) : Set.<Integer>of()) {
        ObservedGuest guest = context.manager().connection().observer().guest(vmid);
        List<GuestDisk> disks = guest == null ? List.of() : GuestDisk.of(guest);
        if (!disks.isEmpty()
            && disks.stream().noneMatch(disk -> named.group(1).equals(disk.storage()))) {
          throw refused(
              "Guest "
                  + vmid
                  + " has no disk on "
                  + named.group(1)
                  + ", and PIVM doesn't move disks between storages; the user can do that in Proxmox (Move Storage). To enlarge the disk where it is: storage=+10G.");
        }
      }
    }
  }

  private boolean isVm(int vmid) {
    ObservedGuest guest = context.seen().guest(vmid);
    return guest != null && guest.type() == GuestType.QEMU;
  }

  private boolean canGrow(int vmid) {
    ObservedGuest guest = context.manager().connection().observer().guest(vmid);
    return guest != null
        && context.mayGrowFileSystems(vmid)
        && new LoadReader(context.manager().connection().proxmox())
            .fileSystems(guest, new ArrayList<>()).stream()
                .anyMatch(one -> DiskGrowth.of(guest, one).byAgent());
  }

  private static List<String> words(Json.Obj change) {
    return change.list("set").stream().map(one -> String.valueOf(one.asText())).toList();
  }

  private static Json.Obj with(Json.Obj change, List<String> words) {
    return change.with("set", Json.array(words.stream().map(Json::of).toList()));
  }

  private static SortedSet<Integer> vmids(Json.Obj change) {
    return GuestChoice.plain(List.of(change.text("id", "").split(",")));
  }

  /** Accepts {@code name} as an alias for the field {@code hostname}. */
  private static Json.Obj renamed(Json.Obj change) {
    return change.has("set")
        ? with(
            change,
            words(change).stream()
                .map(word -> word.replaceFirst("^options[.]name=", "hostname="))
                .toList())
        : change;
  }

  /**
   * Accepts Proxmox's keys with or without the prefix {@code options.}, and converts them to the
   * form used in manifest entries.
   */
  private static Json.Obj named(Json.Obj change) {
    if (!change.has("set")) {
      return change;
    }
    List<String> words = new ArrayList<>();
    for (String given : words(change)) {
      String word = given.replaceFirst("(?i)^ha=(true|1|yes|on|started)$", "ha.state=started");
      String plain = word.replaceFirst("^options[.]", "");
      String name = plain.replaceFirst("[.=].*", "");
      boolean key =
          Stream.of(GuestType.values()).anyMatch(type -> GuestKeys.of(type).find(name) != null);
      words.add(!key ? word : SchemaFields.ENTRY.find(name) != null ? plain : "options." + plain);
    }
    return with(change, words);
  }

  /**
   * Converts relative amounts to absolute values, and creates one change for each group of guests
   * that end up with the same values.
   */
  private List<Json.Obj> absolute(Json.Obj change) {
    List<String> words = words(change);
    if (words.stream().noneMatch(EntryFields::isRelative)) {
      return List.of(change);
    }
    SequencedMap<List<String>, List<String>> alike = new LinkedHashMap<>();
    for (int vmid : vmids(change)) {
      DesiredGuest entry = context.manager().declared().guests().guest(vmid);
      try {
        alike
            .computeIfAbsent(
                entry == null ? words : EntryFields.toAbsolute(entry, words),
                _ -> new ArrayList<>())
            .add(String.valueOf(vmid));
      } catch (IllegalArgumentException wrong) {
        throw refused(wrong.getMessage() + ".");
      }
    }
    return alike.entrySet().stream()
        .map(
            one -> with(change, one.getKey()).with("id", Json.of(String.join(",", one.getValue()))))
        .toList();
  }

  /**
   * Guests without a manifest entry are imported with their current settings before they are
   * changed.
   */
  private List<Json> adopted(Json.Obj change) {
    var foreign = new ArrayList<String>();
    for (String vmid : change.text("id", "").split(",")) {
      if (context.manager().declared().guests().guest(Integer.parseInt(vmid)) == null) {
        foreign.add(vmid);
      }
    }
    return foreign.isEmpty()
        ? List.of()
        : List.of(
            Json.object()
                .put("action", "update_git")
                .put("kind", "guest")
                .put("id", String.join(",", foreign))
                .build());
  }

  /**
   * Resolves guest names and selectors to VMIDs, and fills in which differences are to be ignored.
   */
  private Json.Obj resolveTargets(Json.Obj change, String action) throws InterruptedException {
    String id = change.text("id", "");
    if (id.isEmpty()) {
      throw refused("No guest was specified: set id to its VMID.");
    }
    var vmids = context.manager().guests(List.of(id));
    Json.Obj resolvedChange =
        change.with("id", Json.of(String.join(",", vmids.stream().map(String::valueOf).toList())));
    if (action.equals("change")
        && change.list("set").stream().anyMatch(RequestCompletion::isNode)) {
      throw refused("node= only applies when a guest is created. To move it: plan_task move.");
    }
    if (action.equals("reset_to_git") && change.has("set")) {
      throw refused("reset_to_git resets the whole guest; leave out set.");
    }
    if (!action.equals("ignore") || change.has("set")) {
      return resolvedChange;
    }
    var fields = new TreeSet<String>();
    context.report().changes().stream()
        .filter(one -> one.vmid() != null && vmids.contains(one.vmid()))
        .flatMap(one -> one.fields().stream())
        .forEach(field -> fields.add(field.path()));
    return resolvedChange.with("set", Json.array(fields.stream().map(Json::of).toList()));
  }

  private static boolean isNode(Json word) {
    return String.valueOf(word.asText()).startsWith("node=");
  }

  static PivmException refused(String why) {
    return new PivmException(ExitCode.WRONG_USAGE, List.of(why, "Nothing was planned."), null);
  }
}
