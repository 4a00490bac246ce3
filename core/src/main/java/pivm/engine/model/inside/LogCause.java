package pivm.engine.model.inside;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What PIVM recognises in a program's last words. Apart from a path and numbers, it holds none of
 * the log's own text, so it may be told to those who may not read the log.
 *
 * @param path the file that the line names; empty if none
 * @param line the line in that file; 0 if none
 * @param port the port that the line names; 0 if none
 */
public record LogCause(Kind kind, String path, int line, int port) {
  private static final Pattern PATH =
      Pattern.compile(
          "(?<![\\w/.:-])(/(?:etc|var|opt|srv|usr|home|root|mnt|media|run|tmp|data|config|app|lib|s?bin)(?:/[\\w.@+-]{0,39}\\w){0,8})(?::(\\d{1,6})\\b)?");
  private static final Pattern LINE = Pattern.compile("(?i)\\bline:? (\\d{1,6})\\b");
  private static final Pattern PORT =
      Pattern.compile("(?i)(?:(?:\\.\\d{1,3}|]|\\*|localhost|:|\\s):|\\bport:? )(\\d{2,5})\\b");
  private static final Pattern ATTEMPT = Pattern.compile("Start(ing|ed) .*");

  /** systemd's own lines around each start and end, which are the same for every cause. */
  private static final Pattern ROUTINE =
      Pattern.compile(
          "(Start(ing|ed)|Stopp(ing|ed)|Reload(ing|ed)|Finished|Failed to start) .*"
              + "|\\S+: (Scheduled restart job|Start request repeated|Failed with result|Consumed |Deactivated succ|Succeeded"
              + "|(Main|Control) process exited, code=exited, status=\\d{1,2}/).*");

  /** The more telling ones come first, in case a line fits several. */
  public enum Kind {
    NO_SPACE(
        "No space left on device", "no space left|ENOSPC|disk is full|disk full|quota exceeded"),
    // look.sh writes the lines of these three, and that of LEFT_LOCK.
    PROGRAM_MISSING("its program is missing", "^PIVM: its program is missing"),
    NOT_EXECUTABLE("its program isn't executable", "^PIVM: its program is not executable"),
    NO_PID_FOLDER("the folder for its PID file is missing", "^PIVM: no folder for its PID"),
    READ_ONLY("a read-only file system", "read-only file ?system|EROFS"),
    DATABASE(
        "it may not write to its database file or its folder; check their owner",
        "readonly database|SQLITE_READONLY"),
    OUT_OF_MEMORY(
        "out of memory", "out of memory|OutOfMemory|MemoryError|cannot allocate memory|oom.kill"),
    PORT_TAKEN(
        "its port is taken", "address (already )?in use|EADDRINUSE|port is already allocated"),
    NO_SUCH_ADDRESS(
        "it wants an address that the guest doesn't have",
        "cannot assign requested address|address not available|EADDRNOTAVAIL"),
    OPEN_FILES("too many open files", "too many open files|EMFILE"),
    PROCESSES(
        "it may start no more processes",
        "can(no|')t (fork|start new thread)|fork.{0,20}(failed|temporarily)"),
    NO_USER(
        "its user or group doesn't exist",
        "status=21[67]/|get(pw|gr)nam.{0,60}failed|(unknown|invalid) user ['\"`]|unable to find user"),
    NAMESPACE(
        "systemd can't set up its sandbox; a container needs nesting for that",
        "status=226/|failed to set up mount namespac"),
    LIBRARY(
        "a library or module is missing",
        "error (while )?loading shared librar|ModuleNotFoundError|cannot find module|ClassNotFound"),
    WRONG_CPU(
        "its program doesn't fit this CPU",
        "illegal instruction|status=4/ILL|exec format error|x86-64-v[234]|requires a cpu with"),
    NO_DNS(
        "a name can't be looked up",
        "name resolution|name or service not known|could not resolve|host not found|no such host|ENOTFOUND|EAI_AGAIN|UnknownHost|could not translate host"),
    EXPIRED(
        "a certificate has expired, or isn't valid yet",
        "certificate (has expired|is not yet valid|expired)"),
    CERTIFICATE(
        "a certificate or its key can't be used",
        "cannot load certificate|key values mismatch|certificate verify failed|x509: "),
    LOGIN(
        "its login to another service is refused",
        "password authentication failed|access denied for user|WRONGPASS|NOAUTH"),
    CONNECTIONS(
        "too many connections",
        "too many (connections|clients)|worker_connections are not enough|max_children"),
    CORRUPT(
        "its data is damaged",
        "\\bcorrupt|image is malformed|bad file format|valid checkpoint record"),
    DISK(
        "a disk or mount can't be read",
        "input/output error|stale file handle|endpoint is not connected"),
    PERMISSION(
        "permission denied",
        "permission denied|EACCES|invalid permissions|bad (ownership|permissions)|are too open|wrong ownership|operation not permitted"),
    LOCKED(
        "a lock or PID file is in the way",
        "lock file .{0,80}exists|database is locked|unable to lock|already running"),
    REFUSED(
        "a service that it needs doesn't answer",
        "connection refused|ECONNREFUSED|no route to host|network is unreachable|upstream timed out|connect.{0,40}unix:.{0,120}no such file"),
    CONFIGURATION(
        "an error in its configuration",
        "unknown (directive|option|variable|key|setting)|syntax ?error|bad (configuration|directive)|pars(e|ing) error|error (parsing|found at)|unrecognized (configuration|option)"
            + "|invalid (command|parameter|value|config|number of arg|character|port)|unexpected (\"|end of|token)|not terminated by|is not allowed here|duplicate (default|listen|location)"
            + "|yaml[:.]|JSONDecodeError|fatal config file|bad unit file|(is not|must be|n't) (set|specified)|KeyError"),
    NO_FILE(
        "a file or folder is missing",
        "no such file|ENOENT|does not exist|FileNotFound|: not found|executable file not found"),
    CRASH("its program has crashed", "segfault|segmentation fault|code=dumped|status=11/SEGV"),
    /** This and the following ones only count if no line says more. */
    NO_PROGRAM("its program can't be run", "status=203/|daemon.{0,12} failed to exec"),
    LEFT_LOCK("a lock file is left, which may be in the way", "^PIVM: a lock was left"),
    DEPENDENCY("a unit that it needs has failed", "dependency failed"),
    TIMEOUT("it didn't start in time", "start(-pre)? operation timed out"),
    TEST(
        "its configuration doesn't pass the test",
        "\\[emerg]|configuration file .{0,100} (test failed|contains errors)"),
    SIGNAL("it was killed by a signal", "code=killed, status=9/");

    private final String words;
    private final Pattern pattern;

    Kind(String words, String pattern) {
      this.words = words;
      this.pattern = Pattern.compile(pattern, Pattern.CASE_INSENSITIVE);
    }

    private boolean isVague() {
      return compareTo(NO_PROGRAM) >= 0;
    }
  }

  /**
   * Returns the newest cause in a log; null if none is recognised.
   *
   * @param onlyLastStart true if the program has ended in order, so that its earlier troubles are
   *     over
   */
  public static @Nullable LogCause in(List<String> lines, boolean onlyLastStart) {
    LogCause vague = null;
    for (String line : lines.reversed()) {
      if (ATTEMPT.matcher(line).matches() && (onlyLastStart || vague != null)) {
        break;
      }
      LogCause cause = ROUTINE.matcher(line).matches() ? null : in(line);
      if (cause != null && !cause.kind.isVague()) {
        return cause;
      }
      boolean saysMore =
          cause != null
              && (vague == null || (!cause.path.isEmpty() && cause.kind != Kind.LEFT_LOCK));
      vague = saysMore ? cause : vague;
    }
    return vague;
  }

  public static @Nullable LogCause in(String line) {
    for (Kind kind : Kind.values()) {
      if (kind.pattern.matcher(line).find()) {
        Matcher path = PATH.matcher(line);
        Matcher number = LINE.matcher(line);
        boolean named = path.find();
        String place =
            named && path.group(2) != null ? path.group(2) : number.find() ? number.group(1) : "0";
        return new LogCause(
            kind,
            named ? path.group(1) : "",
            named ? Integer.parseInt(place) : 0,
            port(kind, line));
      }
    }
    return null;
  }

  /** A web server names its upstream last. */
  private static int port(Kind kind, String line) {
    Matcher port =
        PORT.matcher(line.replaceFirst(".*upstream: ", "").replaceFirst(", host: .*", ""));
    return (kind == Kind.PORT_TAKEN || kind == Kind.REFUSED) && port.find()
        ? Integer.parseInt(port.group(1))
        : 0;
  }

  /** Returns the last lines that say something, without repetitions. */
  public static List<String> telling(List<String> lines, int most) {
    List<String> kept = new ArrayList<>();
    for (String line : lines.reversed()) {
      if (kept.size() < most
          && !line.isBlank()
          && !ROUTINE.matcher(line).matches()
          && !kept.contains(line)) {
        kept.addFirst(line);
      }
    }
    return kept;
  }

  /**
   * {@code an error in its configuration (/etc/nginx/nginx.conf, line 12)}
   *
   * @param quoted formats the path, which the guest has chosen
   */
  public String words(UnaryOperator<String> quoted) {
    if (kind == Kind.PORT_TAKEN && port > 0) {
      return "port " + port + " is taken";
    }
    String place =
        port > 0
            ? "port " + port
            : path.isEmpty() ? "" : quoted.apply(path) + (line > 0 ? ", line " + line : "");
    return kind.words + (place.isEmpty() ? "" : " (" + place + ")");
  }
}
