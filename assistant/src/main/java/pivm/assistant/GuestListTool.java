package pivm.assistant;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import pivm.engine.answers.GuestSearch;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.manifest.NetworkQuery;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.report.GuestAspect;
import pivm.engine.report.GuestState;
import pivm.gitops.status.ComparedGuests;
import pivm.proxmox.json.Json;

/** {@code list_guests}. */
record GuestListTool(ToolContext context) {
  private static final int MOST_NAMED = 8;

  ToolAnswer list(Json.Obj asked) throws InterruptedException {
    ComparedGuests compared = context.guests(Set.of());
    Inventory seen = context.seen();
    String find = asked.text("find", "").strip();
    List<String> words =
        new ArrayList<>(
            NetworkQuery.of(find) != null ? List.of(find) : List.of(find.split("\\s+")));
    words.add(asked.has("node") ? "node:" + asked.text("node", "") : "");
    words.removeAll(List.of("", "node:"));
    GuestSearch.Listing listing =
        context
            .manager()
            .ask(
                new GuestSearch(
                    seen,
                    words,
                    asked.text("show", ""),
                    guest -> matches(guest, asked, compared.state(guest.vmid()))));
    List<ObservedGuest> found = listing.guests();
    List<String> lines = new ArrayList<>();
    long running = found.stream().filter(ObservedGuest::running).count();
    long unknown = found.stream().filter(one -> one.power() == PowerState.UNKNOWN).count();
    lines.add(
        (found.size() == seen.guests().size() ? "" : found.size() + " of ")
            + CountedNouns.of(seen.guests().size(), "guest")
            + (find.isEmpty() ? "" : " match " + UntrustedText.value(find))
            + ": "
            + running
            + " running, "
            + (found.size() - running - unknown)
            + " stopped"
            + (unknown == 0 ? "" : ", " + unknown + " unknown"));
    SequencedMap<GuestState, List<ObservedGuest>> guestsByState = new LinkedHashMap<>();
    SequencedMap<String, List<String>> places = new TreeMap<>();
    for (ObservedGuest guest : found) {
      GuestState state = compared.state(guest.vmid());
      if (state != GuestState.SYNC) {
        guestsByState.computeIfAbsent(state, _ -> new ArrayList<>()).add(guest);
      }
      places
          .computeIfAbsent(
              guest.node() + " " + guest.type().manifestName() + " " + power(guest),
              _ -> new ArrayList<>())
          .add(named(guest) + " " + gib(guest.maxMemory()));
    }
    guestsByState.forEach((state, guests) ->
        lines.add(state.text() + ": " + (guests.size() == found.size() ? "all" : few(guests))));
    listing
        .nodes()
        .forEach(one -> lines.add("A node has this address: " + UntrustedText.value(one)));
    lines.addAll(UntrustedText.unread(listing.unread(), seen));
    GuestAspect aspect = listing.aspect();
    if (aspect instanceof GuestAspect.Snapshots snapshots) {
      List<ObservedGuest> some = found.stream().filter(guest -> !snapshots.none(guest)).toList();
      lines.addAll(each(some, aspect));
      lines.add("Without snapshots: " + CountedNouns.of(found.size() - some.size(), "guest"));
    } else if (aspect != null) {
      if (aspect instanceof GuestAspect.Weeks) {
        lines.add("Averages of the last four weeks, the oldest first:");
      }
      lines.addAll(
          aspect instanceof GuestAspect.Start ? start(found, aspect) : each(found, aspect));
    } else if (!found.isEmpty()) {
      lines.add("VMID name GiB:");
      places.forEach((place, guests) -> lines.addAll(rows(place, guests)));
    }
    List<Json.Obj> rows =
        found.stream().map(guest -> row(guest, compared.state(guest.vmid())).build()).toList();
    return ToolAnswer.of(AnswerPages.of(lines, asked.text("cursor", "")))
        .with("guests", Json.array(rows));
  }

  private List<String> each(List<ObservedGuest> guests, GuestAspect aspect) {
    return guests.stream()
        .map(guest ->
            named(guest)
                + " on "
                + guest.node()
                + ": "
                + UntrustedText.sentence(aspect.text(guest), context.seen()))
        .toList();
  }

  /**
   * Most guests on a node have the same start settings, so those guests are listed together on one
   * line.
   */
  private static List<String> start(List<ObservedGuest> guests, GuestAspect aspect) {
    SequencedMap<String, List<String>> alike = new LinkedHashMap<>();
    guests.forEach(guest ->
        alike
            .computeIfAbsent(guest.node() + " " + aspect.text(guest), _ -> new ArrayList<>())
            .add(named(guest)));
    List<String> lines = new ArrayList<>();
    alike.forEach((place, names) -> lines.addAll(rows(place, names)));
    lines.add(
        "Each node starts its own guests in this order. Change: options.onboot=1,"
            + " options.startup=order=N,up=SECONDS; guests with the same order start by VMID.");
    return lines;
  }

  /** Returns a guest as structured data; structured answers aren't split into pages. */
  static Json.Builder row(ObservedGuest guest, GuestState state) {
    return Json.object()
        .put("vmid", guest.vmid())
        .put("name", UntrustedText.value(guest.name()))
        .put("type", guest.type().manifestName())
        .put("node", guest.node())
        .put("power", power(guest))
        .put("state", word(state))
        .put("memory", guest.maxMemory());
  }

  /**
   * Lists the guests by name if there are only a few; otherwise lists only their VMIDs, since the
   * names appear in the rows below.
   */
  private static String few(List<ObservedGuest> guests) {
    return guests.stream()
        .map(guest -> guests.size() > MOST_NAMED ? String.valueOf(guest.vmid()) : named(guest))
        .collect(Collectors.joining(", "));
  }

  /**
   * Splits a long list of guests into several lines, so that the answer can be split into pages
   * between those lines.
   */
  private static List<String> rows(String place, List<String> guests) {
    List<String> rows = new ArrayList<>();
    for (int from = 0; from < guests.size(); from += 20) {
      int to = Math.min(guests.size(), from + 20);
      rows.add(place + ": " + String.join(", ", guests.subList(from, to)));
    }
    return rows;
  }

  private static boolean matches(ObservedGuest guest, Json.Obj asked, GuestState state) {
    String type = asked.text("type", "");
    String power = asked.text("power", "");
    String wanted = asked.text("state", "");
    return (type.isEmpty() || guest.type().manifestName().equals(type))
        && (power.isEmpty() || power(guest).equals(power))
        && (wanted.isEmpty()
            || word(state).equals(wanted)
            || (state == GuestState.PENDING && wanted.equals("scheduled")));
  }

  /** Returns the name that the tools use for a state. */
  private static String word(GuestState state) {
    return switch (state) {
      case SYNC -> "in_sync";
      case PENDING -> "waits_for_restart";
      case SCHEDULED -> "scheduled";
      case DECLINED -> "declined";
      case APPROVAL -> "needs_approval";
      case BLOCKED -> "blocked";
      case HELD -> "held";
      case DIFFERS -> "differs";
      case UNKNOWN -> "not_checked";
      case FOREIGN -> "not_in_git";
    };
  }

  static String named(ObservedGuest guest) {
    return guest.vmid() + (guest.name().isEmpty() ? "" : " " + UntrustedText.name(guest.name()));
  }

  static String power(ObservedGuest guest) {
    return guest.power() == PowerState.UNKNOWN
        ? "unknown"
        : guest.running() ? "running" : "stopped";
  }

  private static String gib(long bytes) {
    double gib = bytes / (double) (1L << 30);
    return gib == Math.rint(gib)
        ? String.valueOf((long) gib)
        : String.format(Locale.ROOT, "%.2f", gib).replaceFirst("0+$", "").replaceFirst("^0", "");
  }
}
