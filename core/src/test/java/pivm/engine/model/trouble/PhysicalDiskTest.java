package pivm.engine.model.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import pivm.engine.model.inventory.ClusterHealth;
import pivm.proxmox.json.Json;

class PhysicalDiskTest {
  private static final Instant NOW = Instant.parse("2026-01-17T12:00:00Z");
  private static final Instant LATER = NOW.plus(Duration.ofDays(40));

  private static Json.Obj row(String path, String serial, String health) {
    return Json.object()
        .put("devpath", path)
        .put("serial", serial)
        .put("health", health)
        .put("type", "ssd")
        .build();
  }

  private static Json.Obj attribute(String id, String name, String raw) {
    return Json.object()
        .put(
            "attributes",
            Json.array(
                List.of(Json.object().put("id", id).put("name", name).put("raw", raw).build())))
        .build();
  }

  private static PhysicalDisk disk(String name, String raw) {
    return PhysicalDisk.of(
        row("/dev/sda", "A", "PASSED"),
        name.contains(" ")
            ? Json.object().put("text", "\n" + name + ":    " + raw + "\n").build()
            : attribute("  5", name, raw));
  }

  private static String said(PhysicalDisk disk, Instant read, String accepted) {
    return disk.risk("pve", read, accepted).map(ClusterHealth.Risk::message).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "Current_Pending_Sector, 8, 8 pending sectors",
    "Current_Pending_Sector, 1, ''",
    "Pending_Sector_Count, 8, 8 pending sectors",
    "New_Bad_Block_Count, 120, 120 reallocated sectors",
    "Offline_Uncorrectable, 1, 1 uncorrectable sector",
    "Reallocated_Sector_Ct, 120 (0 3), 120 reallocated sectors",
    "Reallocated_Sector_Ct, 8, ''",
    "Reallocated_Sector_Ct, 0 (2000 0), ''",
    "Reallocated_Sector_Ct, 8589934592000, ''",
    "Raw_Read_Error_Rate, 123456, ''",
    "Media and Data Integrity Errors, '1,204', 1204 media errors",
    "Error Information Log Entries, 900, ''",
    "Elements in grown defect list, 310, 310 reallocated sectors"
  })
  void aDiskThatPassesIsJudgedByItsCounts(String name, String raw, String expected) {
    assertThat(said(disk(name, raw), NOW, "").replaceFirst(" \\(serial.*", "")).isEqualTo(expected);
  }

  @Test
  void risingCountsAreNamedUntilTheySettleEvenIfAccepted() {
    PhysicalDisk first = disk("Reallocated_Sector_Ct", "80");
    PhysicalDisk more = disk("Reallocated_Sector_Ct", "96");
    PhysicalDisk risen = more.after(List.of(first), NOW, NOW);
    assertThat(said(first, NOW, "A: scratch data")).isEmpty();
    assertThat(said(first, NOW, "AB")).isNotEmpty();
    assertThat(said(more.after(List.of(risen), NOW, NOW), NOW, "A")).contains("rising");
    assertThat(said(more.after(List.of(risen), NOW, LATER), LATER, "A")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/dev/sda, A, UNKNOWN, true",
    "/dev/sdb, A, UNKNOWN, true",
    "/dev/sda, unknown, UNKNOWN, true",
    "/dev/sda, A, PASSED, true",
    "/dev/sda, B, UNKNOWN, false"
  })
  void aSilentDiskStaysNamedUntilItIsReplaced(
      String path, String serial, String health, boolean named) {
    PhysicalDisk silent = PhysicalDisk.of(row(path, serial, health));
    PhysicalDisk once = silent.after(List.of(disk("Current_Pending_Sector", "8")), NOW, LATER);
    assertThat(said(silent.after(List.of(once), LATER, LATER), LATER, ""))
        .isEqualTo(
            named
                ? "8 pending sectors (serial A, read " + NOW + ", no answer since); replace it"
                : "");
  }

  @ParameterizedTest
  @CsvSource({"230, false", "233, true"})
  void wearThatMayCountUpwardsIsNotJudged(String id, boolean worn) {
    PhysicalDisk disk =
        PhysicalDisk.of(
            row("/dev/sda", "A", "PASSED").with("wearout", Json.of(1)),
            attribute(id, "Media_Wearout_Indicator", "0"));
    assertThat(disk.risk("pve", NOW, "").isPresent()).isEqualTo(worn);
  }

  @ParameterizedTest
  @CsvSource({
    "8, '', 6, '', true",
    "0, '', 6, '', false",
    "8, B, 6, '', false",
    "8, A, 6, '', false",
    "8, '', 7, '', false",
    "8, '', 6, A, false"
  })
  void aFailingDiskThatDropsOffItsBusIsNamedForAWeekOrUntilAnotherArrives(
      String pending, String arrives, int days, String accepted, boolean named) {
    List<PhysicalDisk> later =
        arrives.isEmpty()
            ? List.of()
            : List.of(PhysicalDisk.of(row("/dev/sda", arrives, "PASSED")));
    LostDisks lost =
        LostDisks.NONE
            .after(List.of(disk("Current_Pending_Sector", pending)), NOW, List.of(), NOW)
            .after(List.of(), NOW, later, NOW);

    assertThat(lost.risks("pve", NOW.plus(Duration.ofDays(days)), accepted))
        .hasSize(named ? 1 : 0)
        .allMatch(one -> one.message().contains("as /dev/sda: 8 pending sectors"));
  }
}
