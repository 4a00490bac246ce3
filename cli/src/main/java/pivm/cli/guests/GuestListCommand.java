package pivm.cli.guests;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandOptions;
import pivm.cli.terminal.CommandOutput;
import pivm.cli.terminal.DisplayUnits;
import pivm.cli.terminal.VisibilityNote;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.GuestSearch;
import pivm.engine.answers.InventoryQuery;
import pivm.engine.connect.NewerKeys;
import pivm.engine.manifests.GuestManifests;
import pivm.engine.manifests.Workspace;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.orders.Manager;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestAspect;
import pivm.engine.report.GuestState;
import pivm.engine.report.TextTable;
import pivm.gitops.status.ComparedGuests;
import pivm.proxmox.json.Json;

/** {@code pivm guest list}: lists all guests in the cluster, declared or not. */
public final class GuestListCommand implements Command {

  @Override
  public void declare(CommandOptions options) {
    options.parameters(
        "WORD",
        0,
        Integer.MAX_VALUE,
        "only guests that match all of these: part of a name or tag, tag:NAME, pool:NAME,"
            + " node:NAME, an IP or MAC address, a network, vlan:20, bridge:NAME");
    options.value(
        "--show",
        "FACT",
        "what to show: network, load (busiest first), weeks (average load of the last four, oldest first), start (boot order) or snapshots (oldest first)");
    options.value("--type", "TYPE", "only guests of this type: vm or lxc");
    options.flag("--declared", "only guests that are in a manifest");
    options.flag("--foreign", "only guests that aren't in a manifest");
    options.allClusters().connection().manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException, InterruptedException {
    Set<Integer> declared = declared(call.followed().workspace());
    String show = call.parsed().text("--show", "").toLowerCase(Locale.ROOT);
    if (!show.isEmpty() && !GuestAspect.WORDS.contains(show)) {
      throw call.parsed().usage("--show takes " + String.join(", ", GuestAspect.WORDS));
    }
    String type =
        call.parsed()
            .text("--type", "")
            .toLowerCase(Locale.ROOT)
            .replace("qemu", "vm")
            .replace("ct", "lxc");
    if (!type.matches("|vm|lxc")) {
      throw call.parsed().usage("--type takes vm or lxc");
    }
    List<ObservedGuest> guests;
    GuestAspect aspect;
    Map<Integer, List<String>> addresses = Map.of();
    SortedMap<Integer, GuestState> states = new TreeMap<>();
    try (Manager manager = call.followed().manager()) {
      ComparedGuests compared =
          call.output().json() || !show.isEmpty() ? null : compared(call, manager, Set.of());
      Inventory inventory =
          compared != null ? compared.seen() : manager.ask(InventoryQuery.OUTLINE);
      VisibilityNote.warn(call, inventory, manager);
      GuestSearch.Listing listing =
          manager.ask(
              new GuestSearch(
                  inventory,
                  call.parsed().parameters(),
                  show,
                  guest ->
                      (type.isEmpty() || guest.type().manifestName().equals(type))
                          && isAsked(call, declared.contains(guest.vmid()))));
      listing.openRestarts().forEach(one -> call.printProgress(one + "."));
      listing.nodes().forEach(one -> call.printProgress("A node has this address: " + one));
      listing
          .unread()
          .forEach(part ->
              call.printProgress("Not known: " + part.subject() + ": " + part.reason() + "."));
      aspect = listing.aspect();
      guests = listing.guests();
      if (aspect instanceof GuestAspect.Network network && show.equals("network")) {
        addresses = network.reported();
      } else if (aspect == null && !call.output().json()) {
        addresses = manager.ask(new GuestSearch.Addresses(guests));
        for (ObservedGuest guest : guests) {
          GuestState uncompared =
              declared.contains(guest.vmid()) ? GuestState.UNKNOWN : GuestState.FOREIGN;
          states.put(guest.vmid(), compared == null ? uncompared : compared.state(guest.vmid()));
        }
      }
    }
    if (call.output().json()) {
      List<Json> forms = new ArrayList<>();
      for (ObservedGuest one : guests) {
        forms.add(form(one, declared.contains(one.vmid()), aspect, addresses.get(one.vmid())));
      }
      call.output().json(Json.array(forms));
    } else if (guests.isEmpty() && !call.parsed().parameters().isEmpty()) {
      call.output().line("No guest matches " + String.join(" ", call.parsed().parameters()) + ".");
    } else if (aspect != null) {
      TextTable.Builder table =
          TextTable.of("VMID", "Name", "Node", title(aspect)).right("VMID").noWrap(title(aspect));
      guests.forEach(
          one -> table.row(Integer.toString(one.vmid()), one.name(), one.node(), aspect.text(one)));
      call.output().table(table.build());
    } else {
      show(call.output(), call.followed().declaredIn(), guests, addresses, states);
    }
    return ExitCode.DONE;
  }

  private static String title(GuestAspect aspect) {
    return switch (aspect) {
      case GuestAspect.Network _ -> "Network";
      case GuestAspect.Load _ -> "Load";
      case GuestAspect.Weeks _ -> "Weeks";
      case GuestAspect.Start _ -> "Start";
      case GuestAspect.Snapshots _ -> "Snapshots";
    };
  }

  private static Json.Obj form(
      ObservedGuest guest,
      boolean declared,
      @Nullable GuestAspect aspect,
      @Nullable List<String> addresses) {
    Json.Obj form = form(guest, declared);
    if (addresses != null) {
      form = form.with("addresses", Json.texts(addresses));
    }
    if (aspect == null) {
      return form;
    }
    for (var figure : aspect.figures(guest).members().entrySet()) {
      form = form.with(figure.getKey(), figure.getValue());
    }
    return form.with(title(aspect).toLowerCase(Locale.ROOT), Json.of(aspect.fullText(guest)));
  }

  private static boolean isAsked(CommandCall call, boolean declared) {
    return !(declared && call.parsed().has("--foreign"))
        && (declared || !call.parsed().has("--declared"));
  }

  /**
   * Returns null rather than failing if the manifests have errors, because the guests can still be
   * listed.
   *
   * @param guests empty for all
   */
  static @Nullable ComparedGuests compared(CommandCall call, Manager manager, Set<Integer> guests)
      throws InterruptedException {
    try {
      return manager.ask(new ComparedGuests.Of(guests));
    } catch (PivmException wrong) {
      if (wrong.exit() != ExitCode.BAD_MANIFEST) {
        throw wrong;
      }
      call.printProgress(
          "warning: states are not shown, because the manifests have errors; run pivm validate");
      return null;
    }
  }

  private static void show(
      CommandOutput output,
      DeclaredIn source,
      List<ObservedGuest> guests,
      Map<Integer, List<String>> addresses,
      SortedMap<Integer, GuestState> states) {
    TextTable.Builder table =
        TextTable.of("VMID", "Name", "Type", "Node", "Power", "Memory", "Address", "State")
            .right("VMID", "Memory")
            .spare("Memory", "Type", "Address", "Node");
    var counts = new TreeMap<GuestState, Integer>(Comparator.comparing(GuestState::text));
    for (ObservedGuest guest : guests) {
      GuestState state = states.getOrDefault(guest.vmid(), GuestState.SYNC);
      counts.merge(state, 1, Integer::sum);
      table.row(
          Integer.toString(guest.vmid()),
          guest.name(),
          guest.type().manifestName(),
          guest.node(),
          state(guest),
          DisplayUnits.roughly(guest.maxMemory()),
          addresses.getOrDefault(guest.vmid(), List.of("")).getFirst(),
          state == GuestState.SYNC ? "" : source.text(state, 1));
    }
    output.table(table.build());
    List<String> sums = new ArrayList<>();
    counts.forEach((state, count) -> sums.add(count + " " + source.text(state, count)));
    if (!output.markdown() && output.terminal()) {
      output.line("");
      output.line(CountedNouns.of(guests.size(), "guest") + ": " + String.join(", ", sums));
    }
  }

  /** The list also works without manifests. */
  static Set<Integer> declared(Workspace workspace) throws IOException {
    var vmids = new TreeSet<Integer>();
    for (DesiredGuest guest :
        GuestManifests.of(workspace).read(NewerKeys.remembered(workspace)).value().guests()) {
      vmids.add(guest.vmid());
    }
    return vmids;
  }

  public static String state(ObservedGuest guest) {
    String power = guest.power().word();
    String state = guest.template() ? "template" : power;
    return guest.lock() == null ? state : state + " (" + guest.lock() + ")";
  }

  public static Json.Obj form(ObservedGuest guest, boolean declared) {
    return Json.object()
        .put("vmid", guest.vmid())
        .put("type", guest.type().manifestName())
        .put("name", guest.name())
        .put("node", guest.node())
        .put("state", guest.template() ? "template" : guest.power().word())
        .put("lock", guest.lock())
        .put("memory", guest.maxMemory())
        .put("uptime", guest.uptime())
        .put("pool", guest.pool())
        .put("tags", Json.texts(guest.tags()))
        .put("declared", declared)
        .build();
  }
}
