package pivm.engine.manager.record;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.guest.restore.UnfinishedRestore;
import pivm.engine.manager.order.PlanRecord;
import pivm.engine.manager.order.PlanRecords;
import pivm.engine.memory.Duty;
import pivm.engine.memory.FoundValues;
import pivm.engine.memory.OpenRequest;
import pivm.engine.memory.RestoreProgress;
import pivm.engine.model.inventory.Address;
import pivm.engine.request.Request;
import pivm.engine.store.RecordCodec;
import pivm.engine.store.Store;
import pivm.proxmox.json.Json;

/** Reads the documents in which releases up to 1.2 kept unfinished work, as open requests. */
final class EarlierRecords {
  private static final String RUNS = "unfinished-runs";

  private static final String UNDO = "undo";

  private static final String HEALTH = "health";

  private static final String RESTORES = "restores";

  private record Watch(String plan, Instant since, List<Duty.Check> guests) {}

  private record Begun(
      String plan,
      Instant at,
      Request request,
      List<Address> objects,
      String directory,
      Map<String, String> options,
      @Nullable FoundValues found,
      SortedSet<Integer> stopped) {}

  private EarlierRecords() {}

  static List<OpenRequest> read(Store store) {
    List<OpenRequest> all =
        new ArrayList<>(OpenRequestForm.read(RUNS, store.read(RUNS), EarlierRecords::run));
    all.addAll(OpenRequestForm.read(HEALTH, store.read(HEALTH), EarlierRecords::checks));
    Json restores = Json.array(List.copyOf(store.read(RESTORES).asObject().members().values()));
    all.addAll(OpenRequestForm.read(RESTORES, restores, EarlierRecords::restore));
    String undo = store.read(UNDO).asObject().text("plan");
    PlanRecord plan = undo == null ? null : new PlanRecords(store).find(undo);
    if (plan != null && plan.asked().request() instanceof Request.Undo request) {
      all.add(open(plan.id(), plan.at(), request, List.of(new Duty.Entries())));
    }
    return all;
  }

  /** Call this once their records are stored in the present format. */
  static void clear(Store store) {
    Stream.of(RUNS, UNDO, HEALTH, RESTORES)
        .filter(name -> !store.read(name).isNull())
        .forEach(name -> store.change(name, _ -> Json.Null.NULL));
  }

  private static OpenRequest run(Json.Obj form) {
    Begun begun = OpenRequestForm.PARTS.read(Begun.class, form);
    List<Duty> duties =
        new ArrayList<>(List.of(new Duty.Changes(begun.objects, begun.found, Map.of())));
    begun.objects.stream()
        .filter(Address::isGuest)
        .forEach(one -> duties.add(new Duty.Start(one.vmid(), begun.stopped.contains(one.vmid()))));
    return new OpenRequest(
        begun.plan,
        begun.at,
        begun.at.plus(OpenRequest.KEPT),
        begun.request,
        new OpenRequest.Folder(begun.directory, begun.options),
        duties);
  }

  private static OpenRequest open(String plan, Instant at, Request request, List<Duty> duties) {
    return new OpenRequest(
        plan, at, at.plus(OpenRequest.KEPT), request, OpenRequest.Folder.ANY, duties);
  }

  private static OpenRequest checks(Json.Obj form) {
    Watch watch = RecordCodec.COMMON.read(Watch.class, form);
    return open(
        watch.plan,
        watch.since,
        Request.Reconcile.of(ResourceKinds.GUESTS),
        List.copyOf(watch.guests));
  }

  private static OpenRequest restore(Json.Obj form) {
    UnfinishedRestore begun = OpenRequestForm.PARTS.read(UnfinishedRestore.class, form);
    return open(
        begun.plan(),
        begun.since().truncatedTo(ChronoUnit.SECONDS),
        new Request.Resume(begun.vmid()),
        RestoreProgress.duties(begun, null));
  }
}
