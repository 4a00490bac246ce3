package pivm.engine.migration;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.rails.Hold;
import pivm.engine.store.Documents;
import pivm.proxmox.json.Json;

/** Converts holds. None of this releases one. */
public final class FormerHolds {
  private static final String DOCUMENT = "consents";
  private static final String EDITS = "assistant-edits";
  private static final String STOPPED = "stopped";
  private static final String ENTRY = "entry";
  private static final String UNTIL = "until";

  /** Has the short hash of a hold's entry until a plan finds the entry that it stands for. */
  private static final String SHORT_HASH = "formerEntry";

  /** Format 3 wrote this for no end, so that 1.2.0 would respect the hold. */
  private static final String NO_END = "9999-01-01T00:00:00Z";

  private FormerHolds() {}

  private static Json eachHold(Json document, UnaryOperator<Json.Obj> change) {
    return Conversion.each(
        document, one -> isHold(one) ? one.with("value", change.apply(hold(one))) : one);
  }

  private static boolean isHold(Json.Obj one) {
    return "hold".equals(one.text("kind")) && one.get("value") instanceof Json.Obj;
  }

  private static Json.Obj hold(Json.Obj one) {
    return one.get("value").asObject();
  }

  static Json converted(Json document) {
    return eachHold(document, FormerHolds::converted);
  }

  private static Json.Obj converted(Json.Obj stored) {
    Json.Obj hold =
        stored.has("cause")
            ? stored
            : stored.with("cause", Json.of(cause(stored.text("reason", "")).name()));
    if (NO_END.equals(hold.text(UNTIL))) {
      return forAnyEntry(hold);
    }
    if (!hold.text(ENTRY, "").matches("[0-9a-f]{12}") || hold.has(SHORT_HASH)) {
      return hold;
    }
    Json.Obj marked = hold.with(SHORT_HASH, hold.get(ENTRY));
    return hold.has(UNTIL) || hold.flag("lapsed") ? marked : forAnyEntry(marked);
  }

  private static Json.Obj forAnyEntry(Json.Obj hold) {
    return hold.without(UNTIL).with(ENTRY, Json.of(Hold.ANY_ENTRY));
  }

  private static Hold.Cause cause(String reason) {
    if (reason.matches("(?s)(started|shut down|powered off) by .*")) {
      return Hold.Cause.SWITCHED;
    }
    if (reason.matches("(?s)(moved to \\S+|undone) by .*")) {
      return Hold.Cause.CHANGED;
    }
    return reason.startsWith("rolled back to ")
        ? Hold.Cause.ROLLED_BACK
        : reason.startsWith("it didn't work after run ") ? Hold.Cause.UNHEALTHY : Hold.Cause.HELD;
  }

  /**
   * Format 3 marked an assistant's edit whose run was stopped, so that no timer would finish it.
   */
  static Conversion ofStoppedEdits(Instant now) {
    return new Conversion(
        DOCUMENT,
        List.of(EDITS),
        store -> {
          Json.Obj edits = store.read(EDITS).asObject();
          return document -> {
            Json all = document;
            for (var edit : edits.members().entrySet()) {
              Json.Obj form = edit.getValue().asObject();
              if (form.flag(STOPPED) && !form.text(ENTRY, "").isEmpty()) {
                all = holding(all, Integer.parseInt(edit.getKey()), form, now);
              }
            }
            return all;
          };
        },
        store -> Conversion.update(store, EDITS, FormerHolds::withoutStops));
  }

  private static Json holding(Json document, int vmid, Json.Obj edit, Instant now) {
    Json.Obj added =
        Json.object()
            .put("vmid", vmid)
            .put("since", now.toString())
            .put("cause", Hold.Cause.CHANGED.name())
            .put("reason", "a run of " + edit.text("by", "an assistant") + " was stopped")
            .put(ENTRY, edit.get(ENTRY))
            .build();
    // A guest has only one hold, so another that may have ended has to cover both.
    Json widened =
        eachHold(
            document,
            hold ->
                hold.integer("vmid", 0) != vmid
                        || (hold.get(ENTRY).equals(edit.get(ENTRY)) && !hold.has(UNTIL))
                    ? hold
                    : forAnyEntry(hold.without("lapsed").without(SHORT_HASH)));
    return Conversion.adding(
        widened,
        List.of(Json.object().put("kind", "hold").put("value", added).build()),
        one -> isHold(one) ? hold(one).integer("vmid", 0) : 0);
  }

  private static Json withoutStops(Json edits) {
    Json.Builder all = Json.object();
    edits.asObject().members().forEach((id, one) -> all.put(id, one.asObject().without(STOPPED)));
    return edits.isNull() ? edits : all.build();
  }

  /**
   * Ties the holds of the first releases to their entries again. Until then, they bind any entry.
   */
  public static void tie(Documents store, DesiredState entries) {
    try {
      Conversion.update(store, DOCUMENT, all -> eachHold(all, hold -> tied(hold, entries)));
    } catch (UncheckedIOException readOnly) {
      // The next plan tries again.
    }
  }

  private static Json.Obj tied(Json.Obj hold, DesiredState entries) {
    DesiredGuest entry = hold.has(SHORT_HASH) ? entries.guest((int) hold.integer("vmid", 0)) : null;
    if (entry == null) {
      return hold;
    }
    // An entry that differs may get its old values again, or belong to another folder.
    return shortHash(entry).equals(hold.text(SHORT_HASH))
        ? hold.without(SHORT_HASH).with(ENTRY, Json.of(Hold.entry(entry)))
        : hold.with(ENTRY, hold.get(SHORT_HASH));
  }

  private static String shortHash(DesiredGuest guest) {
    String text =
        String.join(
            "\n",
            guest.subject(),
            guest.settings().toString(),
            guest.power().toString(),
            guest.cloudInitDrive() + "",
            guest.node() + "/" + guest.pinned(),
            guest.pool() + "",
            guest.ha() + "",
            guest.restart().toString());
    return TextDigest.of(text, 6);
  }
}
