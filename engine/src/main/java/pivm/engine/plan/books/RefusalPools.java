package pivm.engine.plan.books;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import pivm.engine.model.inventory.Cluster;
import pivm.engine.model.inventory.Subject;
import pivm.engine.rails.Answer;
import pivm.engine.rails.Question;
import pivm.proxmox.json.Json;

/**
 * The refusals in the cluster's pools. People who may not see an object may see the pool, so it has
 * no names and no values.
 */
final class RefusalPools {
  static final MarkerPools.Kind<Answer> KIND =
      new MarkerPools.Kind<>(
          Cluster.REFUSAL_POOLS,
          "which changes were declined",
          200,
          _ -> "changes that wait for a person",
          refusals -> Json.array(refusals, RefusalPools::form),
          form -> form.objects().stream().map(RefusalPools::refusal).toList());

  private RefusalPools() {}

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
