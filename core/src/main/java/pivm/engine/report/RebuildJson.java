package pivm.engine.report;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.rebuild.GuestForecast;
import pivm.engine.rails.rebuild.GuestForecast.Result;
import pivm.engine.rails.rebuild.GuestSource;
import pivm.engine.rails.rebuild.RebuildForecast;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;
import pivm.engine.rails.rebuild.RebuildTime;
import pivm.proxmox.json.Json;

/** A {@link RebuildForecast} as JSON. */
public final class RebuildJson {
  private RebuildJson() {}

  /** The first line and its numbers. */
  public static Json.Obj summary(RebuildForecast forecast) {
    Json.Builder form =
        Json.object()
            .put("message", RebuildReport.headline(forecast))
            .put("guests", forecast.guests().size());
    for (Result result : Result.values()) {
      form.put(result.word(), forecast.with(result).size());
    }
    return form.put("blockers", forecast.blockers().size())
        .put("unread", forecast.unread().size())
        .build();
  }

  public static Json.Obj of(RebuildForecast forecast) {
    return Json.object()
        .put("format", 1)
        .put("node", orNull(forecast.node()))
        .put("summary", summary(forecast))
        .put("blockers", remarks(forecast.blockers()))
        .put("guests", Json.array(forecast.guests(), RebuildJson::guest))
        .put("undeclared", remarks(forecast.undeclared()))
        .put("systems", remarks(forecast.systems()))
        .put("assumed", remarks(forecast.assumed()))
        .put("time", time(forecast.time()))
        .put(
            "steps",
            Json.array(
                forecast.steps(),
                step ->
                    Json.object()
                        .put("message", step.text())
                        .put("commands", Json.texts(step.commands()))
                        .build()))
        .put(
            "unknown",
            Json.array(
                forecast.unread(),
                one ->
                    Json.object()
                        .put("subject", one.subject())
                        .put("reason", one.reason())
                        .build()))
        .build();
  }

  private static Json guest(GuestForecast one) {
    Storage.Volume backup = one.backup();
    String source =
        switch (one.source()) {
          case GuestSource.Disks _ -> one.replica() == null ? "disks" : "replica";
          case GuestSource.Backup _ -> "backup";
          case GuestSource.Nothing _ -> "nothing";
          case GuestSource.Unknown _ -> "unknown";
        };
    return Json.object()
        .put("vmid", one.guest().vmid())
        .put("name", one.guest().name())
        .put("result", one.result().word())
        .put("source", source)
        .put("backup", orNull(backup == null ? null : backup.id()))
        .put("replica", orNull(one.replica()))
        .put("data_from", orNull(one.dataFrom()))
        .put("missing", Json.texts(one.missing()))
        .put("notes", Json.texts(one.notes()))
        .build();
  }

  private static Json time(RebuildTime time) {
    Duration total = time.total();
    return Json.object()
        .put("seconds", total == null ? Json.Null.NULL : Json.of(total.toSeconds()))
        .put("restores", time.restores())
        .put("rehearsed", time.rehearsed())
        .put("bytes", time.bytes())
        .build();
  }

  private static Json remarks(List<Remark> remarks) {
    return Json.array(
        remarks,
        one -> Json.object().put("subject", one.subject()).put("message", one.text()).build());
  }

  private static Json orNull(@Nullable Object value) {
    return value == null ? Json.Null.NULL : Json.of(value.toString());
  }
}
