package pivm.proxmox.command;

import static pivm.proxmox.command.SshCommand.BEGIN;
import static pivm.proxmox.command.SshCommand.ENDED;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.files.ClusterFilesystem;
import pivm.proxmox.https.CertificateFingerprint;

/** One login to a node, which all commands share. It ends when it is idle, or with this process. */
final class SshConnection implements AutoCloseable {
  private static final String MARK = "echo; echo \"" + BEGIN + "\"";

  /** Its {@code $0} limits the time, since a command outlives its ssh. */
  private static final String RUN =
      "export LC_ALL=C.UTF-8 PATH=\"$PATH:/usr/sbin:/sbin\"; "
          + MARK
          + "; { "
          + MARK
          + "; } >&2; $0 \"$@\"; code=$?; [ $code -ne 255 ] || echo \""
          + ENDED
          + "\" >&2; exit $code";

  /**
   * Undoes {@link #onOneLine}. Csh ends a quote at a line end, and would run a script's further
   * lines as single commands.
   */
  private static final String DECODE =
      "for word do shift; case $word in *\\\\*) word=$(printf %b. \"$word\"); word=${word%.};; esac;"
          + " set -- \"$@\" \"$word\"; done; ";

  private static final String IDENTIFY =
      MARK
          + "; echo \"${SSH_CONNECTION##* }\"; echo \"$(readlink /etc/pve/local)\"; cat /etc/pve/pve-root-ca.pem; "
          + MARK
          + "; cat /etc/pve/.members; "
          + MARK
          + "; awk 1 /etc/pve/nodes/*/ssh_known_hosts; echo; echo \""
          + ENDED
          + "\"; exec cat";

  /** Sshd allows ten, unless it is hardened. */
  private static final int MOST_SESSIONS = 8;

  /** Sshd frees a session a moment after its command has ended. */
  private static final Duration FREEING = Duration.ofMillis(100);

  private static final Duration LOGIN = Duration.ofSeconds(45);
  private static final Duration IDLE = Duration.ofMinutes(2);

  /**
   * What a node says about itself and its cluster.
   *
   * @param port that of its sshd; 0 if unknown
   * @param addresses the nodes' addresses within the cluster
   * @param hostKeys the nodes' keys, each under its node's name
   */
  record Identity(
      String node, String authority, int port, Map<String, String> addresses, String hostKeys) {}

  private final SshSettings settings;
  private final Process master;
  private final Path socket;
  private final Identity identity;
  private final Semaphore sessions = new Semaphore(MOST_SESSIONS, true);
  private int allowedSessions = MOST_SESSIONS;
  private volatile long used = System.nanoTime();
  private volatile boolean closed;

  private SshConnection(SshSettings settings, Process master, Path socket, Identity identity) {
    this.settings = settings;
    this.master = master;
    this.socket = socket;
    this.identity = identity;
  }

  /**
   * @throws NodeShell.Refused if trying again won't help
   */
  static SshConnection open(SshSettings settings, SshHost host, List<String> options)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("pivm-ssh");
    Path socket = folder.resolve("s");
    List<String> line =
        new ArrayList<>(
            List.of("/bin/sh", "-c", "\"$@\"; rm -f \"$0/s\"; rmdir \"$0\"", folder.toString()));
    line.addAll(
        settings.command(
            host,
            Stream.concat(Stream.of("-T", "-M", "-S", socket.toString()), options.stream())
                .toList()));
    line.add(settings.asRoot(List.of("/bin/sh", "-c", "exec 2>/dev/null; " + IDENTIFY)));
    Process master = new ProcessBuilder(OwnSession.of(line)).start();
    var errors =
        new FutureTask<>(() ->
            master
                .errorReader(StandardCharsets.UTF_8)
                .lines()
                .limit(1000)
                .collect(Collectors.joining("\n")));
    var greeting =
        new FutureTask<>(() ->
            master
                .inputReader(StandardCharsets.UTF_8)
                .lines()
                .dropWhile(one -> !one.equals(BEGIN))
                .takeWhile(one -> !one.equals(ENDED))
                .limit(10_000)
                .collect(Collectors.joining("\n")));
    Thread.ofPlatform().daemon().start(errors);
    Thread.ofPlatform().daemon().start(greeting);
    SshConnection opened = null;
    try {
      String[] parts = greeting.get(LOGIN.toSeconds(), TimeUnit.SECONDS).split(BEGIN + "\n?", -1);
      if (parts.length != 4) {
        throw SshErrors.of(settings, host, errors.get(LOGIN.toSeconds(), TimeUnit.SECONDS));
      }
      opened =
          new SshConnection(settings, master, socket, identity(host, parts[1], parts[2], parts[3]));
      Thread.ofVirtual().start(opened::closeWhenIdle);
      return opened;
    } catch (ExecutionException | TimeoutException silent) {
      throw new IOException("ssh to " + host + " got no answer", silent);
    } finally {
      if (opened == null) {
        master.descendants().forEach(ProcessHandle::destroy);
      }
    }
  }

  private static Identity identity(SshHost host, String own, String members, String hostKeys)
      throws IOException {
    CertificateFingerprint authority = ClusterFilesystem.authorityIn(own);
    if (authority == null) {
      throw new IOException(host + " is no Proxmox VE node, or its cluster file system is down");
    }
    List<String> lines = own.lines().toList();
    return new Identity(
        lines.get(1).replaceFirst(".*/", ""),
        authority.text(),
        lines.getFirst().matches("\\d{1,5}") ? Integer.parseInt(lines.getFirst()) : 0,
        ClusterShell.addresses(members),
        hostKeys);
  }

  Identity identity() {
    return identity;
  }

  /** Counts as a use, so that it isn't closed before the caller's command. */
  synchronized boolean isOpen() {
    used = System.nanoTime();
    return !closed && master.isAlive();
  }

  /** If the shared login is gone, ssh mustn't make another one that nobody has checked. */
  private List<String> client(String... more) {
    return Stream.concat(
            Stream.of(
                settings.program(),
                "-F",
                "/dev/null",
                "-S",
                socket.toString(),
                "-o",
                "ProxyCommand=false",
                "-T",
                "-e",
                "none"),
            Stream.of(more))
        .toList();
  }

  /** Returns the option with which another login passes through this one. */
  List<String> passingTo(SshHost target) {
    return List.of(
        "-o",
        "ProxyCommand="
            + client("-W", target.toString(), "node").stream()
                .map(NodeCommand::quoted)
                .collect(Collectors.joining(" "))
                .replace("%", "%%"));
  }

  int run(NodeShell.Task task, @Nullable InputStream in, OutputStream out, OutputStream err)
      throws IOException, InterruptedException {
    Duration limit = task.limit();
    List<String> line =
        client(
            "node",
            settings.asRoot(
                Stream.concat(
                        Stream.of(
                            "/bin/sh",
                            "-c",
                            DECODE + RUN,
                            limit == null ? "env" : "timeout -k 5 " + (limit.toSeconds() + 1)),
                        task.command().stream().map(SshConnection::onOneLine))
                    .toList()));
    for (int attempt = 0; attempt < 2 * MOST_SESSIONS; attempt++) {
      boolean isRefused = false;
      sessions.acquire();
      try {
        var session = new SshCommand(out, err);
        int code = session.run(line, task, in);
        if (code != NodeShell.Result.NO_SSH || session.hasEnded()) {
          return code;
        }
        if (!session.wasRefused()) {
          close();
          throw new NodeShell.Lost(
              "the ssh connection to "
                  + identity.node()
                  + " was lost, so it is unknown how the command has ended",
              null);
        }
        isRefused = true;
        Thread.sleep(FREEING);
      } finally {
        endSession(isRefused);
      }
    }
    throw new NodeShell.Refused(
        "sshd on " + identity.node() + " refuses a second session; raise its MaxSessions");
  }

  /** The command's words must have no line ends. */
  int interact(List<String> command) throws IOException, InterruptedException {
    sessions.acquire();
    try {
      return RunningCommand.onTerminal(
          client(
              "-t",
              "-o",
              "LogLevel=ERROR",
              "node",
              settings.asRoot(
                  Stream.concat(Stream.of("env", "LC_ALL=C.UTF-8"), command.stream()).toList())));
    } finally {
      endSession(false);
    }
  }

  private static String onOneLine(String word) {
    return word.replace("\\", "\\\\").replace("\n", "\\n");
  }

  /** After a refusal, one command fewer runs at a time. */
  private synchronized void endSession(boolean isRefused) {
    used = System.nanoTime();
    if (isRefused && allowedSessions > 1) {
      allowedSessions--;
    } else {
      sessions.release();
    }
  }

  private void closeWhenIdle() {
    try {
      while (!closed && !master.waitFor(IDLE)) {
        synchronized (this) {
          if (sessions.availablePermits() == allowedSessions
              && System.nanoTime() - used > IDLE.toNanos()) {
            close();
          }
        }
      }
    } catch (InterruptedException stopped) {
      close();
    }
  }

  /** Commands that still run, and logins that pass through it, may finish. */
  @Override
  public void close() {
    closed = true;
    try {
      master.getOutputStream().close();
    } catch (IOException gone) {
      // It has ended already.
    }
  }
}
