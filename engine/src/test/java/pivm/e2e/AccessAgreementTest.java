package pivm.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import pivm.engine.model.access.AccessDraft;
import pivm.engine.model.access.AccessEntry;
import pivm.engine.model.access.AccessEvaluator;
import pivm.engine.model.access.AccessHolder;
import pivm.engine.model.access.AccessState;
import pivm.engine.model.access.EffectiveAccess;
import pivm.engine.model.access.RandomPermissions;
import pivm.engine.observe.AccessReader;
import pivm.proxmox.ApiCall;
import pivm.proxmox.json.Json;
import pivm.simulator.Simulation;

/** Compares the reader, the evaluator and the prediction with the cluster's own answers. */
class AccessAgreementTest {
  private static final long SEED = Long.getLong("pivm.seed", 1);

  @Test
  void aThousandAnswersAgreeWithTheSimulator() throws IOException {
    try (var simulation =
            Simulation.start(Simulation.Options.standard().withGuests(0).withSpeed(100));
        Site site =
            Site.overHttps(
                URI.create(simulation.endpoint()),
                simulation.token(),
                simulation.fingerprint(),
                Place.SIMULATED)) {
      compare(site);
    }
  }

  @Test
  @EnabledIfEnvironmentVariable(named = "PIVM_E2E_ENDPOINT", matches = ".+")
  void aThousandAnswersAgreeWithProxmox() {
    try (Site site = Objects.requireNonNull(Site.ofEnvironment(System.getenv()))) {
      compare(site);
    }
  }

  private static void compare(Site site) {
    List<Integer> guests = List.of(site.freeId(), site.freeId(), site.freeId());
    var random = new RandomPermissions(new Random(SEED), guests, site.place().vmStorage());
    try {
      guests.forEach(vmid ->
          site.directly(ApiCall.post("/nodes/" + site.node() + "/qemu").with("vmid", vmid)));
      var predicted = new AccessDraft(read(site));
      Consumer<ApiCall> send =
          call -> {
            site.proxmox().call(call);
            predicted.apply(call);
          };
      random.creations().forEach(send);
      Set<Map<String, Boolean>> answers = new HashSet<>();
      for (int round = 0; round < 20; round++) {
        IntStream.range(0, round == 0 ? 30 : 8)
            .forEach(_ -> send.accept(random.change(predicted.state())));
        if (round == 19) {
          removals().forEach(send);
        }
        List<AccessEvaluator> evaluators =
            List.of(new AccessEvaluator(read(site)), new AccessEvaluator(predicted.state()));
        IntStream.range(0, 50)
            .forEach(_ ->
                answers.add(ask(site, random.account(), random.any(random.paths()), evaluators)));
      }
      assertThat(answers).as("different answers").hasSizeGreaterThan(20);
    } finally {
      guests.forEach(site::clear);
      clear(site);
    }
  }

  private static List<ApiCall> removals() {
    return List.of(
        ApiCall.delete("/access/groups/" + RandomPermissions.GROUPS.getFirst()),
        ApiCall.delete("/access/roles/" + RandomPermissions.ROLES.getFirst()),
        ApiCall.delete("/access/users/" + RandomPermissions.USERS.getFirst()));
  }

  private static Map<String, Boolean> ask(
      Site site, AccessHolder holder, String path, List<AccessEvaluator> evaluators) {
    Json.Obj told =
        site.proxmox()
            .call(ApiCall.get("/access/permissions").with("userid", holder.id()).with("path", path))
            .asObject()
            .get(path)
            .asObject();
    Map<String, Boolean> expected =
        told.members().keySet().stream().collect(Collectors.toMap(one -> one, told::flag));
    for (AccessEvaluator evaluator : evaluators) {
      EffectiveAccess access = evaluator.on(holder, path);
      Map<String, Boolean> found =
          access.privileges().stream()
              .collect(Collectors.toMap(one -> one, access.propagated()::contains));
      if (access.entries().stream().map(AccessEntry::grant).distinct().count()
          < access.entries().stream()
              .map(one -> one.grant() + one.propagate())
              .distinct()
              .count()) {
        // If two groups have a role with different flags, Proxmox reports either flag.
        found.replaceAll((privilege, _) -> told.flag(privilege));
      }
      assertThat(found)
          .as("seed %d: %s on %s by %s", SEED, holder.id(), path, access.entries())
          .isEqualTo(expected);
    }
    return expected;
  }

  private static AccessState read(Site site) {
    return AccessReader.read(site.proxmox(), site.inventory(), true);
  }

  private static void clear(Site site) {
    AccessState left = read(site);
    RandomPermissions.USERS.stream()
        .filter(id -> left.users().containsKey(id))
        .forEach(id -> site.proxmox().call(ApiCall.delete("/access/users/" + id)));
    RandomPermissions.GROUPS.stream()
        .filter(left.groups()::contains)
        .forEach(id -> site.proxmox().call(ApiCall.delete("/access/groups/" + id)));
    RandomPermissions.ROLES.stream()
        .filter(left.roles()::containsKey)
        .forEach(id -> site.proxmox().call(ApiCall.delete("/access/roles/" + id)));
    left.pools()
        .reversed()
        .forEach((id, pool) -> {
          if (RandomPermissions.POOLS.contains(id)) {
            if (pool.members().contains("/storage/" + site.place().vmStorage())) {
              site.proxmox()
                  .call(
                      ApiCall.put("/pools")
                          .with("poolid", id)
                          .with("storage", site.place().vmStorage())
                          .with("delete", true));
            }
            site.proxmox().call(ApiCall.delete("/pools").with("poolid", id));
          }
        });
  }
}
