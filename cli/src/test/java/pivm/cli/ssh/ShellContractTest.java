package pivm.cli.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.NodeShell.Result;
import pivm.proxmox.command.NodeShell.Task;
import pivm.proxmox.command.SshHost;
import pivm.proxmox.command.SshSettings;
import pivm.proxmox.command.SshShell;
import pivm.proxmox.https.CertificateFingerprint;
import pivm.simulator.LocalSshd;

/** Every way to a node's shell behaves alike, and a login is only used once it is checked. */
@Tag("user")
@Timeout(600)
@EnabledIf(value = "pivm.simulator.LocalSshd#isInstalled", disabledReason = LocalSshd.MISSING)
class ShellContractTest {
  private static final String PEM =
      "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
  private static final String AUTHORITY = CertificateFingerprint.of(new byte[3]).text();

  @TempDir Path folder;
  private LocalSshd sshd;

  @BeforeEach
  void start() throws Exception {
    sshd = new LocalSshd(folder, PEM);
  }

  @AfterEach
  void stop() {
    sshd.close();
  }

  private SshShell shell(String user, Map<String, SshHost> hosts) {
    return shell(user, hosts, true);
  }

  private SshShell shell(String user, Map<String, SshHost> hosts, boolean failsOver) {
    return new SshShell(
        new SshSettings(
            sshd.program(),
            user,
            null,
            hosts,
            List.of(host(1)),
            folder.resolve("state"),
            failsOver),
        AUTHORITY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"on the node", "direct", "through a node", "sudo and dash", "tcsh", "fish"})
  void wordsInputAndResultsArriveUnchanged(String way) throws Exception {
    String node = way.equals("through a node") ? "pve-2" : "pve-1";
    sshd.write("remote/sudo", "#!/bin/sh\n[ \"$1\" = -n ] && shift && exec \"$@\"\n");
    String loginShell = way.endsWith("sh") ? way.replaceFirst(".* ", "") : "bash";
    assumeTrue(Files.exists(Path.of("/bin", loginShell)), loginShell + " isn't installed");
    sshd.write("shell", loginShell);
    NodeShell shell =
        way.equals("on the node")
            ? NodeShell.ofCluster(node, folder, null)
            : shell(way.contains("sudo") ? "anna" : "root", Map.of());

    List<String> words =
        List.of(
            "",
            "a b",
            "it's",
            "\"$HOME\"",
            "$(exit 1)`x`",
            "*",
            "a\\b\\",
            "two\nlines",
            "\\n\\c%s\n\n",
            "!;&|",
            "-n");
    assertThat(
            shell.run(
                node,
                new Task(
                    Stream.concat(Stream.of("printf", "<%s>"), words.stream()).toList(),
                    null,
                    null)))
        .isEqualTo(new Result(0, "<" + String.join("><", words) + ">\n", ""));
    String large = "Grüße ~.\n".repeat(300_000);
    assertThat(shell.run(node, new Task(List.of("cat"), large, null)).output()).isEqualTo(large);
    assertThat(
            shell
                .run(
                    node,
                    Task.reading(
                        Files.write(folder.resolve("bytes"), new byte[70_000]),
                        List.of("wc", "-c")))
                .output())
        .isEqualTo("70000\n");
    for (int code : List.of(3, 255)) {
      List<String> lines = new ArrayList<>();
      assertThat(shell.run(node, Task.script("echo out; echo err >&2; exit " + code), lines::add))
          .isEqualTo(new Result(code, "out\n", "err\n"));
      assertThat(lines).containsExactlyInAnyOrder("out", "err");
    }
    assertThat(shell.run(node, Task.of("sleep", "600").within(Duration.ofMillis(300))).exitCode())
        .isEqualTo(Result.TIMED_OUT);
    bytesArriveUnchanged(shell, node);
  }

  private static void bytesArriveUnchanged(NodeShell shell, String node) throws Exception {
    byte[] bytes = new byte[300_000];
    new Random(1).nextBytes(bytes);
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    Task both = Task.of("sh", "-c", "cat; printf 'a\\r\\0--' >&2; exit 255");
    assertThat(shell.stream(node, both, new ByteArrayInputStream(bytes), out, err)).isEqualTo(255);
    assertThat(out.toByteArray()).isEqualTo(bytes);
    assertThat(err.toString(StandardCharsets.UTF_8)).isEqualTo("a\r\0--");

    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    assertThatThrownBy(() -> shell.stream(node, Task.of("yes"), null, closed, err))
        .isInstanceOf(NodeShell.BrokenStream.class);
  }

  @Test
  void manyCommandsShareOneLoginForEachNode() throws Exception {
    SshShell shell = shell("root", Map.of("pve-3", host(3)));
    assertThat(shell.route("pve-2")).startsWith("through ");
    assertThat(shell.route("pve-3"))
        .as("with the key that the cluster knows")
        .isEqualTo("root@" + sshd.host(3));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var done :
          threads.invokeAll(
              Collections.<Callable<Result>>nCopies(
                  25, () -> shell.run("pve-2", Task.of("sleep", "0.2"))))) {
        assertThat(done.get().ok()).isTrue();
      }
    }
    assertThat(sshd.logins()).containsExactlyInAnyOrder("pve-1", "pve-2", "pve-3");
  }

  @Test
  void eachCommandRunsOnceOnAHardenedNode() throws Exception {
    sshd.close();
    sshd = new LocalSshd(folder.resolve("hardened"), PEM, "MaxSessions 2", "AllowTcpForwarding no");
    Path runs = folder.resolve("runs");
    try (SshShell shell = shell("root", Map.of());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var done :
          threads.invokeAll(
              Collections.<Callable<Result>>nCopies(
                  6, () -> shell.run("pve-1", Task.script("sleep 0.1; echo >>" + runs))))) {
        assertThat(done.get().ok()).isTrue();
      }
      assertThat(Files.readAllLines(runs)).hasSize(6);
      assertThatThrownBy(() -> shell.route("pve-2"))
          .hasMessageContainingAll("AllowTcpForwarding", "ssh.hosts");
    }
  }

  @Test
  void aCutLeavesTheResultUnknownAndOnlyANewLoginShowsALockOut() throws Exception {
    SshShell shell = shell("root", Map.of());
    assertThatThrownBy(
            () -> shell.run("pve-1", Task.script("echo begun; sleep 600"), _ -> sshd.cut()))
        .hasMessageContaining("unknown how the command has ended");
    assertThat(shell.run("pve-1", Task.of("true")).ok()).isTrue();
    sshd.write("authorized", "");
    assertThat(shell.run("pve-1", Task.of("true")).ok()).isTrue();
    assertThatThrownBy(() -> shell.runAnew("pve-1", Task.of("true")))
        .hasMessageContaining("refuses the login");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "has changed",
        "is unknown",
        "refuses the login",
        "sudo without a password",
        "another cluster",
        "instead of pve-2",
        "that the cluster knows"
      })
  void aWrongLoginRunsNothingAndIsNotRepeated(String fault) throws Exception {
    switch (fault) {
      case "has changed" -> sshd.trust("user.pub");
      case "is unknown" -> sshd.write("known_hosts", "");
      case "refuses the login" -> sshd.write("authorized", "");
      case "another cluster" -> sshd.write("pve-1/pve-root-ca.pem", PEM.replace("AAAA", "BBBB"));
      case "that the cluster knows" ->
          sshd.write("pve-1/nodes/pve-2/ssh_known_hosts", "pve-2 " + sshd.read("user.pub"));
      default ->
          sshd.write("remote/sudo", "#!/bin/sh\necho 'sudo: a password is required' >&2; exit 1\n");
    }
    SshShell shell =
        shell(
            fault.contains("sudo") ? "anna" : "root",
            fault.contains("instead") ? Map.of("pve-2", host(1)) : Map.of());
    for (int i = 0; i < 5; i++) {
      assertThatThrownBy(() -> shell.run("pve-2", Task.of("touch", folder + "/ran")))
          .isInstanceOf(NodeShell.Refused.class)
          .hasMessageContaining(fault);
    }
    assertThat(folder.resolve("ran")).doesNotExist();
    assertThat(
            sshd.read("log")
                .lines()
                .filter(line -> line.contains("Accepted") || line.contains("authenticating user")))
        .hasSizeLessThan(2);
  }

  @Test
  void theOtherNodesAnswerWhileTheFirstIsDown() throws Exception {
    try (SshShell earlier = shell("root", Map.of())) {
      assertThat(earlier.anyNode()).isEqualTo("pve-1");
    }
    sshd.trust("user.pub");
    assertThatThrownBy(shell("root", Map.of())::anyNode).hasMessageContaining("has changed");

    sshd.write("config", sshd.read("config") + "Match host 127.0.0.1\nProxyCommand false\n");
    sshd.write("pve-2/pve-root-ca.pem", PEM.replace("AAAA", "BBBB"));
    assertThatThrownBy(shell("root", Map.of(), false)::anyNode).hasMessageContaining("has failed");
    try (SshShell shell = shell("root", Map.of())) {
      assertThat(shell.anyNode()).isEqualTo("pve-3");
      assertThat(shell.route("pve-8")).isEqualTo("root@127.0.0.8");
      assertThat(shell.runAnew("pve-8", Task.of("true")).ok()).isTrue();
      for (String node : List.of("pve-1", "pve-2")) {
        assertThatThrownBy(() -> shell.route(node)).hasMessageContaining(host(1) + " has failed");
      }
    }
  }

  private SshHost host(int node) {
    return SshHost.parse(sshd.host(node));
  }
}
