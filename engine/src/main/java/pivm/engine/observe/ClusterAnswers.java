package pivm.engine.observe;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The answers to the cluster-wide calls.
 *
 * @param given the answers, keyed by question; refused calls are left out
 * @param unknown the refused calls
 */
record ClusterAnswers(Map<ClusterQuestion, Json> given, List<UnreadPart> unknown) {

  static ClusterAnswers from(Proxmox proxmox) {
    List<Attempt> attempts =
        ParallelReads.map(List.of(ClusterQuestion.values()), question -> ask(proxmox, question));
    Map<ClusterQuestion, Json> given = new EnumMap<>(ClusterQuestion.class);
    List<UnreadPart> unknown = new ArrayList<>();
    for (Attempt attempt : attempts) {
      attempt.answer.ifPresent(answer -> given.put(attempt.question, answer));
      attempt.refusal.ifPresent(
          refusal -> unknown.add(new UnreadPart(attempt.question.subject(), reason(refusal))));
    }
    return new ClusterAnswers(given, unknown);
  }

  private record Attempt(
      ClusterQuestion question, Optional<Json> answer, Optional<ProxmoxException> refusal) {}

  private static Attempt ask(Proxmox proxmox, ClusterQuestion question) {
    try {
      return new Attempt(question, Optional.of(proxmox.call(question.call())), Optional.empty());
    } catch (ProxmoxException refusal) {
      if (question.essential() || refusal.concernsAllCalls()) {
        throw refusal;
      }
      return new Attempt(question, Optional.empty(), Optional.of(refusal));
    }
  }

  static String reason(ProxmoxException failure) {
    String message = failure.getMessage();
    return message == null ? "no reason given" : message.strip();
  }

  /**
   * Sends a call. If Proxmox refuses the call, this method records the reason instead of throwing
   * an exception.
   */
  static <T> @Nullable T tolerate(
      Proxmox proxmox,
      ApiCall call,
      String subject,
      List<UnreadPart> unknown,
      Function<Json, T> read) {
    return tolerate(subject, unknown, () -> read.apply(proxmox.call(call)));
  }

  /**
   * Runs a read request. If Proxmox refuses the request, this method records the reason instead of
   * throwing an exception.
   */
  static <T> @Nullable T tolerate(String subject, List<UnreadPart> unknown, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (ProxmoxException refusal) {
      if (refusal.concernsAllCalls()) {
        throw refusal;
      }
      unknown.add(new UnreadPart(subject, reason(refusal)));
      return null;
    }
  }

  /** The answer; null if the call was refused. */
  @Nullable Json get(ClusterQuestion question) {
    return given.get(question);
  }

  /** The objects in the answer; empty if the call was refused. */
  List<Json.Obj> rows(ClusterQuestion question) {
    Json answer = given.get(question);
    return answer == null ? List.of() : answer.objects();
  }

  /** The answer as one object; empty if the call was refused. */
  Json.Obj object(ClusterQuestion question) {
    Json answer = given.get(question);
    return answer == null ? Json.Null.NULL.asObject() : answer.asObject();
  }

  Map<String, Json> byPath() {
    var answers = new HashMap<String, Json>();
    given.forEach((question, answer) -> answers.put(question.call().path(), answer));
    return answers;
  }
}
