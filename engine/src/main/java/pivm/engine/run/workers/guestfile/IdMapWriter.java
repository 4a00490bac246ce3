package pivm.engine.run.workers.guestfile;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import pivm.engine.model.inventory.RawLines;
import pivm.proxmox.ClusterStatus;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.command.WriteAccess;

/**
 * Prepares the nodes and a new container for an id map. Proxmox has unpacked the template for the
 * standard map, since a creation takes no other (pve-container, src/PVE/LXC/Create.pm).
 */
record IdMapWriter(NodeShell shell) {
  /**
   * Arguments: the VMID, or 0 to only allow the ranges, and the ranges as {@code u:0:100000:1000}.
   * The root disk is mounted alone, as in {@code mount_all} (src/PVE/LXC.pm), and only for this
   * process.
   */
  static final String SCRIPT =
      """
      PATH=$PATH:/usr/sbin:/sbin
      exec unshare --mount --propagation slave perl -MPVE::LXC -MFile::Find -MPOSIX -e '
      my ($id, @ranges) = map { /:/ ? [split /:/] : $_ } @ARGV;
      for (@ranges) {
        my ($type, undef, $first, $count) = @$_;
        next if $first >= 100000 && $first + $count <= 165536;
        system("usermod", "--add-sub${type}ids", "$first-" . ($first + $count - 1), "root") == 0
          or die "/etc/sub${type}id can not be changed\\n";
      }
      exit if !$id;
      sub mapped {
        my ($type, $old) = @_;
        my $own = $old - 100000;
        my ($range) = grep { $_->[0] eq $type && $own >= $_->[1] && $own < $_->[1] + $_->[3] } @ranges;
        return $range && $own < 65536 ? $range->[2] + $own - $range->[1] : $old;
      }
      PVE::Cluster::cfs_update();
      PVE::LXC::Config->lock_config($id, sub {
        my $config = PVE::LXC::Config->load_config($id);
        PVE::LXC::Config->check_lock($config);
        die "it is running\\n" if PVE::LXC::check_running($id);
        my $disk = PVE::LXC::Config->parse_volume("rootfs", $config->{rootfs});
        die "its root disk is no volume of a storage\\n" if $disk->{type} ne "volume";
        my $root = "/var/lib/lxc/$id/rootfs";
        File::Path::make_path($root);
        PVE::LXC::mountpoint_mount({%$disk, ro => 0}, $root, PVE::Storage::config());
        my %seen;
        find({no_chdir => 1, wanted => sub {
          my (undef, $inode, $mode, undef, $user, $group) = lstat or die "$_: $!\\n";
          my @new = (mapped("u", $user), mapped("g", $group));
          return if "@new" eq "$user $group" || $seen{$inode}++;
          POSIX::lchown(@new, $_) or die "$_: $!\\n";
          chmod($mode & 07777, $_) if !-l $_;
        }}, $root);
        system("umount", "-d", $root);
      });' -- "$@"
      """;

  /**
   * Lets root use the map's ids on the other nodes, or the container wouldn't start after a move.
   *
   * @return the nodes that are offline or have failed
   */
  List<String> prepareOthers(ClusterStatus cluster, String own, List<String> lines)
      throws InterruptedException {
    List<String> missed = new ArrayList<>();
    for (ClusterStatus.Member node : cluster.members()) {
      try {
        if (!node.name().equals(own) && !(node.online() && prepare(node.name(), 0, lines).ok())) {
          missed.add(node.name());
        }
      } catch (IOException unreachable) {
        missed.add(node.name());
      }
    }
    return missed;
  }

  /** Lets root use the map's ids, and gives the root disk's files the owners that it needs. */
  NodeShell.Result prepare(String node, int vmid, List<String> lines)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", SCRIPT, "pivm-id-map", Integer.toString(vmid)));
    RawLines.idMap(lines).forEach(range -> command.add(range.replace(' ', ':')));
    return shell.run(
        node,
        new NodeShell.Task(command, null, Duration.ofMinutes(10)).needing(WriteAccess.SYSTEM));
  }
}
