package pivm.engine.model.manifest;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.inventory.Subject;
import pivm.engine.text.Worded;
import pivm.proxmox.GuestType;

/**
 * A declared guest.
 *
 * @param place the start of the entry
 * @param hostname null if not declared (only with {@link Origin.Existing})
 * @param settings the settings by Proxmox config key ({@code memory}, {@code net0}, {@code rootfs},
 *     {@code tags}, …): all values that are compared, plus secrets, which are written but never
 *     compared. Disks are in the manifest's form, {@code STORAGE:SIZE[,options]}, which {@link
 *     DiskSetting} reads. The host name is not included
 * @param shortDisk true if the root disk is declared as {@code STORAGE:SIZE} only, which leaves its
 *     options unmanaged
 * @param doubts the reason why Proxmox might refuse a setting, by config key; such a setting is
 *     only valid if the guest already has it, and is never written
 * @param creation the values by Proxmox parameter ({@code password}, {@code ssh-public-keys}): sent
 *     at creation and never compared. Also the references of {@link SecretVariables}
 * @param defaultStorage the storage for the first disk if no setting names one, as in the manifest:
 *     {@code STORAGE} or {@code STORAGE:SIZE}; null if there is none. Only used at creation
 * @param cloudInitDrive true if a VM must have a cloud-init drive
 * @param node the node to create it on; null to choose one
 * @param nodePolicy how {@code node} applies to an existing guest, and how a new guest is placed
 * @param pool null if not declared, empty if the guest must not be in a pool
 * @param ha null if not declared, {@link HighAvailability#NONE} if HA must not manage it
 * @param immovable what to do with the guest if it can't be migrated while its node is being
 *     emptied
 * @param others how to treat config keys that the entry does not name
 * @param ignored config keys, and {@code hostname}, {@code state}, {@code node}, {@code pool} and
 *     {@code ha}, that are only used at creation
 * @param unsnapshottableAccepted true to make changes even if neither a snapshot nor a backup is
 *     possible
 * @param backedUp the changes that need a backup first if no snapshot is possible
 * @param setup packages and script for the first start, never compared; null for none
 * @param health the health check, never compared; null if not declared
 * @param update the command that updates its applications, never compared; null for none
 * @param needs the guests that start before this one, and shut down after it
 * @param named the name that the entry gives as its template, even once {@code origin} is what that
 *     means; null if it gives none
 */
public record DesiredGuest(
    Place place,
    GuestType type,
    int vmid,
    @Nullable String hostname,
    Origin origin,
    SequencedMap<String, Setting> settings,
    boolean shortDisk,
    SortedMap<String, Finding> doubts,
    SequencedMap<String, Setting> creation,
    @Nullable String defaultStorage,
    boolean cloudInitDrive,
    SurplusDrive surplusDrive,
    Power power,
    @Nullable String node,
    NodePolicy nodePolicy,
    @Nullable String pool,
    @Nullable HighAvailability ha,
    Restart restart,
    Immovable immovable,
    Others others,
    SortedSet<String> ignored,
    boolean unsnapshottableAccepted,
    BackedUp backedUp,
    @Nullable GuestSetup setup,
    @Nullable GuestHealth health,
    @RecordText.OmittedIfNull @Nullable String update,
    NeededGuests needs,
    NamedBackupJob backupJob,
    GuestReplication replication,
    SnapshotSchedule keepSnapshots,
    DeclaredFirewall firewall,
    GuestFiles files,
    @RecordText.OmittedIfNull Origin.@Nullable Named named) {
  private static final Place NO_PLACE = new Place("", 0, 0);

  /** The declared state of a guest: its power state, or whether it should exist. */
  public enum Power implements Worded {
    RUNNING,
    STOPPED,
    TEMPLATE,
    ABSENT,
    /** Not managed. */
    UNMANAGED
  }

  /** Permission to restart a running guest to apply pending changes. */
  public enum Restart implements Worded {
    NEVER,
    ALLOWED,
    /** Only in the maintenance window. */
    WINDOW
  }

  /** The action to take if a guest can't be migrated while its node is being emptied. */
  public enum Immovable implements RecordText.Added {
    ASK,
    /** The guest is shut down, and started again when the node is back. */
    SHUTDOWN,
    /** The guest keeps running, so the node is not restarted. */
    STAY,
    /** The node is not emptied. */
    REFUSE;

    @Override
    public boolean asBefore() {
      return this == ASK;
    }
  }

  /** What happens to a cloud-init drive that the entry doesn't ask for. */
  public enum SurplusDrive implements RecordText.Added {
    KEEP,
    /** The entry turns cloud-init off. */
    REMOVE;

    @Override
    public boolean asBefore() {
      return this == KEEP;
    }
  }

  /** Determines which changes need a backup if a snapshot can't be taken. */
  public enum BackedUp implements RecordText.Added {
    ALL,
    /**
     * Only changes to disks or secrets need a backup; other changes can be reverted without one.
     */
    DISKS;

    @Override
    public boolean asBefore() {
      return this == ALL;
    }
  }

  /** Determines what happens to existing settings that the entry doesn't declare. */
  public enum Others {
    /** They are ignored. */
    IGNORE,
    /** Undeclared settings are kept and reported as differences. */
    REPORT,
    REMOVE
  }

  public DesiredGuest {
    settings = Collections.unmodifiableSequencedMap(new TreeMap<>(settings));
    doubts = Collections.unmodifiableSortedMap(new TreeMap<>(doubts));
    creation = Collections.unmodifiableSequencedMap(new TreeMap<>(creation));
    ignored = Collections.unmodifiableSortedSet(new TreeSet<>(ignored));
  }

  /** Determines how the {@code node} field of an entry is interpreted. */
  public enum NodePolicy {
    /** The guest can be on any node; new guests are spread over the nodes. */
    ANY,
    /** PIVM reports a difference if the guest is not on its declared node. */
    PIN,
    /**
     * New guests go to the node with the most free memory, even if they all end up on the same
     * node.
     */
    PACK
  }

  /** True if PIVM reports a difference when the guest is not on its declared node. */
  public boolean pinned() {
    return nodePolicy == NodePolicy.PIN;
  }

  /**
   * True if another entry declares the same values. The entries' positions in the file are ignored.
   */
  public boolean declaresAs(DesiredGuest other) {
    return equals(other)
        || at(other.place, other.doubts).equals(other.at(other.place, other.doubts));
  }

  /**
   * Returns all declared values as text. The text doesn't depend on the entry's position in the
   * file.
   */
  public String text() {
    return RecordText.of(at(NO_PLACE, new TreeMap<>()));
  }

  /** Returns a copy with what the name of its template means. It declares the same. */
  public DesiredGuest from(Origin meant) {
    return with(draft -> draft.origin = meant);
  }

  private DesiredGuest at(Place other, SortedMap<String, Finding> newWarnings) {
    return with(draft -> {
      draft.place = other;
      draft.doubts = newWarnings;
      draft.origin = writtenOrigin();
    });
  }

  /** Returns the origin as the entry gives it, without resolving a name. */
  public Origin writtenOrigin() {
    return named == null ? origin : named;
  }

  /**
   * Returns the warnings for values that are new since the earlier version of the entry.
   *
   * @param before null if there was no earlier entry
   */
  public SortedMap<String, Finding> warningsSince(@Nullable DesiredGuest before) {
    var since = new TreeMap<>(doubts);
    if (before != null) {
      since
          .keySet()
          .removeIf(key ->
              before.doubts.containsKey(key)
                  && Objects.equals(before.settings.get(key), settings.get(key)));
    }
    return since;
  }

  /**
   * Returns the part of the entry that applies to an existing guest: everything that is not
   * ignored.
   */
  public DesiredGuest compared() {
    if (ignored.isEmpty() || power == Power.ABSENT) {
      return this;
    }
    var held = new TreeMap<>(settings);
    held.keySet().removeAll(ignored);
    var remainingWarnings = new TreeMap<>(doubts);
    remainingWarnings.keySet().removeAll(ignored);
    return with(draft -> {
      draft.hostname = ignored.contains("hostname") ? null : hostname;
      draft.settings = held;
      draft.shortDisk &= held.containsKey(type == GuestType.LXC ? "rootfs" : "scsi0");
      draft.doubts = remainingWarnings;
      draft.power = ignored.contains("state") ? Power.UNMANAGED : power;
      draft.node = ignored.contains("node") ? null : node;
      draft.nodePolicy = ignored.contains("node") ? NodePolicy.ANY : nodePolicy;
      draft.pool = ignored.contains("pool") ? null : pool;
      draft.ha = ignored.contains("ha") ? null : ha;
      draft.firewall = ignored.contains(DeclaredFirewall.FIELD) ? DeclaredFirewall.NONE : firewall;
      draft.files = files.only(key -> !ignored.contains(key));
    });
  }

  /** Returns a copy with the setup replaced. */
  public DesiredGuest withSetup(GuestSetup other) {
    return with(draft -> draft.setup = other);
  }

  /**
   * Returns a copy that also declares those of a guest's other cards that its rules turn the
   * firewall on for.
   */
  public DesiredGuest filtering(Map<String, String> present) {
    if (!firewall.cards() || others == Others.REMOVE) {
      return this;
    }
    var all = new TreeMap<>(settings);
    present.forEach((key, text) -> {
      Setting card = firewall.filtering(key, Setting.of(text));
      if (!ignored.contains(key) && !card.equals(Setting.of(text))) {
        all.putIfAbsent(key, card);
      }
    });
    return withSettings(all);
  }

  public DesiredGuest withSettings(SequencedMap<String, Setting> values) {
    return with(draft -> draft.settings = values);
  }

  public DesiredGuest on(String home) {
    return with(draft -> draft.node = home);
  }

  /** Returns a copy that must be on its declared node. */
  public DesiredGuest withPin() {
    return with(draft -> draft.nodePolicy = NodePolicy.PIN);
  }

  public DesiredGuest withPower(Power wanted) {
    return with(draft -> draft.power = wanted);
  }

  public DesiredGuest withFiles(GuestFiles read) {
    return with(draft -> draft.files = read);
  }

  /** Returns a copy with the values that {@code change} sets. */
  public DesiredGuest with(Consumer<Draft> change) {
    var draft = new Draft();
    change.accept(draft);
    return new DesiredGuest(
        draft.place,
        type,
        vmid,
        draft.hostname,
        draft.origin,
        draft.settings,
        draft.shortDisk,
        draft.doubts,
        creation,
        defaultStorage,
        draft.cloudInitDrive,
        draft.surplusDrive,
        draft.power,
        draft.node,
        draft.nodePolicy,
        draft.pool,
        draft.ha,
        restart,
        immovable,
        others,
        draft.ignored,
        unsnapshottableAccepted,
        backedUp,
        draft.setup,
        health,
        update,
        needs,
        backupJob,
        replication,
        keepSnapshots,
        draft.firewall,
        draft.files,
        named);
  }

  /** The values that a copy can replace. */
  public final class Draft {
    public Place place = place();
    public @Nullable String hostname = hostname();
    public Origin origin = origin();
    public SequencedMap<String, Setting> settings = settings();
    public boolean shortDisk = shortDisk();
    public SortedMap<String, Finding> doubts = doubts();
    public boolean cloudInitDrive = cloudInitDrive();
    public SurplusDrive surplusDrive = surplusDrive();
    public Power power = power();
    public @Nullable String node = node();
    public NodePolicy nodePolicy = nodePolicy();
    public @Nullable String pool = pool();
    public @Nullable HighAvailability ha = ha();
    public SortedSet<String> ignored = ignored();
    public @Nullable GuestSetup setup = setup();
    public DeclaredFirewall firewall = firewall();
    public GuestFiles files = files();

    private Draft() {}
  }

  /** The guest's name as shown in messages: {@code lxc 210 proxy-01}. */
  public String subject() {
    return asSubject().text();
  }

  public Subject asSubject() {
    return Subject.guest(type, vmid, hostname == null ? "" : hostname);
  }

  public boolean isTemplateWithSetup() {
    return power == Power.TEMPLATE && setup != null;
  }

  /**
   * True if another guest may have this one's name. Templates on different nodes may, so that each
   * node has its own copy.
   *
   * @param placed this guest's node, in case its entry names none
   */
  public boolean mayShareName(
      @Nullable String placed, boolean otherIsTemplate, @Nullable String otherNode) {
    return power == Power.TEMPLATE
        && otherIsTemplate
        && !Objects.equals(node == null ? placed : node, otherNode);
  }

  /** Returns an error at the start of the entry. */
  public Finding error(String message) {
    return new Finding(Finding.Severity.ERROR, place, subject(), message, Address.guest(vmid));
  }
}
