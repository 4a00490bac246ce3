package pivm.engine.store.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import pivm.engine.store.DocumentMerge;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** This machine's copy of what a cluster's shutdown has stopped, which may include the database. */
record ShutdownCopy(Store local) {
  static final String DOCUMENT = "power";
  private static final String COPY = "power-copy";

  /**
   * @param base what the database had when this machine last saw it
   */
  record Version(Json value, Json base) {
    private static Version of(Json form) {
      return new Version(form.asObject().get("value"), form.asObject().get("base"));
    }

    private Json form() {
      return Json.object().put("value", value).put("base", base).build();
    }

    boolean isUnsent() {
      return !value.equals(base);
    }

    /** If both sides have changed, no guest that is to be started gets lost. */
    Json over(Json shared) {
      if (!isUnsent()) {
        return shared;
      }
      return shared.equals(base) ? value : DocumentMerge.of(value, shared);
    }
  }

  Version read() {
    return Version.of(local.read(COPY));
  }

  /** Returns the current record, and brings the copy up to date. */
  Json read(Supplier<Json> database) {
    Version seen = read();
    Json shared = database.get();
    if (!seen.isUnsent() && !shared.equals(seen.value())) {
      update(now -> now.equals(seen) ? new Version(shared, shared) : now);
    }
    return seen.over(shared);
  }

  /** Changes the record in the database, and then the copy. */
  void change(Consumer<UnaryOperator<Json>> database, UnaryOperator<Json> change) {
    Version seen = read();
    List<Json> results = new ArrayList<>();
    database.accept(shared -> {
      results.add(change.apply(seen.over(shared)));
      return results.getLast();
    });
    Json stored = results.getLast();
    update(now -> new Version(now.isUnsent() && !now.equals(seen) ? now.value() : stored, stored));
  }

  /** Changes only the copy. The database gets it later. */
  void changeHere(UnaryOperator<Json> change) {
    update(now -> new Version(change.apply(now.value()), now.base()));
  }

  private void update(UnaryOperator<Version> change) {
    local.change(COPY, form -> change.apply(Version.of(form)).form());
  }
}
