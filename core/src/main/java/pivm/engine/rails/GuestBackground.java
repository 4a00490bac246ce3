package pivm.engine.rails;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.manifest.SecretReference;

/**
 * Facts about a plan's guests that aren't part of the inventory. Numeric keys are VMIDs.
 *
 * @param preflights the pre-flight checks for the targets of destructive steps ({@link
 *     pivm.engine.rails.review.Rails#targets}); if one is missing, the step needs a user's approval
 * @param former the history of guests that the plan creates, and of lost ones whose VMID it renames
 * @param backupTimes the duration of a guest's last backup, if known
 * @param made see {@link QuestionBinding#made}
 * @param interruptedRestarts guests that a run has left off since a node was last emptied
 * @param broken guests that a run has left off, or that go back after a failed health check
 * @param halfRestored guests that an interrupted restore has left without their data disks
 * @param unbooted VMs that are known not to have run since they were created
 * @param detached the volumes that earlier runs took from the keys that now get a new one
 * @param refusedValues the verdicts on new values whose targets had to be looked up
 * @param secretMarks what stands for the values of the secrets that root is asked to send
 */
public record GuestBackground(
    SortedMap<Integer, Preflight> preflights,
    SortedMap<Integer, FormerGuestRecord> former,
    SortedMap<Integer, Duration> backupTimes,
    SortedMap<Integer, Instant> made,
    Map<FormerMemory.Key, FormerMemory> memory,
    Set<Integer> staleLocks,
    Set<Integer> interruptedRestarts,
    Set<Integer> broken,
    Set<Integer> halfRestored,
    Set<Integer> unbooted,
    Map<Integer, Map<String, String>> detached,
    List<Verdict> refusedValues,
    Map<SecretReference, String> secretMarks) {
  public GuestBackground {
    refusedValues = List.copyOf(refusedValues);
    secretMarks = Map.copyOf(secretMarks);
    detached = Map.copyOf(detached);
    memory = Map.copyOf(memory);
    halfRestored = Set.copyOf(halfRestored);
    unbooted = Set.copyOf(unbooted);
    staleLocks = Set.copyOf(staleLocks);
    broken = Set.copyOf(broken);
    interruptedRestarts = Set.copyOf(interruptedRestarts);
    preflights = Collections.unmodifiableSortedMap(new TreeMap<>(preflights));
    former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    backupTimes = Collections.unmodifiableSortedMap(new TreeMap<>(backupTimes));
    made = Collections.unmodifiableSortedMap(new TreeMap<>(made));
  }

  /** Returns the memory that a guest has given up on a node; null if there is none. */
  public @Nullable FormerMemory formerMemory(int vmid, String node) {
    return memory.get(new FormerMemory.Key(vmid, node));
  }
}
