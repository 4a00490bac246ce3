package pivm.engine.rails.review;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.PowerState;
import pivm.engine.model.inventory.Reading;
import pivm.engine.rails.GuestRole;
import pivm.engine.rails.Preflight;
import pivm.engine.rails.World;
import pivm.proxmox.GuestType;
import pivm.proxmox.json.JsonText;

/** The text of pre-flight checks with large, small or missing numbers. */
class PreflightTextTest {

  private static Preflight check(
      Duration uptime, @Nullable Long used, @Nullable Long memory, Preflight.Disk... disks) {
    Reading<List<String>> none = Reading.of(List.of());
    return new Preflight(
        GuestType.LXC,
        210,
        "web",
        "pve-01",
        PowerState.RUNNING,
        World.NOW,
        uptime,
        0.25,
        used,
        memory,
        none,
        none,
        none,
        List.of(disks),
        none,
        Reading.of(List.of()),
        "started",
        false,
        none,
        none,
        none,
        null,
        GuestRole.NONE,
        null,
        List.of(),
        List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "119, 119 s",
    "120, 2 min",
    "7199, 119 min",
    "7200, 2 h",
    "172799, 47 h",
    "172800, 2 d"
  })
  void theUptimeIsToldInWhatFitsIt(long seconds, String words) {
    assertThat(PreflightText.lines(check(Duration.ofSeconds(seconds), 1L, 1L), World.NOW))
        .contains("  uptime      " + words);
  }

  @ParameterizedTest
  @CsvSource({
    "512,   4096,  512 MiB of 4 GiB",
    "10239, 10240, 10239 MiB of 10 GiB",
    ",      4096,  unknown of 4 GiB",
    "512,   ,      unknown"
  })
  void memoryIsToldAsFarAsItIsKnown(@Nullable Long used, @Nullable Long memory, String words) {
    Preflight check =
        check(
            Duration.ZERO, used == null ? null : used << 20, memory == null ? null : memory << 20);
    assertThat(PreflightText.lines(check, World.NOW))
        .contains("  load        CPU 25 %, memory " + words);
  }

  @Test
  void disksAreToldWithTheirSizes() {
    var small = new Preflight.Disk("rootfs", "thin:a", 512L << 20);
    var whole = new Preflight.Disk("mp0", "thin:b", 2L << 30);
    var broken = new Preflight.Disk("mp1", "thin:c", 1536L << 20);
    assertThat(PreflightText.lines(check(Duration.ZERO, 1L, 1L, small, whole, broken), World.NOW))
        .contains(
            "  disk        rootfs thin:a (512 MiB)",
            "  disk        mp0 thin:b (2 GiB)",
            "  disk        mp1 thin:c (1.5 GiB)");
    assertThat(PreflightText.lines(check(Duration.ZERO, 1L, 1L), World.NOW))
        .contains("  disks       none");
  }

  @Test
  void programsGetNumbersOrNull() {
    assertThat(JsonText.write(PreflightText.json(check(Duration.ZERO, 5L, 7L))))
        .contains("\"memory_used\":5", "\"memory\":7", "\"ha\":\"started\"");
    assertThat(JsonText.write(PreflightText.json(check(Duration.ZERO, null, null))))
        .contains("\"memory_used\":null", "\"memory\":null");
  }
}
