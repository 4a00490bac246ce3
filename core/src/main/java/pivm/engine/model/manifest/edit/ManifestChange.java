package pivm.engine.model.manifest.edit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import pivm.engine.model.firewall.FirewallScope;
import pivm.engine.model.manifest.SecretReference;
import pivm.proxmox.json.Json;

/**
 * Describes a change to the manifests. Commands, the web page, assistants and git proposals all use
 * this type, so that the same change always has the same result.
 *
 * <p>Fields are written as users type them: {@code memory=2048} sets a value, {@code memory=}
 * removes it.
 */
public sealed interface ManifestChange {

  /**
   * Sets fields of declared guests; {@code memory=+256} adds to the declared value.
   *
   * @param repeatable true to reject relative amounts, because the change may be applied more than
   *     once
   */
  record SetFields(SortedSet<Integer> guests, List<String> fields, boolean repeatable)
      implements ManifestChange {
    public SetFields {
      guests = sorted(guests);
      fields = List.copyOf(fields);
    }

    public SetFields(SortedSet<Integer> guests, List<String> fields) {
      this(guests, fields, false);
    }

    public SetFields(int guest, List<String> fields) {
      this(new TreeSet<>(List.of(guest)), fields);
    }
  }

  /**
   * Declares a new guest.
   *
   * @param entry an entry that has at least a VMID
   * @param fields the fields to set in the entry
   */
  record AddGuest(Json.Obj entry, List<String> fields) implements ManifestChange {
    public AddGuest {
      fields = List.copyOf(fields);
    }

    public AddGuest(int vmid, List<String> fields) {
      this(Json.object().put("vmid", vmid).build(), fields);
    }

    public int vmid() {
      return (int) entry.integer("vmid", 0);
    }
  }

  /** Removes the entries of guests, and nothing else. */
  record RemoveGuests(SortedSet<Integer> guests) implements ManifestChange {
    public RemoveGuests {
      guests = sorted(guests);
    }

    public RemoveGuests(int guest) {
      this(new TreeSet<>(List.of(guest)));
    }
  }

  /**
   * Removes the entries of destroyed guests, and the permissions that Proxmox deleted with them.
   *
   * @param names the guests' last names in Proxmox by VMID; empty text if unknown
   */
  record RemoveDestroyed(Map<Integer, String> names) implements ManifestChange {
    public RemoveDestroyed {
      names = Map.copyOf(names);
    }

    public RemoveDestroyed(int guest) {
      this(Map.of(guest, ""));
    }
  }

  /**
   * Writes the current configuration of guests into their entries, and adds any missing entries.
   *
   * @param minimal true to create new entries that contain only the guest's identity and sizes
   */
  record AsItRuns(SortedSet<Integer> guests, boolean minimal, ImportedFields fields)
      implements ManifestChange {
    public AsItRuns {
      guests = sorted(guests);
    }

    public AsItRuns(SortedSet<Integer> guests, boolean minimal) {
      this(guests, minimal, ImportedFields.ALL);
    }

    public AsItRuns(SortedSet<Integer> guests) {
      this(guests, false);
    }
  }

  /**
   * Excludes fields of guests from the comparison.
   *
   * @param fields named as in the drift report: {@code memory}, {@code net0.tag}, {@code power}
   */
  record Ignore(SortedSet<Integer> guests, List<String> fields) implements ManifestChange {
    public Ignore {
      guests = sorted(guests);
      fields = List.copyOf(fields);
    }
  }

  /** Sets or removes single values, such as those that an undo restores. */
  record EditEntries(List<EntryEdit> edits) implements ManifestChange {
    public EditEntries {
      edits = List.copyOf(edits);
    }
  }

  /**
   * Declares a new image.
   *
   * @param os the operating system's name
   */
  record AddImage(String os, List<String> fields) implements ManifestChange {
    public AddImage {
      fields = List.copyOf(fields);
    }

    /** Creates the change from an image's manifest entry. */
    public static AddImage of(Json.Obj entry) {
      List<String> fields = new ArrayList<>();
      entry
          .members()
          .forEach((name, value) -> {
            if (!name.equals("os")) {
              fields.add(name + "=" + value.asText());
            }
          });
      return new AddImage(entry.text("os", ""), fields);
    }
  }

  /** Sets fields of a declared image. */
  record SetImage(String os, List<String> fields) implements ManifestChange {
    public SetImage {
      fields = List.copyOf(fields);
    }
  }

  /** Removes an image's entry. */
  record RemoveImage(String os) implements ManifestChange {}

  /**
   * Sets fields of a node's network.
   *
   * @param id {@code NODE/INTERFACE}, or {@code NODE} for its name servers
   */
  record SetNetwork(String id, List<String> fields) implements ManifestChange {
    public SetNetwork {
      fields = List.copyOf(fields);
    }
  }

  /**
   * Adds manifest entries for objects of a collection that already exist in the cluster.
   *
   * @param collection the collection's name: {@code storages}
   * @param update true to also change the entries that already exist
   */
  record DeclareObjects(
      String collection, List<Json.Obj> entries, boolean update, ImportedFields fields)
      implements ManifestChange {
    public DeclareObjects {
      entries = List.copyOf(entries);
    }

    public DeclareObjects(String collection, List<Json.Obj> entries, boolean update) {
      this(collection, entries, update, ImportedFields.ALL);
    }
  }

  /**
   * Removes the entry of an interface or an object in a collection that was deleted in Proxmox.
   * Unlike {@code absent}, this doesn't destroy the next object with its id.
   */
  record ForgetObject(String kind, String id) implements ManifestChange {}

  /**
   * Does the same for a guest, and for its permissions.
   *
   * @param purged true if Proxmox has also taken it out of backup jobs and HA rules
   */
  record ForgetGuest(int vmid, boolean purged) implements ManifestChange {}

  /**
   * Sets fields of an object in a collection, adding an entry for the object if the manifest
   * doesn't have one yet.
   *
   * @param collection the collection's name: {@code storages}
   */
  record SetObject(String collection, String id, List<String> fields) implements ManifestChange {
    public SetObject {
      fields = List.copyOf(fields);
    }
  }

  /**
   * Sets a secret of an object. Only a person's command may make this change, because it decides
   * where a secret is sent.
   *
   * @param again true to give it a new version if Proxmox wouldn't get it otherwise
   */
  record SetSecret(
      String collection, String id, String field, SecretReference reference, boolean again)
      implements ManifestChange {}

  /** Declares that an object must not have a secret. Only a person's command may do so. */
  record RemoveSecret(String collection, String id, String field) implements ManifestChange {}

  /**
   * Edits the firewalls of the cluster, nodes, vnets and declared guests; see {@link
   * FirewallAssignment}.
   */
  record SetFirewalls(Map<FirewallScope, List<String>> fields) implements ManifestChange {
    /** {@code firewall of node pve-1: add=IN SSH(ACCEPT)}. */
    public String words() {
      return fields.entrySet().stream()
          .map(one -> "firewall of " + one.getKey() + ": " + String.join(", ", one.getValue()))
          .collect(Collectors.joining("; "));
    }
  }

  /** Changes the settings for container or host updates. */
  record SetUpdates(boolean nodes, List<String> fields) implements ManifestChange {
    public SetUpdates {
      fields = List.copyOf(fields);
    }
  }

  private static SortedSet<Integer> sorted(SortedSet<Integer> guests) {
    return Collections.unmodifiableSortedSet(new TreeSet<>(guests));
  }

  /** Adds a file that an entry names to the manifest folder. */
  record AddFile(String path, String text) implements ManifestChange {}

  /**
   * Adds or rewrites such a file, unless somebody has edited it since this change was made.
   *
   * @param replaces the digest of its text then; empty for a new file
   */
  record WriteFile(String path, String text, String replaces) implements ManifestChange {}
}
