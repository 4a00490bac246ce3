package pivm.engine.model.trouble;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.plan.CountedNouns;
import pivm.proxmox.json.Json;

/**
 * The damage that a disk has counted. Most disks pass SMART's overall check until they are dead.
 *
 * @param pending sectors that can't be read now
 * @param uncorrectable sectors that the disk's own scan couldn't read
 * @param reallocated sectors that were replaced by spare ones
 * @param mediaErrors how often data couldn't be recovered, in the disk's whole life
 * @param rose when a reading last had a higher count than the one before; null if none had
 */
public record SectorCounts(
    long pending, long uncorrectable, long reallocated, long mediaErrors, @Nullable Instant rose) {
  private static final int MANY_REALLOCATED = 50;
  private static final int MANY_ERRORS = 10;

  /** Many disks count one physical sector as eight. */
  private static final int ONE_SECTOR = 8;

  private static final Duration SETTLED = Duration.ofDays(30);
  private static final Pattern NUMBER = Pattern.compile("\\s*(\\d[\\d,.']*)");

  /**
   * Reads the attributes of an ATA disk, or smartctl's text for NVMe and SAS (pve-storage,
   * src/PVE/Diskmanage.pm {@code get_smart_data}). Attributes are found by name, because vendors
   * reuse their numbers.
   *
   * @return null if the answer has neither
   */
  static @Nullable SectorCounts of(Json.Obj smart, boolean maySpin) {
    if (!smart.has("attributes") && !smart.has("text")) {
      return null;
    }
    var values = new HashMap<String, String>();
    smart
        .get("attributes")
        .objects()
        .forEach(one -> values.put(one.text("name", ""), one.text("raw", "")));
    smart
        .text("text", "")
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> values.put(parts[0].strip(), parts[1]));
    long pending = count(values, "Current_Pending_Sector", "Pending_Sector_Count");
    return new SectorCounts(
        // Some healthy SSDs show one pending sector now and then.
        pending == 1 && !maySpin ? 0 : pending,
        count(values, "Offline_Uncorrectable"),
        count(
            values,
            "Reallocated_Sector_Ct",
            "Reallocate_NAND_Blk_Cnt",
            "Retired_Block_Count",
            "Reallocated_Block_Count",
            "New_Bad_Blk_Count",
            "New_Bad_Block_Count",
            "Elements in grown defect list"),
        count(
            values,
            "Reported_Uncorrect",
            "Uncorrectable_Error_Cnt",
            "Uncorrectable_ECC_Ct",
            "Uncor_Read_Error_Ct",
            "Media and Data Integrity Errors"),
        null);
  }

  /** A number of ten digits or more is no count, but several that a vendor has packed together. */
  private static long count(Map<String, String> values, String... names) {
    return Stream.of(names)
        .map(name -> NUMBER.matcher(values.getOrDefault(name, "")))
        .filter(Matcher::lookingAt)
        .map(found -> found.group(1).replaceAll("\\D", ""))
        .filter(digits -> digits.length() < 10)
        .mapToLong(Long::parseLong)
        .max()
        .orElse(0);
  }

  SectorCounts after(@Nullable SectorCounts earlier, Instant now) {
    if (earlier == null) {
      return this;
    }
    boolean higher =
        pending > earlier.pending
            || uncorrectable > earlier.uncorrectable
            || reallocated > Math.max(ONE_SECTOR, earlier.reallocated)
            || mediaErrors > earlier.mediaErrors;
    return new SectorCounts(
        pending, uncorrectable, reallocated, mediaErrors, higher ? now : earlier.rose);
  }

  boolean areRising(Instant now) {
    return rose != null && rose.plus(SETTLED).isAfter(now) && !words().isEmpty();
  }

  /** A disk can work for years with a few old defects. */
  boolean areHigh() {
    return pending > 0
        || uncorrectable > 0
        || reallocated >= MANY_REALLOCATED
        || mediaErrors >= MANY_ERRORS;
  }

  /** {@code 8 pending sectors, 120 reallocated sectors}; empty if all counts are 0. */
  public String words() {
    return Stream.of(
            Map.entry("pending sector", pending),
            Map.entry("uncorrectable sector", uncorrectable),
            Map.entry("reallocated sector", reallocated),
            Map.entry("media error", mediaErrors))
        .filter(one -> one.getValue() > 0)
        .map(one -> CountedNouns.of(one.getValue(), one.getKey()))
        .collect(Collectors.joining(", "));
  }
}
