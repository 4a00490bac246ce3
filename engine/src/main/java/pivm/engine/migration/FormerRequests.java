package pivm.engine.migration;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.memory.OpenRequest;
import pivm.engine.model.inventory.Address;
import pivm.engine.store.Documents;
import pivm.engine.store.RecordCodec;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** Formats 1 and 2 kept each kind of unfinished work in a document of its own. */
final class FormerRequests {
  private static final String RUNS = "unfinished-runs";
  private static final String UNDO = "undo";
  private static final String HEALTH = "health";
  private static final String RESTORES = "restores";
  private static final String PLAN = "plan";
  private static final String REQUEST = "request";

  static final Conversion CONVERSION =
      Conversion.moving(
          "requests",
          List.of(RUNS, UNDO, HEALTH, RESTORES),
          store -> {
            List<Json.Obj> former = read(store);
            return all -> Conversion.adding(all, former, one -> one.only(List.of(PLAN, "at")));
          });

  private FormerRequests() {}

  private static List<Json.Obj> read(Documents store) {
    List<Json.Obj> all = new ArrayList<>();
    all.addAll(read(store, RUNS, FormerRequests::run));
    all.addAll(read(store, HEALTH, FormerRequests::checks));
    all.addAll(read(store, RESTORES, FormerRequests::restore));
    String undo = store.read(UNDO).asObject().text(PLAN);
    for (Json.Obj plan : undo == null ? List.<Json.Obj>of() : store.read("plans").objects()) {
      if (plan.text("id", "").equals(undo)
          && UNDO.equals(plan.get(REQUEST).asObject().text(REQUEST))) {
        all.add(
            open(
                plan.get("id"),
                time(plan, "at"),
                plan.get(REQUEST),
                List.of(duty("entries").build())));
      }
    }
    return all;
  }

  private static List<Json.Obj> read(
      Documents store, String name, UnaryOperator<Json.Obj> convert) {
    Json document = store.read(name);
    Collection<Json> records =
        document.isNull() || document instanceof Json.Arr
            ? document.elements()
            : name.equals(RESTORES) ? document.asObject().members().values() : List.of(document);
    try {
      return records.stream().map(one -> convert.apply(one.asObject())).toList();
    } catch (DateTimeParseException damaged) {
      throw new PivmException(
          ExitCode.FAILED,
          damaged,
          "PIVM's list of unfinished work in "
              + store.place(name)
              + " is damaged. Nothing was changed.",
          "To give that work up, remove the file.");
    }
  }

  private static Instant time(Json.Obj form, String member) {
    return Instant.parse(form.text(member, ""));
  }

  private static Json.Obj open(Json plan, Instant at, Json request, List<Json.Obj> duties) {
    return Json.object()
        .put(PLAN, plan)
        .put("at", at.toString())
        .put("until", at.plus(OpenRequest.KEPT).toString())
        .put(REQUEST, request)
        .put("folder", RecordCodec.COMMON.write(OpenRequest.Folder.ANY))
        .put("duties", Json.array(duties))
        .build();
  }

  private static Json.Builder duty(String kind) {
    return Json.object().put("duty", kind);
  }

  private static Json.Obj start(long vmid, boolean inherited) {
    return duty("start").put("vmid", vmid).put("inherited", inherited).build();
  }

  private static Json.Obj run(Json.Obj begun) {
    var duties = new ArrayList<Json.Obj>();
    duties.add(
        duty("changes")
            .put("objects", begun.get("objects"))
            .put("found", begun.get("found"))
            .build());
    Set<Integer> stopped = RecordCodec.COMMON.set(Integer.class, begun.get("stopped"));
    RecordCodec.COMMON.list(Address.class, begun.get("objects")).stream()
        .filter(Address::isGuest)
        .forEach(one -> duties.add(start(one.vmid(), stopped.contains(one.vmid()))));
    return open(begun.get(PLAN), time(begun, "at"), begun.get(REQUEST), duties)
        .with("folder", begun.only(List.of("directory", "options")));
  }

  private static Json.Obj checks(Json.Obj watch) {
    return open(
        watch.get(PLAN),
        time(watch, "since"),
        JsonText.read("{\"request\": \"reconcile\", \"resources\": [\"guests\"]}"),
        watch.get("guests").objects().stream()
            .map(one -> one.with("duty", Json.of("check")))
            .toList());
  }

  private static Json.Obj restore(Json.Obj begun) {
    var duties = new ArrayList<>(List.of(duty("restore").put("restore", begun).build()));
    if (begun.get("rest").objects().stream().anyMatch(one -> "start".equals(one.text("do")))) {
      duties.add(start(begun.integer("vmid", 0), true));
    }
    return open(
        begun.get(PLAN),
        time(begun, "since").truncatedTo(ChronoUnit.SECONDS),
        Json.object().put(REQUEST, "resume").put("vmid", begun.get("vmid")).build(),
        duties);
  }
}
