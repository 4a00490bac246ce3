package pivm.engine.manager.books;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Gatherers;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Subject;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/**
 * The cluster's refusals at one moment. Those that were given together share a pool, which is never
 * edited: see {@link HoldPools}. People who may not see an object may see the pool, so it has no
 * names and no values.
 */
final class RefusalPools {
  private static final int MOST_IN_A_POOL = 200;

  private final Pools pools;
  private final Map<String, String> listed;
  private final Map<String, List<Answer>> byPool = new TreeMap<>();

  /** Reads the pools. */
  RefusalPools(Pools pools) {
    this.pools = pools;
    this.listed = pools.comments().get();
    listed.forEach((name, comment) -> {
      if (isOwn(name)) {
        byPool.put(name, parse(name, comment));
      }
    });
  }

  static boolean isOwn(String pool) {
    return pool.startsWith(Cluster.REFUSAL_POOLS) && !pool.contains("/");
  }

  /** False if there may be refusals that the user isn't allowed to see. */
  boolean isComplete() {
    return pools.showsAll(listed);
  }

  List<Answer> all() {
    return byPool.values().stream().flatMap(List::stream).distinct().toList();
  }

  void add(List<Answer> refusals) {
    refusals.stream().gather(Gatherers.windowFixed(MOST_IN_A_POOL)).forEach(this::create);
  }

  /**
   * @param keys see {@link Answer#key}
   */
  void remove(Set<String> keys) {
    byPool.forEach((name, refusals) -> {
      List<Answer> others = refusals.stream().filter(one -> !keys.contains(one.key())).toList();
      if (others.size() < refusals.size()) {
        add(others);
        pools.delete(name);
      }
    });
  }

  private void create(List<Answer> refusals) {
    Json form = Json.array(refusals.stream().map(RefusalPools::form).toList());
    pools.create(
        Cluster.REFUSAL_POOLS + UUID.randomUUID().toString().substring(0, 8),
        "PIVM: changes that wait for a person " + HoldPools.ascii(JsonText.write(form)));
  }

  private static Json form(Answer refusal) {
    Question question = refusal.question();
    return Json.object()
        .put("id", question.id())
        .put("declined", refusal.isDecline())
        .put("by", refusal.by())
        .put("at", refusal.at().toString())
        .put("vmid", question.guests().isEmpty() ? 0 : question.guests().first())
        .put("changes", String.join(" ", question.changes()))
        .build();
  }

  private static List<Answer> parse(String name, String comment) {
    List<Answer> refusals;
    try {
      refusals =
          JsonText.read(comment.substring(Math.max(0, comment.indexOf('[')))).objects().stream()
              .map(RefusalPools::refusal)
              .toList();
    } catch (JsonText.Malformed | IllegalArgumentException | DateTimeParseException damaged) {
      refusals = List.of();
    }
    if (refusals.isEmpty()) {
      throw Pools.damaged(name, "which changes were declined");
    }
    return refusals;
  }

  private static Answer refusal(Json.Obj form) {
    int vmid = (int) form.integer("vmid", 0);
    Subject about = vmid == 0 ? Subject.plain("an object of the cluster") : Subject.guest(vmid);
    String words = "change " + about.text();
    Instant at = Instant.parse(form.text("at", ""));
    var question =
        new Question(
            form.text("id", ""),
            about.text(),
            words,
            new TreeSet<>(),
            null,
            form.text("id", ""),
            at,
            Question.Loss.SERVICE,
            "",
            new Question.Target(about, words, new TreeSet<>(vmid == 0 ? Set.of() : Set.of(vmid))),
            new TreeSet<>(List.of(form.text("changes", "").split(" "))));
    return new Answer(
        question,
        form.flag("declined") ? Answer.When.NEVER : Answer.When.LEFT_OUT,
        form.text("by", "").replaceAll("\\p{Cc}", " "),
        at,
        false);
  }
}
