package pivm.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Runs seeded sequences on a cluster, records each in a file, and cleans up after each. */
final class Recorder {

  /** The topics of consecutive seeds. Most calls are cheap ones, which start no task. */
  private static final List<String> TOPICS =
      List.of(
          "vm-configuration",
          "container-configuration",
          "storages",
          "backup-jobs",
          "vm-life",
          "vm-memberships",
          "container-life",
          "vm-configuration",
          "storages",
          "container-configuration",
          "backup-jobs",
          "vm-power",
          "container-memberships",
          "container-power");

  private final Side side;
  private final Playground playground;
  private final Layout layout;
  private final Cleanup cleanup;

  /**
   * @param token the connected token, as {@code USER@REALM!NAME}
   */
  Recorder(Side side, String token, Playground playground) {
    this.side = side;
    this.playground = playground;
    this.layout = Layout.read(side.proxmox(), token, playground);
    this.cleanup = new Cleanup(side, playground, layout);
  }

  /**
   * Starts sequences until enough calls are recorded or the time is up.
   *
   * @param topics a pattern for the topics to include
   */
  void record(long firstSeed, String topics, int calls, Duration limit, Path folder)
      throws IOException, InterruptedException {
    Set<Integer> used = cleanup.used();
    List<Integer> free =
        IntStream.rangeClosed(playground.firstVmid(), playground.lastVmid())
            .boxed()
            .filter(vmid -> !used.contains(vmid))
            .toList();
    if (free.size() < 4 || TOPICS.stream().noneMatch(topic -> topic.matches(topics))) {
      throw new IllegalArgumentException(
          "four unused VMIDs and one of these topics are needed: " + TOPICS);
    }
    cleanup.objects();
    cleanup.pools();
    Instant end = side.time().now().plus(limit);
    Set<Integer> touched = new HashSet<>();
    int recorded = 0;
    int turn = 0;
    try {
      for (long seed = firstSeed; recorded < calls && side.time().now().isBefore(end); seed++) {
        String topic = TOPICS.get(Math.floorMod(seed, TOPICS.size()));
        if (topic.matches(topics)) {
          int pair = turn++ % (free.size() / 2) * 2;
          if (pair == 0 && !touched.isEmpty()) {
            cleanup.volumes(touched);
          }
          touched.addAll(free.subList(pair, pair + 2));
          Recording recording = run(seed, topic, free.get(pair), free.get(pair + 1));
          recording.write(folder);
          recorded += recording.exchanges().size();
        }
      }
    } finally {
      cleanup.volumes(touched);
    }
    touched.retainAll(cleanup.used());
    if (!touched.isEmpty()) {
      throw new IllegalStateException(
          "these guests or their volumes could not be removed: " + touched);
    }
  }

  private Recording run(long seed, String topic, int vmid, int spare) throws InterruptedException {
    var sequence = new Sequence(side, seed);
    var guest = new Subject(sequence, playground, topic.startsWith("vm-"), vmid);
    var guests = new GuestCalls(sequence, playground, layout, guest, spare);
    var datacenter = new DatacenterCalls(sequence, playground, layout, guest);
    boolean disturbed = false;
    try {
      switch (topic.replaceFirst("^(vm|container)-", "")) {
        case "configuration" -> guests.configuration();
        case "life" -> guests.life();
        case "power" -> guests.power();
        case "memberships" -> datacenter.memberships();
        case "storages" -> datacenter.storages();
        default -> datacenter.backupJobs();
      }
    } catch (Sequence.Disturbed _) {
      disturbed = true;
    } finally {
      cleanup.objects();
      cleanup.guests(Set.of(vmid, spare));
      cleanup.pools();
    }
    return new Recording(seed + "-" + topic, layout, sequence.exchanges(), disturbed);
  }
}
