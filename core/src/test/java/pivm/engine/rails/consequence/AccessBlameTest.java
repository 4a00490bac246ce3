package pivm.engine.rails.consequence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import pivm.engine.kinds.datacenter.access.PermissionRows;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.RandomPermissions;
import pivm.engine.model.operation.ObjectOperation;
import pivm.engine.model.plan.ChangeAction;
import pivm.engine.model.plan.ChangeEffect;
import pivm.engine.model.plan.Step;
import pivm.engine.rails.World;
import pivm.engine.rails.prediction.AccessEffects;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;

/** Compares the lines and questions of random plans with evaluating every holder on every path. */
class AccessBlameTest {
  private final long seed = Long.getLong("pivm.seed", 1);
  private final RandomPermissions random =
      new RandomPermissions(new Random(seed), List.of(100, 101), "nas");
  private final World world =
      new World()
          .node("a", 8, 1)
          .storage("nas", "nfs", "images")
          .vm(100, "x", "a", false)
          .vm(101, "y", "a", false);
  private int blamed;

  @Test
  void gainsLossesAndTheirCausesAreTrueAndComplete() {
    for (int round = 0; round < 250; round++) {
      var draft = new AccessDraft(RandomPermissions.empty());
      random.creations().forEach(draft::apply);
      IntStream.range(0, round % 30).forEach(_ -> draft.apply(random.change(draft.state())));
      AccessState before = draft.state();
      List<Step> steps =
          IntStream.range(0, 5).mapToObj(i -> step("s" + i, random.change(before))).toList();
      var found =
          new ClusterConsequences(
              world.request().withInventory(world.inventory().withAccess(before), World.NOW),
              steps);
      checkLines(found, new AccessEvaluator(before), after(before, steps));
      found.all().stream()
          .filter(one -> one.direction() == Consequence.Direction.WIDER)
          .forEach(one -> checkCauses(found, one, before, steps));
    }
    assertThat(blamed).isGreaterThan(300);
  }

  private void checkLines(ClusterConsequences found, AccessEvaluator was, AccessEvaluator will) {
    for (AccessHolder holder : was.state().accounts()) {
      for (boolean wider : List.of(true, false)) {
        Predicate<Right> differs =
            right -> right.isHeld(will, holder) == wider && right.isHeld(was, holder) != wider;
        List<Right> claimed =
            found.all().stream()
                .filter(one ->
                    (one.direction() == Consequence.Direction.WIDER) == wider
                        && texts(data(one), "holders").contains(holder.word()))
                .flatMap(one -> rights(one).stream())
                .toList();
        assertThat(claimed).as("seed %d", seed).allMatch(differs);
        assertThat(
                Stream.of(
                        new Right("/vms/100", "VM.Audit"),
                        new Right("/vms/101", "VM.Allocate"),
                        new Right("/storage/nas", "Datastore.Audit"),
                        new Right("/pool/pivm-acl-p/in", "Pool.Audit"))
                    .filter(differs))
            .as("seed %d", seed)
            .isSubsetOf(claimed);
      }
    }
  }

  private void checkCauses(
      ClusterConsequences found, Consequence one, AccessState before, List<Step> steps) {
    List<Right> rights =
        data(one).flag("administrator") ? List.of(new Right("/access", "Sys.Modify")) : rights(one);
    List<AccessEvaluator> parts =
        IntStream.range(0, 1 << steps.size())
            .mapToObj(bits ->
                after(
                    before,
                    IntStream.range(0, steps.size())
                        .filter(i -> (bits >> i & 1) == 1)
                        .mapToObj(steps::get)
                        .toList()))
            .toList();
    for (String word : texts(data(one), "holders")) {
      AccessHolder holder = AccessHolder.parse(word);
      for (Step step : steps) {
        int bit = 1 << steps.indexOf(step);
        IntPredicate adds =
            bits ->
                rights.stream()
                    .anyMatch(right ->
                        right.isHeld(parts.get(bits | bit), holder)
                            && !right.isHeld(parts.get(bits & ~bit), holder));
        boolean named =
            found.causes(one).contains(step)
                && List.of(found.subject(one, step).split(", ", -1)).contains(holder.text());
        if (!named) {
          assertThat(adds.test(parts.size() - 1))
              .as("seed %d: %s needs %s", seed, one, step)
              .isFalse();
        } else if (found.reservation(one, step).isEmpty()) {
          blamed++;
          assertThat(IntStream.range(0, parts.size()).anyMatch(adds))
              .as("seed %d: %s blames %s", seed, one, step)
              .isTrue();
        }
      }
    }
  }

  private record Right(String path, String privilege) {
    boolean isHeld(AccessEvaluator state, AccessHolder holder) {
      return state.has(holder, path, privilege);
    }
  }

  private static List<Right> rights(Consequence one) {
    return data(one).get("changes").objects().stream()
        .flatMap(change ->
            texts(change, "paths").stream()
                .flatMap(path ->
                    texts(change, "privileges").stream()
                        .map(privilege -> new Right(path, privilege))))
        .toList();
  }

  private static Json.Obj data(Consequence one) {
    return Objects.requireNonNull(one.detail()).data();
  }

  private static List<String> texts(Json.Obj data, String name) {
    return data.list(name).stream().map(Json::asText).toList();
  }

  private static AccessEvaluator after(AccessState before, List<Step> steps) {
    var draft = new AccessDraft(before);
    steps.forEach(step -> AccessEffects.calls(step).forEach(draft::apply));
    return new AccessEvaluator(draft.state());
  }

  private static Step step(String id, ApiCall call) {
    return new Step(
        "permissions/" + id + "/change",
        new TreeSet<>(),
        new ObjectOperation(
            PermissionRows.PERMISSIONS.kind(),
            id,
            ChangeAction.CHANGE,
            call,
            new TreeMap<>(),
            "",
            List.of(),
            List.of(),
            List.of()),
        "a",
        ChangeEffect.LIVE,
        0,
        new TreeSet<>());
  }
}
