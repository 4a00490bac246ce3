package pivm.server.page;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.GuestBackup.Coverage;
import pivm.engine.report.DeclaredIn;
import pivm.engine.report.GuestState;
import pivm.engine.text.SpelledTime;
import pivm.server.service.Dashboard.Backup;
import pivm.server.service.Dashboard.Figures;
import pivm.server.service.Dashboard.GuestTrouble;
import pivm.server.service.Dashboard.GuestUse;
import pivm.server.service.Dashboard.Use;
import pivm.server.service.GuestLine;
import pivm.server.service.Overview;

/** The overview's table of guests, with their load and last backup. */
final class GuestsPanel {
  /** Longer names may be cut off, and then need their VMID to be told apart. */
  static final int LONGEST_NAME = 14;

  static Html of(Overview seen, Figures figures, PageFrame frame) {
    Map<String, Long> powers =
        seen.guests().stream()
            .collect(Collectors.groupingBy(GuestLine::power, TreeMap::new, Collectors.counting()));
    return Html.of(
        "<section class=\"panel roster\"><header><h2>Guests</h2><p class=\"soft\">{}</p>{}</header>{}</section>",
        powers.isEmpty()
            ? "none"
            : powers.entrySet().stream()
                .map(one -> NumberText.of(one.getValue()) + " " + one.getKey())
                .collect(Collectors.joining(", ")),
        Html.when(figures.mayCreate(), NewGuestPage.button()),
        Html.when(!powers.isEmpty(), table(seen, figures.guests(), frame)));
  }

  private static Html table(Overview seen, List<GuestUse> guests, PageFrame frame) {
    boolean grouped = seen.nodes().size() > 1;
    Map<String, List<Html>> rows =
        guests.stream()
            .collect(
                Collectors.groupingBy(
                    one -> grouped ? one.guest().node() : "",
                    TreeMap::new,
                    Collectors.mapping(
                        one -> row(one, seen.declaredIn(), frame), Collectors.toList())));
    return Html.of(
        """
        <table><thead><tr><th scope="col">Name</th><th scope="col" class="on-desk">State</th><th scope="col" class="if-room">Address</th><th scope="col">CPU</th><th scope="col">Memory</th><th scope="col" class="on-desk">Disk</th><th scope="col">Backup</th><th scope="col" class="on-desk"><span class="hide">Console</span></th></tr></thead>{}</table>{}
        <div class="roster-key">{}<p><i class="mark ct"></i> container <i class="mark"></i> VM</p></div>
        """,
        Html.each(
            rows.entrySet(),
            node ->
                Html.of(
                    "<tbody>{}{}</tbody>",
                    Html.when(grouped, heading(node.getKey())),
                    Html.all(node.getValue()))),
        Html.onlyIf(
            guests.size() < seen.guests().size(),
            "<p class=\"roster-key\"><a href=\"/guests\">{} more</a></p>",
            NumberText.of(seen.guests().size() - guests.size())),
        OverviewPage.balance(seen));
  }

  private static Html heading(String node) {
    return Html.of(
        "<tr class=\"of-node\"><th scope=\"rowgroup\" colspan=\"8\">{}</th></tr>",
        node.isEmpty() ? "No node yet" : node);
  }

  private static Html row(GuestUse one, DeclaredIn source, PageFrame frame) {
    GuestLine guest = one.guest();
    boolean container = guest.type().equals("lxc");
    boolean runs = guest.running() && guest.unseen() == null && !guest.planned();
    return Html.of(
        """
        <tr><th scope="row"><div><i class="mark{}{}" role="img" aria-label="{}, {}"></i><a class="cut" href="{}" title="{}">{}</a> <small class="{}">{}</small></div></th><td class="on-desk">{}</td><td class="if-room soft cut">{}</td>{}<td>{}</td><td class="on-desk">{}</td></tr>
        """,
        container ? " ct" : "",
        guest.unseen() != null ? " unseen" : runs ? "" : " off",
        container ? "container" : "VM",
        guest.power(),
        guest.path(),
        guest.name(),
        guest.name(),
        guest.name().length() > LONGEST_NAME ? "" : "on-desk",
        guest.vmid(),
        state(one, source),
        one.address(),
        runs
            ? load(one, container)
            : Html.of(
                "<td colspan=\"2\" class=\"soft\"><span class=\"on-phone\">{}</span></td><td class=\"on-desk\"></td>",
                guest.power()),
        Html.when(!guest.planned(), backup(one.backup())),
        Html.when(!one.console().isEmpty(), GuestTable.console(guest, one.console(), frame)));
  }

  private static Html state(GuestUse one, DeclaredIn source) {
    GuestState state = one.guest().state();
    GuestTrouble trouble = one.trouble();
    if (trouble != null) {
      return Html.of(
          "<b class=\"{}\">{}</b>", trouble.serious() ? "loss" : "stir", trouble.words());
    } else if (state != GuestState.SYNC && state != GuestState.FOREIGN) {
      return Html.of(
          "<span class=\"stir\">{}{}</span>",
          one.guest().running() || state == GuestState.UNKNOWN ? "" : one.guest().power() + ", ",
          source.text(state, 1));
    } else if (!one.guest().running()) {
      return Html.of("{}", one.guest().power());
    }
    return Html.onlyIf(
        one.uptime().isPositive(),
        "<span class=\"soft\">{}</span>",
        one.uptime().toMinutes() == 0 ? "just started" : "up " + SpelledTime.roughly(one.uptime()));
  }

  private static Html load(GuestUse one, boolean container) {
    return Html.of(
        "<td>{}</td><td><div>{} <small class=\"if-room\">of {}</small></div></td><td class=\"on-desk\">{}</td>",
        bar(one.cpu()),
        bar(one.memory()),
        MemoryText.of(one.guest().memory()),
        container
            ? bar(one.disk())
            : new Html(
                "<span class=\"use soft\" role=\"img\" aria-label=\"unknown\" title=\"A VM’s disks are read on its page\"><span>–</span></span>"));
  }

  static Html bar(@Nullable Use use) {
    return use == null ? UseBar.of(null, false) : UseBar.of(use.share(), use.high());
  }

  private static Html backup(Backup backup) {
    Html icon =
        switch (backup.state()) {
          case CURRENT -> Icons.icon("ok");
          case PARTIAL -> Icons.icon("i-half");
          case AT_RISK, MISSING -> Icons.icon("i-warn");
          case FAILED -> Icons.icon("no");
          case UNKNOWN, NOT_WANTED -> Html.NONE;
        };
    return Html.of(
        "<div class=\"{}\" title=\"{}{}\">{}{}</div>",
        style(backup.state()),
        backup.at() == null ? "" : "Last backup " + MomentText.past(backup.at()),
        backup.state() == Coverage.PARTIAL ? "; a disk or mount is left out" : "",
        icon,
        backup.state() == Coverage.CURRENT && backup.at() != null
            ? MomentText.brief(backup.at())
            : words(backup.state()));
  }

  static String words(Coverage state) {
    return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  static String style(Coverage state) {
    return "backup-" + words(state).replace(' ', '-');
  }

  private GuestsPanel() {}
}
