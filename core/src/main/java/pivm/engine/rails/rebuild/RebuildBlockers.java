package pivm.engine.rails.rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import pivm.engine.model.inventory.Storage;
import pivm.engine.rails.rebuild.GuestSource.Survival;
import pivm.engine.rails.rebuild.RebuildForecast.Remark;

/** Finds what a rebuild needs, but would be lost too. */
record RebuildBlockers(Disaster loss, KitFacts kit) {
  List<Remark> all() {
    List<Remark> found = new ArrayList<>();
    if (loss.node() == null) {
      kit.problems().forEach(problem -> found.add(new Remark("kit", problem)));
    }
    storages().forEach(storage -> check(storage, found));
    for (Surroundings.Service service : loss.around().services()) {
      String server = loss.lostServer(service.hosts());
      if (server != null) {
        found.add(
            new Remark(
                service.name(),
                service.hosts().getFirst()
                    + " is "
                    + server
                    + " of this cluster; "
                    + service.remedy()));
      }
    }
    return found.stream().distinct().toList();
  }

  private void check(Storage storage, List<Remark> found) {
    String server = loss.isOwnCeph(storage) ? null : loss.lostServer(loss.hosts(storage));
    if (server != null) {
      found.add(
          new Remark(
              storage.id(),
              (storage.isBackupServer() ? "the backup server is " : "its server is ")
                  + server
                  + " of this cluster; keep a copy of its data elsewhere"));
    }
    String key = storage.fields().get("encryption-key");
    if (loss.node() == null && key != null && kit.key(storage.id(), key) == Survival.LOST) {
      found.add(
          new Remark(storage.id(), "its encryption key is on the nodes, but in no kit: pivm kit"));
    }
  }

  List<Remark> assumed() {
    return Stream.concat(
            storages()
                .filter(one ->
                    !one.fields().isEmpty() && !loss.isOwnCeph(one) && isOutside(loss.hosts(one)))
                .map(one ->
                    new Remark(
                        one.id(),
                        loss.hosts(one).isEmpty()
                            ? "marked as shared"
                            : String.join(", ", loss.hosts(one)))),
            loss.around().services().stream()
                .filter(one -> isOutside(one.hosts()))
                .map(one -> new Remark(one.name(), String.join(", ", one.hosts()))))
        .distinct()
        .toList();
  }

  private boolean isOutside(List<String> hosts) {
    return hosts.stream()
        .noneMatch(host ->
            loss.around().guests().containsKey(host) || loss.around().nodes().containsKey(host));
  }

  private Stream<Storage> storages() {
    return loss.inventory().storages().values().stream()
        .filter(one -> one.enabled() && one.shared());
  }
}
