package pivm.engine.model.operation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.proxmox.config.WordList;

/**
 * Something that belongs to a guest but is stored outside its configuration. Proxmox deletes it
 * when the guest is destroyed.
 *
 * @param id its name, or a firewall rule's position
 * @param fields the parameters that create it again
 */
public record GuestAttachment(Kind kind, String id, SortedMap<String, String> fields) {

  /** The kinds of attachments. Journals store their names. */
  public enum Kind {
    BACKUP_JOB("backup-jobs", "backup jobs"),
    REPLICATION_JOB("replication", "replication jobs"),
    ACCESS_RULE("permissions", "permissions"),
    FIREWALL_OPTIONS("firewall", "firewall"),
    FIREWALL_ALIAS("firewall", "firewall"),
    FIREWALL_SET("firewall", "firewall"),
    FIREWALL_ADDRESS("firewall", "firewall"),
    FIREWALL_RULE("firewall", "firewall"),
    HA_RESOURCE("ha", "HA settings"),
    HA_RULE("ha", "HA settings");

    private final String step;
    private final String noun;

    Kind(String step, String noun) {
      this.step = step;
      this.noun = noun;
    }

    /** The name of the step that puts it back. */
    public String step() {
      return step;
    }

    /** Returns the start of the phrase which says that this kind can't be read. */
    public String unread() {
      return noun + ", which can't be read";
    }

    /** What users call all attachments of that step. */
    public String noun() {
      return noun;
    }
  }

  /**
   * The attachments of a guest.
   *
   * @param unread a phrase for each kind that could not be read, with the reason
   */
  public record Found(List<GuestAttachment> all, List<String> unread) {

    public static final Found NONE = new Found(List.of(), List.of());

    public Found {
      all = List.copyOf(all);
      unread = List.copyOf(unread);
    }

    /** Returns all that is unread, including what Proxmox hides without an error. */
    public List<String> unread(ObservedGuest guest, Inventory inventory) {
      List<String> phrases = new ArrayList<>(unread);
      if (inventory.cluster().hidesHaOf(guest.vmid())) {
        phrases.add(Kind.HA_RESOURCE.unread());
      }
      if (guest.pool() == null && !inventory.rights().hasBelow("/pool", "Pool.Audit")) {
        phrases.add("any place in a pool, which can't be read without Pool.Audit");
      }
      return phrases;
    }
  }

  /** The field of an access rule that lists its role's privileges. It isn't a parameter. */
  public static final String PRIVILEGES = "privs";

  public GuestAttachment {
    fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
  }

  /** Returns a field; empty if it isn't set. */
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  public GuestAttachment with(String name, String value) {
    var changed = new TreeMap<>(fields);
    changed.put(name, value);
    return new GuestAttachment(kind, id, changed);
  }

  /** Returns a phrase such as {@code the replication job 100-0}. */
  public String description(int vmid) {
    return description(vmid, Set.of());
  }

  /**
   * Variant for a guest that is destroyed together with others. Proxmox deletes a backup job with
   * the last guest that it lists (pve-guest-common, src/PVE/VZDump/Plugin.pm {@code
   * remove_vmid_from_job}).
   */
  public String description(int vmid, Set<Integer> others) {
    if (kind == Kind.BACKUP_JOB && list(vmid).equals("vmid") && listsOnly(vmid, others)) {
      return "the backup job " + id + " (no guest is left in it)";
    }
    return switch (kind) {
      case BACKUP_JOB ->
          (list(vmid).equals("vmid") ? "its membership in" : "its exclusion from")
              + " the backup job "
              + id;
      case REPLICATION_JOB -> "the replication job " + id;
      case ACCESS_RULE -> "the access rule of " + id + " (" + field("roles") + ")";
      case FIREWALL_OPTIONS -> "its firewall options";
      case FIREWALL_ALIAS -> "the firewall alias " + id;
      case FIREWALL_SET -> "the IP set " + id;
      case FIREWALL_ADDRESS -> field("cidr") + " in the IP set " + id;
      case FIREWALL_RULE ->
          "the firewall rule " + id + " (" + field("type") + " " + field("action") + ")";
      case HA_RESOURCE -> "its HA resource";
      case HA_RULE -> "its membership in the HA rule " + id;
    };
  }

  private boolean listsOnly(int vmid, Set<Integer> others) {
    return WordList.split(field("vmid")).stream()
        .allMatch(one ->
            one.matches("\\d{1,9}")
                && (Integer.parseInt(one) == vmid || others.contains(Integer.valueOf(one))));
  }

  /** Returns the field of a backup job that lists the guest; empty if none does. */
  public String list(int vmid) {
    return Stream.of("vmid", "exclude")
        .filter(name -> WordList.split(field(name)).contains(Integer.toString(vmid)))
        .findFirst()
        .orElse("");
  }
}
