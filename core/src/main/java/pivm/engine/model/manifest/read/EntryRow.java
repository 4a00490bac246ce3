package pivm.engine.model.manifest.read;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.row.VmidRange;
import pivm.engine.model.manifest.schema.SchemaFields;
import pivm.engine.text.JsonTree;

/**
 * An entry for a single guest or for a range of similar guests.
 *
 * @param vmids null if the entry has no VMID
 * @param exceptions different values for individual guests of a range
 * @param without VMIDs that are excluded from the range
 */
public record EntryRow(
    JsonTree.Obj entry,
    EntryLayer fields,
    @Nullable VmidRange vmids,
    Map<Integer, EntryLayer> exceptions,
    Set<Integer> without) {

  /**
   * Reads an entry without applying its profiles or the defaults.
   *
   * @param type the guests' type in messages
   */
  public static EntryRow read(JsonTree.Obj entry, String type, Findings findings) {
    SequencedMap<String, JsonTree.Member> fields =
        new MemberCheck(findings).read(entry, SchemaFields.ENTRY, "");
    JsonTree.Member vmid = fields.get("vmid");
    VmidRange vmids = vmid == null ? null : VmidRange.of(vmid.value());
    String problem = vmids == null ? null : vmids.problem();
    if (vmid != null && vmids != null && problem != null) {
      findings.error(vmid.value().start(), "vmid " + problem);
      vmids = new VmidRange(vmids.first(), vmids.first());
    }
    var exceptions = new TreeMap<Integer, EntryLayer>();
    var without = new TreeSet<Integer>();
    JsonTree.Member except = fields.remove("except");
    if (except != null && vmids != null) {
      new Exceptions(vmids, type, findings, exceptions, without).read(except.value());
    }
    return new EntryRow(
        entry,
        new EntryLayer(entry.start(), entry.end(), false, fields),
        vmids,
        exceptions,
        without);
  }

  /** Returns the declared guests. */
  List<Integer> guests() {
    if (vmids == null) {
      return List.of();
    }
    if (!vmids.isRow() && without.isEmpty()) {
      return List.of(vmids.first());
    }
    return vmids.vmids().filter(vmid -> !without.contains(vmid)).boxed().toList();
  }

  /**
   * Returns the layers of one guest, from the lowest to the uppermost.
   *
   * @param vmid null for an entry without a VMID
   */
  public List<EntryLayer> guest(@Nullable Integer vmid) {
    var layers = new ArrayList<EntryLayer>();
    JsonTree.Member member = fields.fields().get("vmid");
    if (vmid == null || member == null || member.value().wholeNumber() != null) {
      layers.add(fields);
    } else {
      var own = new LinkedHashMap<>(fields.fields());
      JsonTree value = member.value();
      own.put("vmid", member.with(new JsonTree.Num(value.start(), value.end(), vmid.toString())));
      layers.add(new EntryLayer(fields.start(), fields.end(), false, own));
    }
    EntryLayer exception = vmid == null ? null : exceptions.get(vmid);
    if (exception != null) {
      layers.add(exception);
    }
    return layers;
  }

  /** Reads {@code except}. */
  private record Exceptions(
      VmidRange vmids,
      String type,
      Findings findings,
      Map<Integer, EntryLayer> exceptions,
      Set<Integer> without) {

    void read(JsonTree value) {
      switch (value) {
        case JsonTree.Obj object ->
            new MemberCheck(findings).read(object, this::unknown).values().forEach(this::one);
        case JsonTree.Null _ -> {}
        default -> findings.wrong(value, "except", "write {\"VMID\": {\"FIELD\": VALUE}}");
      }
    }

    private @Nullable String unknown(String name) {
      return name.matches("[1-9]\\d{0,8}") && vmids.contains(Integer.parseInt(name))
          ? null
          : "the except field lists " + name + ", which is not one of " + vmids + "; remove it";
    }

    private void one(JsonTree.Member member) {
      Integer vmid = Integer.valueOf(member.name());
      findings.within(member.start(), member.end(), (type + " " + vmid).strip());
      switch (member.value()) {
        case JsonTree.Null _ -> without.add(vmid);
        case JsonTree.Obj object -> {
          var fields = new MemberCheck(findings).read(object, SchemaFields.ENTRY, "");
          for (String own : List.of("vmid", "except")) {
            JsonTree.Member wrong = fields.remove(own);
            if (wrong != null) {
              findings.error(wrong.start(), own + " can't be set under \"except\"; leave it out");
            }
          }
          exceptions.put(vmid, new EntryLayer(object.start(), object.end(), false, fields));
        }
        default ->
            findings.wrong(
                member.value(),
                "except." + vmid,
                "write {\"FIELD\": VALUE}, or null to skip this VMID");
      }
    }
  }
}
