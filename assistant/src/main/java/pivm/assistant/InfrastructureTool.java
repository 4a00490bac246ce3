package pivm.assistant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.answers.AccessQueries;
import pivm.engine.answers.cluster.ImageQuery;
import pivm.engine.answers.cluster.NodeQuery;
import pivm.engine.answers.cluster.NodeReport;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectStates;
import pivm.engine.answers.viewer.Visibility;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.kinds.datacenter.access.AccessRows;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.kinds.image.ImageState;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.manifest.ContainerUpdates;
import pivm.engine.model.manifest.HostUpdates;
import pivm.engine.model.plan.Change;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.ScheduleNotes;
import pivm.engine.plan.result.PreparedPlan;
import pivm.engine.report.NameList;
import pivm.engine.report.plan.PlanReport;
import pivm.engine.request.Request;
import pivm.proxmox.GroupEntry;
import pivm.proxmox.InterfaceEntry;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/** {@code show_infrastructure}: describes backups, images, updates and the nodes' networks. */
record InfrastructureTool(ToolContext context, Visibility reader) {

  private static final int MOST_MEMBERS = 8;
  private static final List<String> INTERFACE_SETTINGS =
      List.of(
          "active",
          "autostart",
          "gateway",
          "gateway6",
          "mtu",
          "bridge_ports",
          "bridge_vlan_aware",
          "bridge_vids",
          "slaves",
          "bond_mode");

  /** What can be looked up on a node without being declared, with the usual noun for it. */
  private static final Map<ClusterCollection, String> ASKED_BY_NAME =
      Map.of(
          SystemRows.SERVICES,
          "Unit",
          SystemRows.PACKAGES,
          "Package",
          SystemRows.FOLDERS,
          "Folder");

  /** What it shows besides the datacenter's collections. Its schema is derived from this. */
  enum Kind {
    BACKUPS,
    REACH,
    WHO_CAN,
    VERSIONS,
    HARDWARE,
    IMAGE,
    NETWORK,
    CONTAINER_UPDATES,
    HOST_UPDATES;

    static List<String> words() {
      return Stream.of(values()).map(one -> one.name().toLowerCase(Locale.ROOT)).toList();
    }
  }

  private List<String> lines(Kind kind, String id, List<Json.Obj> data)
      throws InterruptedException {
    return switch (kind) {
      case BACKUPS ->
          id.startsWith(RebuildText.ID)
              ? recorded(new RebuildText(context, reader).details(id), data)
              : id.isEmpty()
                  ? new BackupsText(context, reader).all(data)
                  : new BackupsText(context, reader).each(context.manager().guest(id));
      case REACH -> recorded(new QuestionTools(context, reader).reach(id), data);
      case WHO_CAN -> recorded(new QuestionTools(context, reader).whoCan(id), data);
      case VERSIONS -> recorded(new VersionsText(context, reader).lines(id), data);
      case HARDWARE -> recorded(new HardwareText(context).devices(id, reader.rights()), data);
      case IMAGE -> images(id, data);
      case NETWORK -> networks(id, data);
      case CONTAINER_UPDATES -> containers(id, data);
      case HOST_UPDATES -> hosts(id, data);
    };
  }

  ToolAnswer answer(String kind, String id, String cursor) throws InterruptedException {
    List<Json.Obj> data = new ArrayList<>();
    int slash = kind.equals("storage") ? id.indexOf('/') : -1;
    String name = id.substring(slash + 1);
    List<String> lines =
        Kind.words().contains(kind)
            ? lines(Kind.valueOf(kind.toUpperCase(Locale.ROOT)), id, data)
            : objects(Objects.requireNonNull(ClusterCollections.ofEntry(kind)), name, data);
    lines.addAll(context.schedules().timers(List.of(kind)));
    if (kind.equals("storage")) {
      lines.addAll(new StorageText(context).lines(name, id.substring(0, Math.max(0, slash))));
    }
    return ToolAnswer.of(AnswerPages.of(lines, cursor))
        .with(Json.object().put("kind", kind).put("entries", Json.array(data)).build());
  }

  /**
   * Lists the storages, pools or backup jobs that exist in Proxmox, with the fields of their
   * manifest entries.
   */
  private List<String> objects(ClusterCollection row, String id, List<Json.Obj> data)
      throws InterruptedException {
    ObjectListing listing = context.manager().ask(ObjectListing.of(ResourceKinds.of(row)));
    Map<String, String> states =
        context.manager().ask(new ObjectStates(ResourceKinds.of(row), listing, context.dates()));
    List<String> notes = new ArrayList<>();
    Map<String, String> differing =
        listing.declared().isEmpty() ? Map.of() : differences(row, notes);
    Map<String, String> groups = row.equals(AccessRows.GROUPS) ? groupMembers() : Map.of();
    List<String> lines = new ArrayList<>();
    for (var object : listing.existing().entrySet()) {
      String name = object.getKey();
      if (id.isEmpty() || id.equals(name) || id.equals(row.owner(name)) || row.isOnly()) {
        String shown = name.matches("[\\w.:/-]{1,64}") ? name : UntrustedText.name(name);
        Json.Builder fields = Json.object();
        object
            .getValue()
            .forEach((key, value) -> {
              if (row.fields().containsKey(key) && !ToolPlanText.isText(key)) {
                boolean whole =
                    !id.isEmpty()
                        && (key.equals("privs")
                            ? value.matches("[\\w.,]+")
                            : key.matches("vmid|exclude") && value.matches("[\\d,]+"));
                fields.put(
                    key,
                    whole
                        ? value
                        : value
                            .lines()
                            .map(line -> UntrustedText.setting(key, line))
                            .collect(Collectors.joining(" & ")));
              }
            });
        fields.putIfPresent(ObjectStates.FIELD, states.get(name));
        fields.putIfPresent("differs_from_git", differing.get(row.subject(name)));
        if (row.kind().entry().equals("pool")) {
          fields.put("members", members(name, id.isEmpty() ? MOST_MEMBERS : Integer.MAX_VALUE));
        }
        fields.putIfPresent("members", groups.get(name));
        lines.add(
            shown
                + (listing.declared().containsKey(name) ? ": " : " (not in git): ")
                + words(fields.build()));
        data.add(fields.put("id", shown).build());
      }
    }
    Reading<String> state = stateOnNode(row, id);
    if (state instanceof Reading.Known(String known)) {
      lines.add(heading(row, id) + UntrustedText.sentence(known, context.seen()));
    } else {
      lines.addFirst(
          CountedNouns.of(lines.size(), row.kind().noun()) + " that this account can see");
      lines.addAll(whatIsMissing(row, id, state));
    }
    lines.addAll(UntrustedText.unread(listing.unread(), context.seen()));
    lines.addAll(notes);
    lines.add(
        "Change: plan_change, kind "
            + row.kind().entry()
            + ", with the fields to set."
            + (row.fields().values().stream()
                    .anyMatch(field -> field.form() == CollectionField.Form.LINES)
                ? " For a list, repeat the field."
                : ""));
    return lines;
  }

  /**
   * Asks the node about one unit, package or folder; null if the id names none, or the reader may
   * not.
   */
  private @Nullable Reading<String> stateOnNode(ClusterCollection row, String id)
      throws InterruptedException {
    String node = id.replaceFirst("/.*", "");
    return ASKED_BY_NAME.containsKey(row)
            && id.matches(row.ids())
            && context.seen().nodes().containsKey(node)
            && reader.rights().has("/", "Sys.Audit")
        ? context.manager().ask(ObjectStates.onNode(row, node, row.key(row.rules().normalId(id))))
        : null;
  }

  private static String heading(ClusterCollection row, String id) {
    return ASKED_BY_NAME.get(row) + " " + UntrustedText.value(id) + ": ";
  }

  /** Only root can ask about any unit; Proxmox tells others about its own. */
  private List<String> whatIsMissing(
      ClusterCollection row, String id, @Nullable Reading<String> state)
      throws InterruptedException {
    List<String> lines = new ArrayList<>();
    if (SystemRows.ALL.contains(row) && !row.equals(SystemRows.DATASETS)) {
      lines.add("A node can have more: PIVM only finds some of those that aren't in git.");
    }
    if (state instanceof Reading.Unreadable(String reason, _)) {
      lines.add(heading(row, id) + "unknown: " + UntrustedText.sentence(reason, context.seen()));
    } else if (ASKED_BY_NAME.containsKey(row)) {
      lines.add("For the state of any one: kind other, id " + row.kind().entry() + " NODE/NAME.");
    }
    if (row.equals(SystemRows.SERVICES)) {
      lines.addAll(new HardwareText(context).services(id.replaceFirst("/.*", ""), reader.rights()));
    }
    return lines;
  }

  /** Returns the names of the fields that differ from their entries, by the objects' subjects. */
  private Map<String, String> differences(ClusterCollection row, List<String> notes)
      throws InterruptedException {
    Map<String, String> found = new HashMap<>();
    try {
      for (Change change :
          context
              .manager()
              .plan(Request.Reconcile.of(ResourceKinds.of(row)))
              .planned()
              .plan()
              .changes()) {
        if (!change.fields().isEmpty()) {
          found.put(
              change.subject(),
              change.fields().stream()
                  .map(field -> UntrustedText.value(field.path()))
                  .distinct()
                  .collect(Collectors.joining(" ")));
        }
      }
    } catch (PivmException | ProxmoxException unplanned) {
      notes.add("They couldn't be compared with git.");
    }
    return found;
  }

  private static List<String> recorded(List<String> lines, List<Json.Obj> data) {
    lines.forEach(line -> data.add(Json.object().put("text", line).build()));
    return lines;
  }

  private List<String> images(String id, List<Json.Obj> data) throws InterruptedException {
    context.guests(Set.of());
    List<ImageState> states =
        context.manager().ask(new ImageQuery(context.seen(), true)).stream()
            .filter(one -> id.isEmpty() || one.os().equals(id))
            .toList();
    List<String> lines = new ArrayList<>();
    lines.add(
        states.isEmpty()
            ? (id.isEmpty() ? "No image is declared." : "This image isn't declared.")
                + " Kind storage with an id lists the ISOs and templates there."
            : CountedNouns.of(states.size(), "image"));
    for (ImageState one : states) {
      data.add(
          Json.object()
              .put("os", UntrustedText.value(one.os()))
              .put("state", one.state().word())
              .put("volume", UntrustedText.value(one.volume()))
              .build());
      lines.add(
          UntrustedText.name(one.os())
              + ": "
              + one.state().word()
              + ", "
              + UntrustedText.value(one.volume())
              + (one.place().isEmpty() ? "" : " in " + UntrustedText.value(one.place()))
              + (one.note().isEmpty()
                  ? ""
                  : "; " + UntrustedText.sentence(one.note(), context.seen())));
    }
    lines.add("Change: plan_change, kind image. Fetch: plan_task fetch_images, all_images.");
    return lines;
  }

  private List<String> networks(String id, List<Json.Obj> data) throws InterruptedException {
    Inventory seen = context.seen();
    List<String> lines = new ArrayList<>();
    boolean declared = !context.manager().declared().of(ResourceKinds.NETWORK).isEmpty();
    PlanReport report = null;
    if (declared) {
      PreparedPlan planned = context.manager().plan(Request.Reconcile.of(ResourceKinds.NETWORK));
      report = planned.planned().report();
    }
    List<String> named =
        seen.nodes().keySet().stream()
            .filter(node -> id.isEmpty() || id.replaceFirst("/.*", "").equals(node))
            .toList();
    for (NodeReport one :
        context
            .manager()
            .ask(
                new NodeQuery(
                    seen, named, NodeQuery.Part.INTERFACES, NodeQuery.Part.NAME_SERVERS))) {
      String node = one.name();
      List<Json.Obj> cards = one.interfaces() == null ? null : cards(one.interfaces());
      String names =
          one.nameServers().stream().map(UntrustedText::value).collect(Collectors.joining(","));
      lines.add(node + ": " + words(cards) + (names.isEmpty() ? "" : "; dns.servers=" + names));
      if (one.interfaces() != null && id.contains("/")) {
        lines.addAll(settings(one.interfaces(), id.substring(id.indexOf('/') + 1)));
      }
      data.add(
          Json.object()
              .put("node", node)
              .put("interfaces", Json.array(cards == null ? List.of() : cards))
              .build());
      if (report != null) {
        report.changes().stream()
            .filter(change -> node.equals(change.node()))
            .forEach(change ->
                lines.add(
                    "  differs: "
                        + UntrustedText.sentence(change.subject(), seen)
                        + " "
                        + change.fields().stream()
                            .map(field -> ToolPlanText.field(field, " now, git says "))
                            .collect(Collectors.joining(", "))));
      }
    }
    lines.addAll(new NetworkSegments(context).lines());
    lines.add(
        declared ? "Declared in git." : "No networks are declared, so PIVM doesn't change them.");
    lines.add("Change: plan_change, kind network, id NODE/INTERFACE, or NODE.");
    return lines;
  }

  private static List<Json.Obj> cards(List<InterfaceEntry> all) {
    return all.stream()
        .map(one ->
            Json.object()
                .put("name", UntrustedText.name(one.name()))
                .put("type", UntrustedText.name(one.type()))
                .put("address", UntrustedText.value(one.address()))
                .putIfPresent("note", hasNoPort(one) ? "without a port" : null)
                .build())
        .toList();
  }

  private static boolean hasNoPort(InterfaceEntry card) {
    return card.type().equals("bridge")
        && card.settings().text("bridge_ports", "").matches("|none");
  }

  /** Describes one interface. Proxmox doesn't report the commands that its file runs. */
  private static List<String> settings(List<InterfaceEntry> all, String name) {
    return all.stream()
        .filter(one -> name.equals(one.name()))
        .map(InterfaceEntry::settings)
        .map(one ->
            "  "
                + UntrustedText.name(name)
                + ": "
                + INTERFACE_SETTINGS.stream()
                    .filter(one::has)
                    .map(key -> key + "=" + UntrustedText.value(one.text(key, "")))
                    .collect(Collectors.joining(", "))
                + ". Not read: its up and down commands, such as NAT rules.")
        .toList();
  }

  private static String words(@Nullable List<Json.Obj> cards) {
    return cards == null
        ? "unknown: this account can't read it"
        : cards.stream()
            .map(one ->
                (one.text("name") + " " + one.text("type") + " " + one.text("address")).strip()
                    + (one.has("note") ? " " + one.text("note") : ""))
            .collect(Collectors.joining(", "));
  }

  /** Returns {@code schedule=Sun 04:00, reboot=never}. */
  private static String words(Json.Obj settings) {
    return settings.members().entrySet().stream()
        .map(one -> one.getKey() + "=" + one.getValue().asText())
        .collect(Collectors.joining(", "));
  }

  private List<String> containers(String id, List<Json.Obj> data) throws InterruptedException {
    ContainerUpdates updates = context.manager().declared().of(ResourceKinds.CONTAINER_UPDATES);
    List<String> lines = new ArrayList<>();
    lines.add("Updates of containers and VMs");
    Json.Obj settings =
        Json.object()
            .put("schedule", updates.schedule())
            .put("reboot", updates.reboot() ? "if-required" : "never")
            .put("stopped", updates.startStopped() ? "start-patch-stop" : "skip")
            .put("parallel", updates.parallel())
            .build();
    data.add(settings);
    lines.add(words(settings));
    int only = id.isEmpty() ? 0 : context.manager().guest(id);
    lines.addAll(new UpdatesText(context).guests(vmid -> only == 0 || vmid == only));
    lines.add(context.schedules().guests(updates));
    lines.add(
        "Change: plan_change, kind container_updates. Now: plan_task update, all_containers, all_vms.");
    return lines;
  }

  private List<String> hosts(String id, List<Json.Obj> data) throws InterruptedException {
    HostUpdates updates = context.manager().declared().of(ResourceKinds.HOST_UPDATES);
    List<String> lines = new ArrayList<>();
    lines.add("Updates of hosts");
    Json.Obj settings =
        Json.object()
            .put("schedule", updates.schedule())
            .put("upgrade", updates.securityOnly() ? "security" : "dist-upgrade")
            .put("reboot", word(updates.reboot()))
            .put("drain", word(updates.drain()))
            .build();
    data.add(settings);
    lines.add(words(settings) + ", one node at a time");
    for (String node : context.seen().nodes().keySet()) {
      if (id.isEmpty() || id.equals(node)) {
        lines.add(node + ": " + new UpdatesText(context).node(node, !id.isEmpty()));
      }
    }
    lines.add("These counts may be out of date; planning an update checks again.");
    lines.add(ScheduleNotes.reboots(updates));
    lines.add(
        "Change: plan_change, kind host_updates. Now: plan_task update, targets all_nodes, or all with guests.");
    return lines;
  }

  private static String word(Enum<?> one) {
    return one.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private Map<String, String> groupMembers() throws InterruptedException {
    Map<String, String> members = new HashMap<>();
    for (GroupEntry group : context.manager().ask(AccessQueries.GROUPS)) {
      List<String> users = group.users().stream().map(UntrustedText::value).toList();
      members.put(group.name(), users.isEmpty() ? "none" : NameList.some(users, MOST_MEMBERS));
    }
    return members;
  }

  private String members(String pool, int most) {
    List<String> guests =
        context.seen().guests().values().stream()
            .filter(guest -> pool.equals(guest.pool()))
            .map(GuestListTool::named)
            .toList();
    return guests.isEmpty() ? "no guests" : NameList.some(guests, Math.min(most, guests.size()));
  }
}
