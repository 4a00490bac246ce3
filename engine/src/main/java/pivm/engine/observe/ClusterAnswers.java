package pivm.engine.observe;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.UnreadPart;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * The answers to the cluster-wide calls.
 *
 * @param unknown the refused calls
 */
record ClusterAnswers(Map<ClusterQuestion, Reading<Json>> readings, List<UnreadPart> unknown) {
  /**
   * @param following the number of guests that are expected to be read next
   */
  static ClusterAnswers from(Proxmox proxmox, int following) {
    var answers = new ClusterAnswers(new EnumMap<>(ClusterQuestion.class), new ArrayList<>());
    ParallelReads.mapBefore(
            following,
            List.of(ClusterQuestion.values()),
            question -> Map.entry(question, ask(proxmox, question)))
        .forEach(one -> answers.readings.put(one.getKey(), one.getValue()));
    answers.readings.forEach((question, answer) ->
        answer.orReport(question.subject(), answers.unknown::add, Json.Null.NULL));
    return answers;
  }

  private static Reading<Json> ask(Proxmox proxmox, ClusterQuestion question) {
    return question.essential()
        ? Reading.of(proxmox.call(question.call()))
        : Reading.attempt(() -> proxmox.call(question.call()));
  }

  Reading<Json> reading(ClusterQuestion question) {
    return Objects.requireNonNull(readings.get(question));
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
    return Reading.attempt(() -> Optional.ofNullable(reading.get()))
        .orReport(subject, unknown::add, Optional.empty())
        .orElse(null);
  }

  /** The answer; null if the call was refused. */
  @Nullable Json get(ClusterQuestion question) {
    return reading(question) instanceof Reading.Known<Json>(Json answer) ? answer : null;
  }

  /** The objects in the answer; empty if the call was refused. */
  List<Json.Obj> rows(ClusterQuestion question) {
    return reading(question).orElse(Json.Null.NULL).objects();
  }

  /** The answer as one object; empty if the call was refused. */
  Json.Obj object(ClusterQuestion question) {
    return reading(question).orElse(Json.Null.NULL).asObject();
  }

  Map<String, Json> byPath() {
    var answers = new HashMap<String, Json>();
    readings
        .keySet()
        .forEach(question -> answers.compute(question.call().path(), (_, _) -> get(question)));
    return answers;
  }
}
