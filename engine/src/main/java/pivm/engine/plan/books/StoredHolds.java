package pivm.engine.plan.books;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.rails.Hold;
import pivm.engine.rails.SharedValue;
import pivm.engine.store.Documents;
import pivm.proxmox.json.Json;

/**
 * A store's copy of the holds and the emergency stop. What was agreed is in the same document as
 * the value, so the two change together, and a deleted file releases nothing.
 *
 * @param place names the machine and its manifest folder; empty for a followed repository, whose
 *     entries are the same everywhere. Nodes and folders share a store, and their entries may
 *     differ without any edit, so only the entry in the place of a hold can end it
 */
record StoredHolds(Documents documents, String place) {
  private static final String HOLDS = "consents";
  private static final String POLICY = "assistant";

  private static final String HOLD = "hold";
  private static final String PLACE = "place";
  private static final String AGREED = "agreed-hold";

  /**
   * What a store has for one guest.
   *
   * @param lapsed true if its entry has changed, so that it doesn't bind other machines. It is kept
   *     in case the entry gets its old values again
   */
  record Copy(@Nullable Hold hold, boolean lapsed, @Nullable Hold agreed) {
    static final Copy NONE = new Copy(null, false, null);

    SharedValue<Hold> shared() {
      return new SharedValue<>(hold == null || lapsed ? null : hold.forAnyEntry(), agreed);
    }

    Copy afterReading(@Nullable Hold cluster) {
      SharedValue<Hold> next = shared().afterReading(cluster);
      return Objects.equals(next.value(), shared().value())
          ? new Copy(hold, lapsed, next.agreed())
          : new Copy(next.value(), false, next.agreed());
    }

    Copy with(@Nullable Hold other) {
      return new Copy(other, false, agreed);
    }
  }

  SortedMap<Integer, Copy> read() {
    SortedMap<Integer, Copy> all = holds(documents.read(HOLDS));
    Copy stop = stop(documents.read(POLICY));
    if (stop.hold() != null || stop.agreed() != null) {
      all.put(HoldForm.ASSISTANTS, stop);
    }
    return all;
  }

  void change(Set<Integer> keys, BiFunction<Integer, Copy, Copy> change) {
    var guests = new TreeSet<>(keys);
    if (guests.remove(HoldForm.ASSISTANTS)) {
      documents.change(
          POLICY, policy -> withStop(policy, change.apply(HoldForm.ASSISTANTS, stop(policy))));
    }
    if (!guests.isEmpty()) {
      documents.change(
          HOLDS,
          document -> {
            SortedMap<Integer, Copy> before = holds(document);
            var after = new TreeMap<>(before);
            guests.forEach(
                vmid -> after.put(vmid, change.apply(vmid, before.getOrDefault(vmid, Copy.NONE))));
            after.values().removeIf(Copy.NONE::equals);
            return after.equals(before) ? document : withHolds(document, after.values());
          });
    }
  }

  /**
   * Takes over what the cluster has, except where somebody has changed a copy since it was read.
   */
  void follow(Map<Integer, Copy> read, Map<Integer, Hold> cluster) {
    var keys = new TreeSet<>(read.keySet());
    keys.addAll(cluster.keySet());
    keys.removeIf(
        key -> Objects.equals(read.getOrDefault(key, Copy.NONE).agreed(), cluster.get(key)));
    change(
        keys,
        (key, now) ->
            now.equals(read.getOrDefault(key, Copy.NONE))
                ? now.afterReading(cluster.get(key))
                : now);
  }

  private Copy stop(Json document) {
    if (!document.isNull() && !(document instanceof Json.Obj)) {
      throw damaged(documents, POLICY, "it isn't an object");
    }
    Json.Obj policy = document.asObject();
    return new Copy(
        policy.flag("stopped") ? HoldForm.STOP : null,
        false,
        policy.flag("stopAgreed") ? HoldForm.STOP : null);
  }

  private Json withStop(Json document, Copy stop) {
    if (stop.equals(stop(document))) {
      return document;
    }
    Json.Obj policy = document.asObject().with("stopped", Json.of(stop.hold() != null));
    return stop.agreed() == null
        ? policy.without("stopAgreed")
        : policy.with("stopAgreed", Json.of(true));
  }

  private SortedMap<Integer, Copy> holds(Json document) {
    if (!document.isNull() && !(document instanceof Json.Arr)) {
      throw damaged(documents, HOLDS, "it isn't a list");
    }
    var all = new TreeMap<Integer, Copy>();
    for (Json entry : document.elements()) {
      if (kind(entry).isEmpty()) {
        throw damaged(documents, HOLDS, "one of its entries has no kind");
      }
      if (isOwn(entry)) {
        Json.Obj form = entry.asObject().get("value").asObject();
        Hold hold = hold(form);
        Copy known = all.getOrDefault(hold.vmid(), Copy.NONE);
        all.put(
            hold.vmid(),
            kind(entry).equals(HOLD)
                ? new Copy(hold, form.flag("lapsed"), known.agreed())
                : new Copy(known.hold(), known.lapsed(), hold));
      }
    }
    return all;
  }

  private Hold hold(Json.Obj form) {
    try {
      Hold hold = HoldForm.read(form.get("vmid"), form);
      boolean elsewhere = !place.isEmpty() && !form.text(PLACE, place).equals(place);
      // Any node may resume an unfinished action.
      return elsewhere && !form.flag("lapsed") && !hold.awaitsResume() ? hold.forAnyEntry() : hold;
    } catch (IllegalArgumentException wrong) {
      throw damaged(documents, HOLDS, wrong.getMessage());
    }
  }

  private Json withHolds(Json document, Collection<Copy> copies) {
    List<Json> entries = new ArrayList<>(document.elements());
    var earlier = new HashMap<Hold, Json.Obj>();
    entries.stream()
        .filter(entry -> kind(entry).equals(HOLD))
        .map(entry -> entry.asObject().get("value").asObject())
        .forEach(form -> earlier.put(hold(form), form.without("lapsed")));
    entries.removeIf(StoredHolds::isOwn);
    for (Copy copy : copies) {
      if (copy.hold() != null) {
        Json.Obj form = earlier.getOrDefault(copy.hold(), form(copy.hold()));
        entries.add(entry(HOLD, copy.lapsed() ? form.with("lapsed", Json.of(true)) : form));
      }
      if (copy.agreed() != null) {
        entries.add(entry(AGREED, HoldForm.single(copy.agreed())));
      }
    }
    return Json.array(entries);
  }

  private Json.Obj form(Hold hold) {
    Json.Obj form = HoldForm.inStore(hold);
    return place.isEmpty() || hold.isForAnyEntry() ? form : form.with(PLACE, Json.of(place));
  }

  /** The document's other entries are questions and answers. */
  private static boolean isOwn(Json entry) {
    return kind(entry).equals(HOLD) || kind(entry).equals(AGREED);
  }

  private static String kind(Json entry) {
    return entry.asObject().text("kind", "");
  }

  private static Json entry(String kind, Json value) {
    return Json.object().put("kind", kind).put("value", value).build();
  }

  static PivmException damaged(Documents documents, String name, @Nullable String fault) {
    return new PivmException(
        ExitCode.FAILED,
        "PIVM can't tell what it has to leave alone, because "
            + documents.place(name)
            + " is damaged: "
            + fault
            + ".",
        "Correct it, or restore it from a backup.");
  }
}
