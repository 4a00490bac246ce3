package pivm.engine.plan.books;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import pivm.engine.model.identity.GuestIdentity;
import pivm.engine.rails.Hold;
import pivm.proxmox.json.Json;

/**
 * The stored forms of a hold. The emergency stop is kept as a hold on {@link #ASSISTANTS}, so that
 * it follows the same rules.
 */
final class HoldForm {
  /** No guest has this number. */
  static final int ASSISTANTS = 0;

  /** The member with each VMID's {@link GuestIdentity}. */
  static final String GUESTS = "guests";

  static final Hold STOP =
      new Hold(ASSISTANTS, Instant.EPOCH, Hold.Cause.HELD, "emergency stop", Hold.ANY_ENTRY);

  private HoldForm() {}

  /** The form in a pool, which guests that were held together have in common. */
  static Json.Obj inPool(Hold hold) {
    return Json.object()
        .put("since", hold.since().toString())
        .put("cause", hold.cause().name())
        .put("reason", hold.reason())
        .putIfPresent("until", hold.until() == null ? null : hold.until().toString())
        .build();
  }

  /** The form of one guest's hold, for any entry. */
  static Json.Obj single(Hold hold) {
    Json.Obj form = inPool(hold).with("vmid", Json.of(hold.vmid()));
    return hold.guest() == null ? form : form.with(GUESTS, guests(List.of(hold)));
  }

  static Json.Obj guests(List<Hold> holds) {
    Json.Builder all = Json.object();
    holds.forEach(hold ->
        all.putIfPresent(
            Integer.toString(hold.vmid()), hold.guest() == null ? null : hold.guest().text()));
    return all.build();
  }

  static Json.Obj inStore(Hold hold) {
    return single(hold).with("entry", Json.of(hold.entry()));
  }

  /**
   * @throws IllegalArgumentException if the form is damaged
   */
  static Hold read(Json vmid, Json.Obj form) {
    if (!String.valueOf(vmid.asText()).matches("\\d{1,9}")) {
      throw new IllegalArgumentException("a hold names no guest");
    }
    int guest = Integer.parseInt(String.valueOf(vmid.asText()));
    String reason = form.text("reason", "");
    try {
      Instant until = form.get("until").isNull() ? null : Instant.parse(form.text("until", ""));
      return guest == ASSISTANTS
          ? STOP
          : new Hold(
              guest,
              Instant.parse(form.text("since", "")),
              Hold.Cause.stored(form.text("cause")),
              reason.replaceAll("\\p{Cc}", " "),
              form.text("entry", Hold.ANY_ENTRY),
              until,
              GuestIdentity.parseOrNull(
                  form.get(GUESTS).asObject().text(Integer.toString(guest), "")));
    } catch (DateTimeParseException wrong) {
      throw new IllegalArgumentException(
          "the hold on guest " + guest + " has an invalid time", wrong);
    }
  }
}
