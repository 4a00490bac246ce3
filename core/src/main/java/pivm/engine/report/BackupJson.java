package pivm.engine.report;

import java.util.List;
import java.util.Locale;
import pivm.engine.model.backup.BackupGap;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.GuestBackup;
import pivm.engine.model.inventory.BackupJob;
import pivm.proxmox.json.Json;

/** The backups of a guest as JSON. */
public final class BackupJson {
  private BackupJson() {}

  /**
   * Returns the VMIDs of the guests with each kind of backup gap, and of the guests that can't be
   * checked.
   */
  public static Json.Obj gaps(BackupStatus status) {
    Json.Builder form = Json.object();
    for (BackupGap gap : BackupGap.values()) {
      form.put(gap.word(), vmids(status.having(gap)));
    }
    return form.put("unknown", vmids(status.in(GuestBackup.State.UNKNOWN))).build();
  }

  private static Json vmids(List<GuestBackup> guests) {
    return Json.array(guests, one -> Json.of(one.guest().vmid()));
  }

  public static Json.Obj of(GuestBackup guest) {
    Json.Builder form =
        Json.object()
            .put("vmid", guest.guest().vmid())
            .put("state", guest.state().name().toLowerCase(Locale.ROOT))
            .put(
                "jobs", Json.array(guest.jobs().stream().map(BackupJob::id).map(Json::of).toList()))
            .put("excluded_disks", Json.texts(guest.excluded()));
    if (!guest.flaws().isEmpty()) {
      Json.Builder flaws = Json.object();
      guest.flaws().forEach((gap, finding) -> flaws.put(gap.word(), finding));
      form.put("flaws", flaws.build());
    }
    var last = guest.last();
    if (last != null) {
      form.put(
          "last",
          Json.object()
              .put("at", last.at().toString())
              .put("volume", last.volume())
              .put("size", last.size())
              .build());
    }
    var proven = guest.proven();
    form.putIfPresent("proven", proven == null ? null : proven.toString());
    var missed = guest.missed();
    return missed == null ? form.build() : form.put("missed", missed.toString()).build();
  }
}
