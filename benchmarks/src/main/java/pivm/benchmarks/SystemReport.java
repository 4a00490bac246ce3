package pivm.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import pivm.engine.manifests.SafeFile;
import pivm.simulator.LocalSshd;
import pivm.simulator.Simulation;

/**
 * Compares the nodes' system with PIVM and with Ansible. A real sshd plays eight nodes, each of
 * which is this machine; nothing is changed.
 */
record SystemReport(Processes processes, Path work, int rounds) {
  private static final int NODES = 8;
  private static final int FILES = 5;
  private static final String TITLE =
      "comparing 200 packages, sysctls and files on 8 nodes, speed relative to ansible-playbook --check";
  private static final List<String> PACKAGES =
      List.of(
          "apt", "bash", "coreutils", "dash", "dpkg", "findutils", "grep", "gzip", "sed", "tar");
  private static final List<String> SYSCTLS =
      List.of(
          "vm.swappiness",
          "vm.dirty_ratio",
          "vm.max_map_count",
          "vm.vfs_cache_pressure",
          "fs.file-max",
          "fs.nr_open",
          "kernel.panic",
          "kernel.pid_max",
          "net.core.somaxconn",
          "net.ipv4.tcp_fin_timeout");

  void measure() throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", "command -v ansible-playbook").start().waitFor() != 0) {
      Rows.row(TITLE, "not measured: install ansible", "", "");
      return;
    }
    try (Simulation simulation =
            Simulation.start(Simulation.Options.standard().withNodes(NODES).withGuests(0));
        var sshd =
            new LocalSshd(
                work.resolve("sshd"),
                simulation.cluster().<String>with(cluster -> cluster.authority().file()))) {
      sshd.write("quiet", "");
      sshd.write(
          "remote/sh",
          "#!/bin/sh\n[ \"$3\" != pivm-system-state ] || echo >>'"
              + work.resolve("sshd/calls")
              + "'\nexec /bin/sh \"$@\"\n");
      sshd.write("known_hosts", "[127.0.0.*]:* " + sshd.read("host.pub"));
      Path folder = declare(sshd);
      var environment = new HashMap<>(SampleDatacenter.environment(simulation));
      environment.putAll(sshd.variables());
      environment.merge(
          "PATH", System.getenv().getOrDefault("PATH", ""), (own, usual) -> own + ":" + usual);
      List<Double> ours = new ArrayList<>();
      List<Double> theirs = new ArrayList<>();
      for (int i = 0; i < rounds; i++) {
        Processes.Run plan = processes.run(folder, environment, "plan", "nodes", "--json");
        if (!plan.output().contains("\"unknown\":0")) {
          throw new IOException("not everything was compared: " + plan.output());
        }
        ours.add(plan.seconds());
        theirs.add(ansible(folder, sshd));
      }
      Rows.row(
          TITLE,
          String.format(
              Locale.ROOT,
              "%.1f × (%.1f s vs. %.0f s), with %d shell calls",
              Rows.median(theirs) / Rows.median(ours),
              Rows.median(ours),
              Rows.median(theirs),
              sshd.read("calls").length() / rounds),
          "at least 10 ×",
          "");
    }
  }

  private static String each(List<?> items, String format) {
    return items.stream()
        .map(item -> format.replace("{}", item.toString()))
        .collect(Collectors.joining(","));
  }

  /** Ansible gets all packages in one task, as its users would write it. */
  private Path declare(LocalSshd sshd) throws IOException {
    Path folder = processes.manifest("system", "[]");
    List<String> files = IntStream.range(0, FILES).mapToObj(n -> "/etc/benchmark-" + n).toList();
    SafeFile.write(
        folder.resolve("cluster/nodes.json"),
        "{'packages': [%s], 'sysctls': [%s], 'files': [%s]}"
            .formatted(
                each(PACKAGES, "{'id': '*/{}'}"),
                each(SYSCTLS, "{'id': '*/{}', 'value': 50}"),
                each(files, "{'id': '*{}', 'text': 'a'}"))
            .replace('\'', '"'));
    Files.writeString(
        folder.resolve("play"),
        "[{hosts: all, gather_facts: false, tasks: [{apt: {name: [%s]}}, %s, %s]}]"
            .formatted(
                each(PACKAGES, "{}"),
                each(SYSCTLS, "{ansible.posix.sysctl: {name: {}, value: '50', sysctl_set: true}}"),
                each(files, "{copy: {dest: {}, content: a}}")));
    Files.write(
        folder.resolve("hosts"),
        IntStream.rangeClosed(1, NODES)
            .mapToObj(node -> sshd.host(node) + " ansible_python_interpreter=/usr/bin/python3")
            .toList());
    return folder;
  }

  private static double ansible(Path folder, LocalSshd sshd)
      throws IOException, InterruptedException {
    Path log = folder.resolve("log");
    var command =
        new ProcessBuilder(
                "ansible-playbook",
                "--check",
                "--forks",
                Integer.toString(NODES),
                "-i",
                "hosts",
                "play")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    command
        .environment()
        .putAll(
            Map.of(
                "ANSIBLE_SSH_EXECUTABLE",
                sshd.program(),
                "ANSIBLE_PIPELINING",
                "1",
                "LC_ALL",
                "C.UTF-8"));
    long began = System.nanoTime();
    if (command.start().waitFor() != 0) {
      throw new IOException("Ansible has failed: " + Files.readString(log));
    }
    return (System.nanoTime() - began) / 1e9;
  }
}
