package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Address;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.Place;
import pivm.engine.model.manifest.row.VmidText;
import pivm.engine.model.manifest.schema.KnownKeys;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;
import pivm.proxmox.GuestType;

/** Reads the guests from all files, and finds conflicts between them. */
final class EntriesReader {
  /**
   * This placeholder is used for an entry without a VMID, so that the rest of the entry can be
   * checked.
   */
  private static final int SOME_VMID = 999_999_999;

  private final KnownKeys keys;
  private final List<DesiredGuest> guests = new ArrayList<>();
  private final Map<Integer, Place> vmids = new HashMap<>();
  private final Map<String, List<DesiredGuest>> hostnames = new HashMap<>();
  private final DuplicateAddressCheck neighbours = new DuplicateAddressCheck();
  private final ValidValues ofContainers = new ValidValues();
  private final ValidValues ofVms = new ValidValues();

  EntriesReader(KnownKeys keys) {
    this.keys = keys;
  }

  /** The guests without errors. */
  List<DesiredGuest> guests() {
    return guests;
  }

  void read(JsonTree.Arr list, SharedFields shared, Findings found) {
    for (JsonTree element : list.elements()) {
      if (element instanceof JsonTree.Obj entry) {
        entry(entry, shared, found);
        found.setSubject("");
      } else {
        found.wrong(element, "an entry", "it must be an object");
      }
    }
  }

  private void entry(JsonTree.Obj entry, SharedFields shared, Findings found) {
    int before = found.errors();
    String type = scalar(entry.find("type"), shared.defaults().fields().get("type"));
    String subject = join(type, scalar(entry.find("vmid")), scalar(entry.find("hostname")));
    found.setSubject(subject);
    EntryRow row = EntryRow.read(entry, type, found);
    boolean valid = found.errors() == before;
    if (row.vmids() == null) {
      guest(shared.under(entry, row.guest(null), found), null, shared.storage(), found);
      return;
    }
    List<Integer> taken = taken(row, found);
    for (int vmid : row.guests()) {
      EntryLayers layers = shared.under(entry, row.guest(vmid), found);
      found.setSubject(
          subject, row.vmids().isRow() ? join(type, "" + vmid) : subject, Address.guest(vmid));
      int errors = found.errors();
      Read read = guest(layers, vmid, shared.storage(), found);
      if (read != null && valid && found.errors() == errors && !taken.contains(vmid)) {
        keep(read, subject, found);
      }
    }
  }

  /**
   * A guest that was read.
   *
   * @param reader has the position of each setting in the text
   */
  private record Read(DesiredGuest guest, EntryLayers layers, EntryReader reader) {}

  private @Nullable Read guest(
      EntryLayers layers, @Nullable Integer vmid, @Nullable String storage, Findings found) {
    JsonTree.Member typeMember = layers.find("type");
    if (typeMember == null || typeMember.value() instanceof JsonTree.Null) {
      found.error(layers.entry().start(), "type is missing; write lxc or vm");
      return null;
    }
    String word = new FieldReader(found, SchemaFields.ENTRY, "").choice(typeMember);
    if (word == null) {
      return null;
    }
    GuestType type = word.equals("lxc") ? GuestType.LXC : GuestType.QEMU;
    var texts = new VmidText(vmid == null ? SOME_VMID : vmid, found);
    SequencedMap<String, JsonTree.Member> fields = layers.fields(type, keys, texts);
    var reader =
        new EntryReader(
            found, keys, layers, type, type == GuestType.LXC ? ofContainers : ofVms, fields);
    DesiredGuest guest = reader.read(storage);
    return guest == null ? null : new Read(guest, layers, reader);
  }

  private void keep(Read read, String subject, Findings found) {
    found.setSubject(subject, read.guest().subject(), Address.guest(read.guest().vmid()));
    neighbours.add(read.guest(), read.reader(), found);
    hostname(read, found);
    guests.add(read.guest());
  }

  /**
   * Returns those of an entry's guests that another entry has already declared. Each conflicting
   * entry is reported once.
   */
  private List<Integer> taken(EntryRow row, Findings found) {
    Place here = found.source().place(row.entry().start());
    var others = new LinkedHashMap<Place, List<Integer>>();
    for (int vmid : row.guests()) {
      Place first = vmids.putIfAbsent(vmid, here);
      if (first != null) {
        others.computeIfAbsent(first, _ -> new ArrayList<>()).add(vmid);
      }
    }
    if (others.isEmpty()) {
      return List.of();
    }
    JsonTree.Member member = row.fields().fields().get("vmid");
    int at = member == null ? row.entry().start() : member.start();
    others.forEach((first, same) ->
        found.error(
            at,
            "vmid "
                + numbers(same)
                + (same.size() == 1 ? " is" : " are")
                + " already declared at "
                + first
                + "; remove one"));
    return others.values().stream().flatMap(List::stream).toList();
  }

  private static String numbers(List<Integer> vmids) {
    int first = vmids.getFirst();
    int last = vmids.getLast();
    return first == last
        ? "" + first
        : last - first + 1 == vmids.size()
            ? first + "-" + last
            : String.join(", ", vmids.stream().map(String::valueOf).toList());
  }

  /** A duplicate name is only a problem if both guests exist, so it is reported as a warning. */
  private void hostname(Read read, Findings found) {
    DesiredGuest guest = read.guest();
    String hostname = guest.hostname();
    if (hostname == null || guest.power() == DesiredGuest.Power.ABSENT) {
      return;
    }
    List<DesiredGuest> same = hostnames.computeIfAbsent(hostname, _ -> new ArrayList<>());
    for (DesiredGuest first : same) {
      if (!guest.mayShareName(null, first.power() == DesiredGuest.Power.TEMPLATE, first.node())) {
        JsonTree.Member member = read.layers().find("hostname");
        found.warning(
            member == null ? read.layers().entry().start() : member.value().start(),
            "hostname is also used by " + first.subject() + " at " + first.place());
        break;
      }
    }
    same.add(guest);
  }

  /** Returns the first text or number in the given fields; empty if there is none. */
  private static String scalar(JsonTree.@Nullable Member... members) {
    for (JsonTree.Member member : members) {
      String text = member == null ? null : member.value().scalar();
      if (text != null) {
        return text;
      }
    }
    return "";
  }

  /** Builds a name like {@code lxc 210 proxy-01} from whichever parts could be read. */
  private static String join(String... parts) {
    String name = "";
    for (String part : parts) {
      if (!part.isEmpty()) {
        name = name.isEmpty() ? part : name + " " + part;
      }
    }
    return name;
  }
}
