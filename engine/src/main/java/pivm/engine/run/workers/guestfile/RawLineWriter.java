package pivm.engine.run.workers.guestfile;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import pivm.engine.model.inventory.RawLines;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;
import pivm.proxmox.config.GuestConfig;

/**
 * Writes a container's raw lines with Proxmox's own lock, parser and writer, which keep snapshots
 * and pending changes intact.
 */
public record RawLineWriter(NodeShell shell) {
  /** Arguments: the VMID, the config's digest and the number of lines, which come as input. */
  private static final String SCRIPT =
      """
      exec perl -MPVE::LXC -e '
      my ($id, $digest, $count) = @ARGV;
      my @lines = map { /^([^:]+): ?(.*)\\n/ ? [$1, $2] : () } <STDIN>;
      die "the lines are incomplete\\n" if @lines != $count;
      for (@lines) {
        die "this Proxmox has no raw key $_->[0]\\n"
          if PVE::LXC::Config::is_valid_lxc_conf_key($id, $_->[0]) ne "1";
      }
      PVE::LXC::Config->lock_config($id, sub {
        PVE::Cluster::cfs_update();
        my $config = PVE::LXC::Config->load_config($id);
        PVE::LXC::Config->check_lock($config);
        die "its configuration was changed meanwhile\\n" if $config->{digest} ne $digest;
        $config->{lxc} = [@lines];
        PVE::LXC::Config->write_config($id, $config);
      });' -- "$@"
      """;

  /** Replaces all lines, unless the config has changed since it was read. */
  public NodeShell.Result write(String node, int vmid, GuestConfig read, List<String> lines)
      throws IOException, InterruptedException {
    List<String> command =
        List.of(
            "sh",
            "-c",
            SCRIPT,
            "pivm-raw-lines",
            Integer.toString(vmid),
            String.valueOf(read.digest()),
            Integer.toString(lines.size()));
    return shell.run(
        node,
        new NodeShell.Task(
                command, Objects.toString(RawLines.text(lines), ""), Duration.ofMinutes(1))
            .needing(WriteAccess.to("/etc/pve", "/run/lock")));
  }
}
