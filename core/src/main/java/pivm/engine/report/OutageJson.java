package pivm.engine.report;

import java.time.Instant;
import java.util.Locale;
import pivm.engine.model.outage.GuestOutcome;
import pivm.engine.model.outage.Outage;
import pivm.proxmox.json.Json;

/** A predicted outage as JSON. */
public final class OutageJson {
  private OutageJson() {}

  public static Json.Obj of(Outage outage) {
    Boolean quorate = outage.quorate();
    return Json.object()
        .put("event", outage.node() == null ? "power_cut" : "node_failure")
        .putIfPresent("node", outage.node())
        .put("quorate", quorate == null ? Json.Null.NULL : Json.of(quorate))
        .put("fenced", Json.texts(outage.fenced()))
        .put("estimated", Json.of(outage.estimated()))
        .put("guests", Json.array(outage.guests(), OutageJson::guest))
        .build();
  }

  private static Json guest(GuestOutcome one) {
    Instant from = one.dataFrom();
    return Json.object()
        .put("vmid", one.guest().vmid())
        .put("name", one.guest().name())
        .put("outcome", one.fate().name().toLowerCase(Locale.ROOT))
        .putIfPresent("node", one.node())
        .put("cause", one.cause().name().toLowerCase(Locale.ROOT))
        .put("reason", one.reason())
        .putIfPresent("data_from", from == null ? null : from.toString())
        .build();
  }
}
