package pivm.cli.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.simulator.api.call.SimRequest;

/**
 * Judges every write that reaches a simulated cluster by what the actors have asked for. It never
 * reads PIVM's records. Its time is the position in its log, so no judgement depends on speed.
 *
 * <p>A write is named like {@code start 100}, {@code snapshot 100 s7} or {@code set 100 swap=64}.
 */
final class Referee {
  private static final Pattern GUEST = Pattern.compile("/nodes/[^/]+/lxc/(\\d+)/(?:status/)?(.+)");
  private static final Pattern LOCK = Pattern.compile("pivm-lock-\\d+/.*");

  private final List<String> log = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private final List<Permit> permits = new ArrayList<>();
  private final Map<String, Integer> memory = new HashMap<>();
  private @Nullable Caller lockHolder;

  /** The holder's own pool. It also deletes those that killed holders have left. */
  private String lockMark = "";

  private @Nullable Caller lastWriter;
  private int lastWrite;

  /** One process: a command, or a call of an assistant's tool. */
  static final class Caller {
    final String actor;
    final String line;
    final int number;

    /** The earliest time at which it can have got its turn. */
    int turn;

    final Set<String> wrote = new HashSet<>();
    volatile boolean killed;

    /**
     * @param number also the time at which it started
     */
    private Caller(String actor, String line, int number) {
      this.actor = actor;
      this.line = line;
      this.number = number;
      this.turn = number;
    }

    boolean is(String who, String command) {
      return actor.equals(who) && line.startsWith(command);
    }

    @Override
    public String toString() {
      return actor + "#" + number;
    }
  }

  /**
   * The time in which something may hold. Open it before the command that makes it true, and close
   * it after the command that makes it false.
   */
  final class Period {
    private volatile int end = -1;

    void open() {
      end = Integer.MAX_VALUE;
    }

    void close() {
      end = Math.min(end, now());
    }

    boolean isOpen() {
      return end == Integer.MAX_VALUE;
    }

    boolean wasOpenSince(int time) {
      return end >= time;
    }
  }

  private static final class Permit {
    private final String write;
    private final Predicate<Caller> holder;
    private int left;
    private boolean resumable;
    private boolean ofRestart;

    Permit(String write, int times, Predicate<Caller> holder) {
      this.write = write;
      this.left = times;
      this.holder = holder;
    }
  }

  synchronized int now() {
    return log.size();
  }

  synchronized void note(String event) {
    log.add(log.size() + " " + event);
    notifyAll();
  }

  /** Waits until the log has grown, unless it is over before. */
  synchronized void await(int events, Period over) throws InterruptedException {
    for (int until = now() + events; now() < until && !over.isOpen(); ) {
      wait();
    }
  }

  synchronized void require(boolean condition, String fault) {
    if (!condition) {
      faults.add(now() + " " + fault);
      note("FAULT: " + fault);
    }
  }

  synchronized List<String> faults() {
    return List.copyOf(faults);
  }

  synchronized String log() {
    return String.join("\n", log);
  }

  synchronized Caller starts(String actor, String line) {
    var caller = new Caller(actor, line, now());
    note(caller + " starts: " + line);
    return caller;
  }

  /** Returns the writes that a request consists of. */
  static List<String> parts(String write) {
    return write.startsWith("reboot")
        ? List.of(write.replace("reboot", "shutdown"), write.replace("reboot", "start"))
        : List.of(write);
  }

  /** Allows a write once. Later permits are used first. */
  synchronized void allowOnce(String write, Predicate<Caller> holder) {
    permits.addAll(0, once(write, holder));
  }

  /** Allows a write once, for callers that have no permit of their own. */
  synchronized void allowOnceToAny(String write, Predicate<Caller> holder) {
    permits.addAll(once(write, holder));
  }

  private static List<Permit> once(String write, Predicate<Caller> holder) {
    List<Permit> parts = parts(write).stream().map(part -> new Permit(part, 1, holder)).toList();
    parts.getFirst().ofRestart = parts.size() > 1;
    return parts;
  }

  /** Allows the write of a value that a manifest declares. */
  synchronized void allowAlways(String write, Predicate<Caller> holder) {
    permits.addFirst(new Permit(write, Integer.MAX_VALUE, holder));
  }

  synchronized boolean holdsLock(Caller caller) {
    return caller.equals(lockHolder);
  }

  synchronized void killed(Caller caller, String moment) {
    caller.killed = true;
    note(caller + " is killed " + moment);
    if (holdsLock(caller)) {
      mayHaveBegun(caller);
    }
  }

  /** Lets {@code resume} finish whatever a caller is allowed to do now. */
  private void mayHaveBegun(Caller caller) {
    permits.forEach(one -> one.resumable |= one.left > 0 && one.holder.test(caller));
  }

  /** Judges a write that the cluster has accepted. */
  synchronized void accepted(Caller caller, SimRequest request) {
    if (!caller.equals(lastWriter)) {
      caller.turn = Math.max(caller.turn, lastWrite);
    }
    mayHaveBegun(caller);
    Matcher guest = GUEST.matcher(request.path());
    if (request.path().startsWith("/pools")) {
      lock(caller, request);
    } else if (guest.matches()) {
      require(holdsLock(caller), caller + " writes during the run of " + lockHolder);
      writes(guest.group(1), guest.group(2), request).forEach(write -> judge(caller, write));
    } else {
      judge(caller, request.method() + " " + request.path());
    }
    lastWriter = caller;
    lastWrite = now();
  }

  private void lock(Caller caller, SimRequest request) {
    String mark = String.valueOf(request.parameters().get("poolid"));
    if (!LOCK.matcher(mark).matches()) {
      return;
    }
    if (request.method().equals("POST")) {
      require(lockHolder == null || lockHolder.killed, caller + " runs beside " + lockHolder);
      note(caller + " locks the cluster");
      lockHolder = caller;
      lockMark = mark;
    } else if (request.method().equals("DELETE") && mark.equals(lockMark)) {
      lockHolder = null;
    }
  }

  private List<String> writes(String vmid, String what, SimRequest request) {
    Map<String, Object> values = request.parameters();
    if ((what + values.get("snapname")).contains("pre_automation_backup")) {
      // The safety snapshot belongs to the change that follows it.
      return List.of("set " + vmid + " ");
    }
    if (what.equals("snapshot")) {
      return List.of("snapshot " + vmid + " " + values.get("snapname"));
    }
    if (!what.equals("config")) {
      return List.of(what + " " + vmid);
    }
    if (values.containsKey("memory")) {
      // The actors only ever ask for more memory.
      int size = Integer.parseInt(String.valueOf(values.get("memory")));
      require(
          memory.merge(vmid, size, Math::max) == size,
          "a later request for the memory of " + vmid + " is undone");
    }
    return values.keySet().stream()
        .filter(key -> !key.equals("digest"))
        .map(key -> "set " + vmid + " " + key + "=" + values.get(key))
        .toList();
  }

  private void judge(Caller caller, String write) {
    note(caller + " writes: " + write);
    caller.wrote.add(write);
    boolean resumes = caller.line.startsWith("resume");
    if (permits.stream()
        .anyMatch(one ->
            one.ofRestart
                && one.left > 0
                && one.write.equals(write)
                && ((resumes && one.resumable) || one.holder.test(caller)))) {
      // Whichever run comes next starts a container that a killed restart has left stopped.
      allowOnceToAny(write.replace("shutdown", "start"), _ -> caller.killed);
    }
    for (Permit permit : permits) {
      boolean prepares = write.endsWith(" ") && permit.write.startsWith(write);
      if (prepares && ((resumes && permit.resumable) || permit.holder.test(caller))) {
        return;
      }
      if (!permit.write.equals(write) || permit.left == 0) {
        continue;
      }
      if (resumes && permit.resumable) {
        // It may be the permit of another, equal request, whose holder still needs it.
        permit.resumable = permit.left > 1;
        return;
      }
      if (permit.holder.test(caller)) {
        permit.left--;
        return;
      }
    }
    require(false, caller + " had no request or unused approval for: " + write);
  }
}
