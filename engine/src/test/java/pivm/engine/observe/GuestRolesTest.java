package pivm.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.engine.rails.GuestRole;
import pivm.engine.rails.GuestRole.VitalService;
import pivm.engine.rails.World;

/** Detects guests that serve PIVM or the cluster, without a guest agent. */
class GuestRolesTest {
  private static final String MAC = "BC:24:11:0A:0B:0C";

  /** A machine with a network card that has connected to 10.0.0.8 and knows git.example.org. */
  private record Known(String card) implements GuestRoles.LocalNetwork {
    @Override
    public Set<String> cards() {
      return Set.of(card);
    }

    @Override
    public Map<String, String> neighbours(String node) {
      return Map.of("10.0.0.8", MAC.toLowerCase(Locale.ROOT));
    }

    @Override
    public Set<String> addresses(String host) {
      return host.equals("git.example.org") ? Set.of("10.0.0.8") : Set.of();
    }
  }

  private static GuestRole duty(@Nullable String repository, String own, String card) {
    World world =
        new World()
            .node("pve-01", 64, 8)
            .storage("backup", "pbs", "backup")
            .served("backup", "git.example.org")
            .vm(105, "box", "pve-01", true, "net0: virtio=" + card + ",bridge=vmbr0");
    return new GuestRoles(repository, new Known(own))
        .of(Objects.requireNonNull(world.guests.get(105)), world.inventory(), Set.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "git@git.example.org:infra/proxmox.git",
        "ssh://git@git.example.org:2222/infra/proxmox.git",
        "https://git.example.org/infra/proxmox.git",
        "git@10.0.0.8:infra/proxmox.git"
      })
  void aServerWhoseAddressIsSetWithinItIsKnownByItsCard(String repository) {
    assertThat(duty(repository, "02:00:00:00:00:01", MAC).vital()).isEqualTo(VitalService.GIT);
    assertThat(duty(repository, "02:00:00:00:00:01", "BC:24:11:00:00:01"))
        .isEqualTo(GuestRole.NONE);
  }

  @Test
  void aStoragesServerIsKnownInTheSameWay() {
    GuestRole duty = duty("/srv/git/proxmox", "02:00:00:00:00:01", MAC);
    assertThat(duty.vital()).isNull();
    assertThat(duty.servers()).containsExactly("git.example.org");
  }

  @Test
  void theGuestThatPivmRunsInHasThisMachinesCard() {
    assertThat(duty(null, MAC.toLowerCase(Locale.ROOT), MAC).vital()).isEqualTo(VitalService.PIVM);
  }

  @Test
  void anyHostOfTheDatabaseIsProtected() {
    World world =
        new World()
            .node("pve-01", 64, 8)
            .vm(105, "box", "pve-01", true, "net0: virtio=" + MAC + ",bridge=vmbr0");
    var roles =
        new GuestRoles(null, List.of("10.0.0.9", "10.0.0.8"), new Known("02:00:00:00:00:01"));
    assertThat(
            roles
                .of(Objects.requireNonNull(world.guests.get(105)), world.inventory(), Set.of())
                .vital())
        .isEqualTo(VitalService.DATABASE);
  }
}
