package pivm.assistant;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.BackupJob;
import pivm.engine.model.inventory.BackupSetup;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Setting;
import pivm.engine.model.plan.Change;
import pivm.engine.plan.result.PlanningResult;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.rails.rule.AutoName;
import pivm.engine.report.NameList;

/**
 * Compares the tags, VLAN and backup job of each new guest with those of existing guests that
 * provide the same service.
 */
final class PeerNotes {
  private static final String LIKE = "like=";
  private static final Pattern PURPOSE = Pattern.compile("(?:auto-)?([a-z]{1,30})");
  private static final int MOST_NAMED = 3;

  private PeerNotes() {}

  /**
   * Extracts the service name from a guest's name, such as {@code web} from {@code web-1}; empty if
   * there is none.
   */
  static String purpose(String name) {
    Matcher purpose = PURPOSE.matcher(name.toLowerCase(Locale.ROOT));
    return purpose.lookingAt() ? purpose.group(1) : "";
  }

  /** Returns the notes for the guests that a request creates. */
  static List<String> of(Order order, PlanningResult planned) {
    List<DesiredGuest> created =
        creations(order).stream()
            .map(one -> planned.desired().guest(one.guests().first()))
            .filter(Objects::nonNull)
            .toList();
    return created.stream().flatMap(guest -> of(guest, planned).stream()).toList();
  }

  private static List<Edit> creations(Order order) {
    return order.edits().stream().filter(Edit::createsGuest).toList();
  }

  /**
   * Explains what {@code like=GUEST} doesn't copy, and warns if a new guest is placed on the same
   * node as its model.
   */
  static List<String> twins(Order asked, Order order, PlanningResult planned) {
    var lines = new LinkedHashSet<String>();
    List<Edit> wanted = creations(asked);
    List<Edit> newGuests = creations(order);
    for (int i = 0; i < Math.min(wanted.size(), newGuests.size()); i++) {
      List<String> set = wanted.get(i).set();
      if (set.stream().noneMatch(word -> word.startsWith(LIKE))) {
        continue;
      }
      lines.add(
          "like copies settings, not data. Static addresses become DHCP, unless you set new ones; ipfilter sets are left out.");
      int vmid = newGuests.get(i).guests().first();
      for (ObservedGuest model : planned.inventory().guests().values()) {
        if ((set.contains(LIKE + model.name()) || set.contains(LIKE + model.vmid()))
            && model.node().equals(node(vmid, planned))
            && planned.inventory().nodes().size() > 1) {
          lines.add(
              vmid
                  + " shares "
                  + model.node()
                  + " with "
                  + GuestListTool.named(model)
                  + ", so both stop if that node fails. For another node: node=NAME.");
        }
      }
    }
    return List.copyOf(lines);
  }

  private static String node(int vmid, PlanningResult planned) {
    return planned.plan().changes().stream()
        .filter(change -> Objects.equals(change.vmid(), vmid))
        .map(Change::node)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse("");
  }

  private static List<String> of(DesiredGuest guest, PlanningResult planned) {
    BackupSetup backups = planned.inventory().cluster().backups();
    List<BackupJob> jobs =
        Objects.requireNonNullElse(backups.jobs(), List.<BackupJob>of()).stream()
            .filter(BackupJob::enabled)
            .toList();
    String purpose = purpose(Objects.requireNonNullElse(guest.hostname(), ""));
    List<ObservedGuest> peers =
        planned.inventory().guests().values().stream()
            .filter(one -> !one.template() && !one.rehearsalCopy() && !purpose.equals("guest"))
            .filter(one -> purpose(one.name()).equals(purpose) || one.tags().contains(purpose))
            .toList();
    List<String> fields = new ArrayList<>();
    String declared = Setting.values(guest.settings()).getOrDefault("tags", "");
    var tags = new TreeSet<>(List.of(declared.split("[;, ]")));
    if (tags.addAll(usual(peers, ObservedGuest::tags))) {
      tags.removeAll(List.of("", AutoName.TAG));
      fields.add("options.tags=" + UntrustedText.value(String.join(";", tags)));
    }
    if (vlan(guest).isEmpty()) {
      usual(peers, one -> vlan(planned.desired().guest(one.vmid())))
          .forEach(vlan -> fields.add("net0.tag=" + UntrustedText.value(vlan)));
    }
    String node = node(guest.vmid(), planned);
    boolean unsaved =
        !jobs.isEmpty()
            && guest.backupJob().id().isEmpty()
            && backups.selecting(guest.vmid(), guest.pool(), node).isEmpty();
    List<String> theirs =
        unsaved
            ? usual(peers, one -> backups.selecting(one).stream().map(BackupJob::id).toList())
            : List.of();
    List<BackupJob> suitable =
        jobs.stream()
            .filter(job ->
                theirs.contains(job.id()) && job.fields().getOrDefault("node", node).equals(node))
            .toList();
    suitable.stream()
        .limit(1)
        .forEach(job ->
            fields.add(
                job.fields().containsKey("pool")
                    ? "pool=" + UntrustedText.value(job.fields().getOrDefault("pool", ""))
                    : "backup_job=" + UntrustedText.value(job.id())));
    List<String> lines = new ArrayList<>();
    if (!fields.isEmpty()) {
      lines.add(
          guest.vmid()
              + " lacks settings of similar guests ("
              + NameList.some(peers.stream().map(GuestListTool::named).toList(), MOST_NAMED)
              + "). To match them, plan again with: "
              + String.join(" ", fields));
    }
    if (unsaved) {
      lines.add(
          "No backup job includes "
              + guest.vmid()
              + (suitable.isEmpty() ? "; to add it: backup_job=ID." : "."));
    }
    return lines;
  }

  /** Returns the values that more than half of the peers have. */
  private static List<String> usual(
      List<ObservedGuest> peers, Function<ObservedGuest, Collection<String>> values) {
    var counts = new TreeMap<String, Integer>();
    peers.forEach(
        peer -> values.apply(peer).forEach(value -> counts.merge(value, 1, Integer::sum)));
    counts.values().removeIf(count -> 2 * count <= peers.size());
    return List.copyOf(counts.keySet());
  }

  /** Returns the VLAN of an entry's first network card; empty if the card has no VLAN. */
  private static List<String> vlan(@Nullable DesiredGuest entry) {
    return entry == null
        ? List.of()
        : NetworkCard.of(entry.type(), new TreeMap<>(Setting.values(entry.settings()))).stream()
            .filter(card -> card.key().equals("net0"))
            .map(NetworkCard::vlan)
            .filter(Objects::nonNull)
            .toList();
  }
}
