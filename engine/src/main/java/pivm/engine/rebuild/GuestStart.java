package pivm.engine.rebuild;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.compare.GuestValues;
import pivm.engine.kinds.guest.restore.RebuildPlanner;
import pivm.engine.model.dependency.Dependencies;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.StartupSetting;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.manifest.DeclaredFirewall;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.NetworkCard;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.StartOrder;
import pivm.engine.model.plan.FieldSelection;
import pivm.engine.model.plan.ObjectKind;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.model.plan.RequestedFields;
import pivm.engine.plan.pipeline.FormerMemories;
import pivm.engine.plan.record.LostGuest;
import pivm.engine.plan.record.LostGuest.State;
import pivm.engine.rails.Rail;
import pivm.engine.request.Request;
import pivm.proxmox.config.BooleanText;
import pivm.proxmox.config.GuestConfig;

/** Brings restored guests up to their entries, and starts those that were running. */
record GuestStart(Stages stages, FormerCluster former) {
  private static final Pattern ISO = Pattern.compile("(?:file=)?([\\w.-]+:iso/[^,]+).*");
  private static final String STOPPED = "not started: ";

  private DesiredState entries() {
    return stages.manager().declared().guests();
  }

  private SortedSet<Integer> restored() {
    return stages.record().vmids(one -> one.state() == State.RESTORED);
  }

  /** A backup may be older than the entry. While the guest is stopped, that takes no restart. */
  void configure(boolean finish) throws InterruptedException {
    new DiskAttachment(stages, finish).run();
    RequestedFields fields =
        fields(
            stages.record().vmids(one -> one.state() == State.RESTORED && one.withheld().isEmpty()),
            key ->
                !Set.of("power", "ha", DeclaredFirewall.FIELD, Origin.Image.FIELD).contains(key));
    if (!fields.isEmpty()) {
      stages.apply(
          "Guests' settings",
          Request.Reconcile.of(ResourceKinds.GUESTS).on(fields.guests()).only(fields));
    }
  }

  /** Selects some fields of those guests that have entries. */
  RequestedFields fields(Set<Integer> vmids, Predicate<String> keys) {
    var fields = new TreeMap<String, FieldSelection>();
    for (DesiredGuest entry : entries().guests()) {
      List<String> own =
          GuestValues.declared(entry).keySet().stream()
              .map(FieldSelection::key)
              .distinct()
              .filter(keys)
              .toList();
      if (vmids.contains(entry.vmid()) && !own.isEmpty()) {
        fields.put(Integer.toString(entry.vmid()), FieldSelection.of(own));
      }
    }
    return RequestedFields.of(ObjectKind.GUESTS, fields);
  }

  /**
   * @param withheld returns the reasons not to start a guest
   */
  void start(IntFunction<List<String>> withheld) throws InterruptedException {
    StartOrder order = StartOrder.of(entries());
    Inventory seen = stages.observe(restored());
    Instant begun = stages.manager().context().time().now();
    new FormerMemories(stages.manager().context().store())
        .add(former.memory(seen, begun), seen, begun);
    var ranks = new TreeMap<Integer, Integer>();
    restored()
        .forEach(vmid ->
            ranks.put(
                vmid, startup(seen, vmid).map(StartupSetting::order).orElse(StartupSetting.LAST)));
    Map<String, String> used = macsOfOthers(seen);
    int pause = 0;
    for (SortedSet<Integer> wave : Dependencies.of(seen).order(order).rankedWaves(ranks)) {
      Set<Integer> down =
          stages
              .record()
              .vmids(one ->
                  one.isOpen()
                      || (one.isRestoredByHand()
                          && Optional.ofNullable(seen.guest(one.vmid()))
                              .filter(ObservedGuest::running)
                              .isEmpty()));
      var why = new TreeMap<Integer, List<String>>();
      var starting = new TreeSet<Integer>();
      for (LostGuest guest : stages.record().guests(one -> wave.contains(one.vmid()))) {
        ObservedGuest now = seen.guest(guest.vmid());
        if (!guest.withheld().isEmpty()) {
          why.put(
              guest.vmid(),
              List.of(
                  "it lacks a disk; to go on without the passed-through ones that are gone, add --finish"));
        } else if (now != null && !now.running() && shouldRun(guest, now)) {
          List<String> reasons = new ArrayList<>(withheld.apply(guest.vmid()));
          reasons.addAll(numberedDevices(now));
          macs(now)
              .filter(used::containsKey)
              .forEach(mac -> reasons.add(used.get(mac) + " runs with its MAC address " + mac));
          order.needs(guest.vmid()).stream()
              .filter(down::contains)
              .forEach(vmid -> reasons.add("it needs guest " + vmid));
          why.put(guest.vmid(), reasons);
          if (reasons.isEmpty()) {
            ejectMissingImages(guest, now, seen);
            starting.add(guest.vmid());
          }
        }
      }
      if (!starting.isEmpty()) {
        stages.manager().context().time().sleep(Duration.ofSeconds(pause));
        pause =
            starting.stream()
                .flatMap(vmid -> startup(seen, vmid).stream())
                .mapToInt(StartupSetting::pause)
                .max()
                .orElse(0);
      }
      why.putAll(started(starting));
      stages.keep(
          stages.record().guests(one -> wave.contains(one.vmid())).stream()
              .map(one -> after(one, why.getOrDefault(one.vmid(), List.of())))
              .toList());
    }
  }

  /**
   * Somebody may have restored a guest under another VMID. Returns the running guests by MAC
   * address.
   */
  private Map<String, String> macsOfOthers(Inventory seen) {
    SortedSet<Integer> others =
        seen.guests().values().stream()
            .filter(ObservedGuest::running)
            .map(ObservedGuest::vmid)
            .collect(Collectors.toCollection(TreeSet::new));
    others.removeAll(stages.record().vmids(LostGuest::isBack));
    var used = new HashMap<String, String>();
    if (!others.isEmpty()) {
      stages.observe(others).guests().values().stream()
          .filter(one -> others.contains(one.vmid()))
          .forEach(one -> macs(one).forEach(mac -> used.put(mac, one.subject())));
    }
    return used;
  }

  private static Stream<String> macs(ObservedGuest guest) {
    return NetworkCard.of(guest.config()).stream().flatMap(card -> Stream.ofNullable(card.mac()));
  }

  private static Optional<StartupSetting> startup(Inventory seen, int vmid) {
    return Optional.ofNullable(seen.guest(vmid)).map(StartupSetting::of);
  }

  /** Returns the problems of each guest. */
  private Map<Integer, List<String>> started(SortedSet<Integer> vmids) throws InterruptedException {
    var why = new TreeMap<Integer, List<String>>();
    while (!vmids.isEmpty()) {
      StageResult result =
          stages.apply("Start", new Request.Rebuild(RebuildPlanner.starting(new TreeSet<>(vmids))));
      vmids.removeAll(result.outcome().wellDone(vmids));
      if (!vmids.isEmpty()) {
        // A guest that runs but fails its health check is reported with the other checks.
        stages.observe(vmids).guests().values().stream()
            .filter(ObservedGuest::running)
            .forEach(one -> vmids.remove(one.vmid()));
      }
      vmids.forEach(vmid -> why.put(vmid, problems(result, vmid)));
      vmids.removeIf(vmid -> !result.gaveUp() || !result.problems(vmid).isEmpty());
    }
    return why;
  }

  private static List<String> problems(StageResult result, int vmid) {
    List<String> problems = new ArrayList<>(result.problems(vmid));
    if (result.isBlockedBy(Rail.RAM, vmid)) {
      problems.add("to overcommit the node, start it in Proxmox, then run pivm rebuild");
    }
    return problems;
  }

  private static LostGuest after(LostGuest guest, List<String> why) {
    return guest.in(
        why.isEmpty() ? State.BACK : State.RESTORED,
        Stream.concat(
                guest.notes().stream().filter(note -> !note.startsWith(STOPPED)),
                why.stream().map(STOPPED::concat))
            .toList());
  }

  /** The kernel numbers disks as it finds them, so the guest could write to somebody else's. */
  private static List<String> numberedDevices(ObservedGuest guest) {
    return GuestDisk.of(guest).stream()
        .filter(disk -> disk.volume().matches("/dev/([sv]d[a-z]+\\d*|(nvme|zd|md|dm-)\\d[^/]*)"))
        .map(disk ->
            disk.key()
                + " is "
                + disk.volume()
                + ", which may be another disk now; name it by /dev/disk/by-id")
        .toList();
  }

  private boolean shouldRun(LostGuest guest, ObservedGuest now) {
    DesiredGuest entry = entries().guest(guest.vmid());
    Boolean ran = guest.running();
    boolean declared =
        entry != null
            && entry.power() != DesiredGuest.Power.UNMANAGED
            && (ran == null || !stages.manager().books().holds().containsKey(guest.vmid()));
    if (entry != null && declared) {
      return !now.template() && entry.power() == DesiredGuest.Power.RUNNING;
    }
    return !now.template()
        && Objects.requireNonNullElse(ran, BooleanText.isOn(now.value("onboot")));
  }

  /**
   * Many VMs still have their installer in the drive, and Proxmox starts none whose image is gone.
   */
  private void ejectMissingImages(LostGuest guest, ObservedGuest now, Inventory seen)
      throws InterruptedException {
    GuestConfig config = now.config();
    LostGuest noted = guest;
    for (var drive :
        config == null ? Map.<String, String>of().entrySet() : config.values().entrySet()) {
      Matcher image = ISO.matcher(drive.getValue());
      if (GuestDisk.isDisk(now.type(), drive.getKey())
          && image.matches()
          && isGone(image.group(1), now.node(), seen)) {
        noted =
            noted.noting(
                drive.getKey() + " was emptied, because " + image.group(1) + " was missing");
        stages.keep(List.of(noted));
        stages.apply(
            "Missing image",
            new Request.ChangeOnce(
                guest.vmid(), List.of("options." + drive.getKey() + "=none,media=cdrom")));
      }
    }
  }

  private boolean isGone(String volume, String node, Inventory seen) {
    String id = volume.substring(0, volume.indexOf(':'));
    Storage storage =
        seen.storage(id) == null
            ? null
            : stages
                .manager()
                .context()
                .observer()
                .details(
                    seen,
                    PlanningNeeds.listed(new TreeMap<>(Map.of(node, new TreeSet<>(List.of(id))))))
                .storage(id);
    return storage == null
        || (!storage.volumes().isEmpty()
            && storage.volumes().values().stream().noneMatch(held -> held.containsKey(volume)));
  }
}
