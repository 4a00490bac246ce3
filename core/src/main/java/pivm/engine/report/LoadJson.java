package pivm.engine.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.FileSystemUse;
import pivm.engine.model.load.GuestLoad;
import pivm.engine.model.load.LoadFigure;
import pivm.engine.model.load.LoadSeries;
import pivm.engine.model.load.NodeLoad;
import pivm.engine.model.load.Shortage;
import pivm.proxmox.json.Json;

/** The load of a guest or node as JSON. Values that Proxmox doesn't record are omitted. */
public final class LoadJson {
  private LoadJson() {}

  public static Json.Obj of(GuestLoad load, LoadText text) {
    Json.Builder form = Json.object().put("summary", text.summary(load));
    LoadSeries series = load.series();
    if (series != null) {
      figures(form, series);
      amount(form, "memory_used", series.now(LoadFigure.MEMORY), 1);
      amount(form, "disk_read", series.now(LoadFigure.DISK_READ), 1);
      amount(form, "disk_write", series.now(LoadFigure.DISK_WRITE), 1);
      form.put("shortages", shortages(series));
    }
    List<Json> files = load.fileSystems().stream().map(one -> fileSystem(one, text)).toList();
    return files.isEmpty() ? form.build() : form.put("file_systems", Json.array(files)).build();
  }

  /** Returns null if the load could not be read. */
  public static Json.@Nullable Obj of(NodeLoad load) {
    LoadSeries series = load.series();
    if (series == null) {
      return null;
    }
    Json.Builder form = Json.object();
    figures(form, series);
    return form.put("shortages", shortages(series)).build();
  }

  private static void figures(Json.Builder form, LoadSeries series) {
    amount(form, "cpu_percent", series.now(LoadFigure.CPU), 100);
    amount(form, "cpu_wait_percent", series.now(LoadFigure.CPU_WAIT), 100);
    amount(form, "disk_wait_percent", series.now(LoadFigure.DISK_WAIT), 100);
    amount(form, "memory_wait_percent", series.now(LoadFigure.MEMORY_WAIT), 100);
    amount(form, "network_in", series.now(LoadFigure.NETWORK_IN), 1);
    amount(form, "network_out", series.now(LoadFigure.NETWORK_OUT), 1);
  }

  private static void amount(
      Json.Builder form, String name, @Nullable Double value, int multiplier) {
    if (value != null) {
      form.put(name, Math.round(value * multiplier));
    }
  }

  private static Json fileSystem(FileSystemUse one, LoadText text) {
    return Json.object()
        .put("path", text.path().apply(one.path()))
        .put("total", one.total())
        .put("used", one.used())
        .build();
  }

  private static Json shortages(LoadSeries series) {
    List<Json> all = new ArrayList<>();
    for (Shortage one : series.shortages()) {
      Json.Builder form =
          Json.object()
              .put("figure", one.figure().name().toLowerCase(java.util.Locale.ROOT))
              .put("percent", Math.round(one.share() * 100))
              .put("since", one.since().toString());
      Instant until = one.until();
      all.add((until == null ? form : form.put("until", until.toString())).build());
    }
    return Json.array(all);
  }
}
