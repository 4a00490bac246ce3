package pivm.engine.rails.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.backup.BackupStatus;
import pivm.engine.model.backup.RehearsalResult;
import pivm.engine.model.inventory.GuestDisk;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.inventory.Storage;
import pivm.engine.model.outage.StartNeeds;
import pivm.engine.rails.rebuild.GuestSource.Survival;
import pivm.proxmox.GuestType;
import pivm.proxmox.config.GuestConfig;

/**
 * Predicts how guests come back after a loss.
 *
 * @param provided tells whether the manifests bring back an ISO image, a snippet or a mapping
 */
public record GuestForecasts(
    Disaster loss,
    List<BackupPlace> places,
    KitFacts kit,
    Map<Integer, RehearsalResult> rehearsals,
    Predicate<StartNeeds.Item> provided) {
  /** A backup whose configuration is needed, and a node that can read it. */
  public record Wanted(GuestType type, Storage.Volume backup, String node) {}

  /** Returns the backups that {@link #all} would ask about. */
  public List<Wanted> wanted() {
    List<Wanted> wanted = new ArrayList<>();
    for (ObservedGuest guest : loss.guests()) {
      GuestSource.choose(
          guest.type(),
          guest.config(),
          new Left(
              this,
              guest,
              backup -> {
                BackupPlace place =
                    places(Survival.SURVIVES)
                        .filter(one -> one.of(guest.vmid()).contains(backup))
                        .findFirst()
                        .orElseThrow();
                wanted.add(new Wanted(guest.type(), backup, place.node()));
                return null;
              }));
    }
    return wanted;
  }

  /**
   * @param saved the configurations of the {@link #wanted} backups that could be read
   */
  public List<GuestForecast> all(Map<Storage.Volume, GuestConfig> saved) {
    return loss.guests().stream()
        .map(guest ->
            of(
                guest,
                GuestSource.choose(
                    guest.type(), guest.config(), new Left(this, guest, saved::get))))
        .toList();
  }

  private GuestForecast of(ObservedGuest guest, GuestSource source) {
    return switch (source) {
      case GuestSource.Unknown(String reason) -> GuestForecast.unknown(guest, reason);
      case GuestSource.Nothing(String reason) ->
          guest.config() == null
              ? GuestForecast.unknown(
                  guest, ReturnGaps.UNREAD + ", and " + lostBackups(guest, reason))
              : GuestForecast.lost(guest, lostBackups(guest, reason));
      case GuestSource.Disks disks -> gaps(guest).of(disks);
      case GuestSource.Backup backup -> restored(guest, backup);
    };
  }

  private GuestForecast restored(ObservedGuest guest, GuestSource.Backup backup) {
    String key = backup.volume().key();
    String storage = backup.volume().id().split(":", 2)[0];
    return switch (key == null || loss.node() != null ? Survival.SURVIVES : kit.key(storage, key)) {
      case LOST ->
          GuestForecast.lost(
              guest, "its backup on " + storage + " is encrypted with a key that is in no kit");
      case UNKNOWN ->
          GuestForecast.unknown(
              guest,
              "its backup on "
                  + storage
                  + " is encrypted, and "
                  + (kit.keys() == null ? "the kit" : "the key's fingerprint")
                  + " is unknown");
      case SURVIVES -> gaps(guest).of(backup, rehearsals.get(guest.vmid()));
    };
  }

  private ReturnGaps gaps(ObservedGuest guest) {
    return new ReturnGaps(
        loss, guest, provided.or(item -> loss.node() == null && kit.provides(item, guest.node())));
  }

  private String lostBackups(ObservedGuest guest, String otherwise) {
    List<String> lost =
        places(Survival.LOST)
            .filter(place -> place.of(guest.vmid()).stream().anyMatch(Storage.Volume::usableBackup))
            .map(this::describe)
            .toList();
    return lost.isEmpty() ? otherwise : "its only backups are on " + String.join(", and on ", lost);
  }

  private String describe(BackupPlace place) {
    return place.storage() + ", " + loss.storage(place.storage(), place.node()).reason();
  }

  private Stream<BackupPlace> places(Survival wanted) {
    return places.stream()
        .filter(place -> loss.storage(place.storage(), place.node()).survival() == wanted);
  }

  private @Nullable String unlisted(int vmid) {
    if (!BackupStatus.isListed(loss.inventory(), vmid)) {
      return "its backups are hidden without VM.Backup";
    }
    if (!loss.inventory().rights().hasBelow("/storage", "Datastore.Audit")) {
      return "storages may be hidden without Datastore.Audit on /storage";
    }
    return Stream.concat(
            places(Survival.SURVIVES)
                .filter(place ->
                    place.backups() == null
                        || !loss.inventory().rights().listsBackup(vmid, place.storage() + ":"))
                .map(place -> "the backups on " + place.storage() + " can't be listed"),
            places(Survival.UNKNOWN)
                .filter(place -> place.backups() == null || !place.of(vmid).isEmpty())
                .map(place -> "it depends on " + describe(place)))
        .findFirst()
        .or(() ->
            loss.inventory().storages().values().stream()
                .filter(one -> one.hidesBackups() && one.shared())
                .map(one -> "it may have backups on " + one.id() + ", which is disabled")
                .findFirst())
        .orElse(null);
  }

  private record Left(
      GuestForecasts facts,
      ObservedGuest guest,
      Function<Storage.Volume, @Nullable GuestConfig> configs)
      implements GuestSource.Remains {
    @Override
    public Survival disk(GuestDisk disk) {
      return facts.loss.disk(guest, disk);
    }

    @Override
    public List<Storage.Volume> backups() {
      return facts
          .places(Survival.SURVIVES)
          .flatMap(place -> place.of(guest.vmid()).stream())
          .toList();
    }

    @Override
    public @Nullable String unlisted() {
      return facts.unlisted(guest.vmid());
    }

    @Override
    public @Nullable GuestConfig saved(Storage.Volume backup) {
      return configs.apply(backup);
    }
  }
}
