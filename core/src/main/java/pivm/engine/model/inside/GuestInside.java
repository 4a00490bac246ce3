package pivm.engine.model.inside;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One look inside a running guest. An empty list only means "none" if its part isn't {@code
 * unread}.
 *
 * @param checkedPorts the ports that were tried from outside, and whether each answers
 * @param killed the processes that were killed for lack of memory since the guest's start
 * @param unread why each missing part wasn't read, as a fragment: {@code it has no guest agent}
 */
public record GuestInside(
    Instant at,
    Machine machine,
    Network network,
    List<FileSystem> fileSystems,
    List<Service> services,
    List<DockerContainer> containers,
    List<Port> ports,
    Map<Integer, Boolean> checkedPorts,
    List<Kill> killed,
    List<Process> busiest,
    Map<Part, String> unread) {

  /** What can be read or missed as a whole. */
  public enum Part {
    MACHINE,
    NAME,
    ADDRESSES,
    DNS,
    /** With a token alone, a container only shows its root disk; then this part is unread too. */
    FILE_SYSTEMS,
    SERVICES,
    CONTAINERS,
    PORTS,
    KILLED,
    PROCESSES
  }

  /**
   * @param release {@code Debian GNU/Linux 13 (trixie)}; empty if unknown
   * @param memory bytes; 0 if unknown, like the others
   * @param restartDue why it should be restarted; empty if it needn't be
   * @param updateCommand what would update its applications; empty if nothing suggests one
   */
  public record Machine(
      String release,
      @Nullable Instant started,
      long memory,
      long memoryUsed,
      int cores,
      String restartDue,
      String updateCommand) {}

  /** The values in use, which may differ from the stored ones. */
  public record Network(
      String name, List<Card> cards, List<String> nameservers, List<String> searchDomains) {}

  /**
   * @param addresses with their prefixes, without link-local ones
   * @param mtu 0 if unknown
   */
  public record Card(String name, String mac, List<String> addresses, int mtu) {}

  /**
   * A file system that can fill up: no CD, snap, read-only image or memory.
   *
   * @param disk its key in the guest's configuration, such as {@code mp0} or {@code scsi1}; empty
   *     if unknown
   * @param size bytes, like {@code used} and {@code free}; root's reserve is neither of the two
   * @param inodeShare of the inodes in use, from 0 to 1; 0 if unknown
   * @param largest its largest folders; only read if it is nearly full
   */
  public record FileSystem(
      String path,
      String type,
      String disk,
      long size,
      long used,
      long free,
      double inodeShare,
      List<Folder> largest) {

    /** From 0 to 1, as {@code df} counts. */
    public double share() {
      return used == 0 ? 0 : (double) used / (used + free);
    }
  }

  public record Folder(String path, long size) {}

  /**
   * A unit of systemd or a service of OpenRC that runs, has failed, or should run but doesn't.
   *
   * @param name as its init system takes it: {@code nginx.service}, {@code nginx}
   * @param since when it got into this state; null if unknown
   * @param result how it ended: {@code exit code 1}; empty if it runs
   * @param lastLines of its log; only read for one that doesn't run
   */
  public record Service(
      String name, State state, @Nullable Instant since, String result, List<String> lastLines) {

    public enum State {
      RUNNING,
      /** It keeps crashing, and is started again. */
      RESTARTING,
      /** It is enabled, and has ended without an error. */
      STOPPED,
      FAILED
    }
  }

  /**
   * @param state Docker's word: {@code running}, {@code restarting}, {@code exited}
   * @param health Docker's word; empty without a check
   * @param lastLines of its log; only read for one that isn't well
   */
  public record DockerContainer(
      String name,
      String state,
      String health,
      int restarts,
      int exitCode,
      List<String> lastLines) {}

  /**
   * A port that listens.
   *
   * @param program empty if unknown
   */
  public record Port(String protocol, String address, int number, String program) {}

  /**
   * @param at null if unknown
   */
  public record Kill(String program, @Nullable Instant at) {}

  /**
   * @param cpu in cores
   * @param memory resident bytes
   */
  public record Process(int pid, String program, double cpu, long memory) {}

  public boolean hasRead(Part part) {
    return !unread.containsKey(part);
  }
}
