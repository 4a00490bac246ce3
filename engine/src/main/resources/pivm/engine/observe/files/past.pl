# Writes a part of a snapshot or a backup to standard output.
#   snapshot VMID NAME              as tar
#   archive VOLUME                  as tar
#   download VOLUME FILEPATH TAR    as file-restore/download does, which pvesh can't pass on
# The input has the wanted paths, each followed by a null byte. No link is followed: one on the way
# to a path is sent in its place.
use strict;
use warnings;
use Fcntl ();
use PVE::Cluster;
use PVE::INotify;
use PVE::RPCEnvironment;
use PVE::Storage;

my ($verb, @words) = @ARGV;
my @paths = split /\0/, do { local $/; <STDIN> } // '';
$ENV{PATH} = '/usr/sbin:/usr/bin:/sbin:/bin';
open my $out, '>&', \*STDOUT or die "$!\n";
open STDOUT, '>&', \*STDERR or die "$!\n";
PVE::RPCEnvironment->setup_default_cli_env();
my $storages = PVE::Storage::config();

sub within { my ($path, $folder) = @_; $folder eq '/' || index("$path/", "$folder/") == 0 }

sub absolute { '/' . join '/', grep { length && $_ ne '.' } split m{/}, $_[0] }

# Only selects members. Their bytes pass unchanged, and nothing is unpacked on the node.
sub archive {
    my ($volume) = @_;
    PVE::Storage::activate_volumes($storages, [$volume]);
    my $file = PVE::Storage::abs_filesystem_path($storages, $volume);
    my $unpack = PVE::Storage::archive_info($file)->{decompressor} // ['cat', '--'];
    my $pid = open my $in, '-|', 'nice', 'ionice', '-c2', '-n7', @$unpack, $file or die "$!\n";
    my $take = sub {
        my $bytes = '';
        read($in, $bytes, $_[0]) == $_[0] or die "the archive is damaged or cut off\n";
        return $bytes;
    };
    my %left = map { $_ => 1 } @paths;
    my %above = map { my $path = $_; my @all; push @all, $path while $path =~ s{/[^/]*\z}{};
        map { $_ => 1 } @all } @paths;
    my ($held, %long) = ('');
    while (%left && (my $header = $take->(512)) =~ /[^\0]/) {
        my ($name, $size, $type, $magic, $prefix) = unpack 'Z100 x24 a12 x20 a x100 a6 x82 Z155', $header;
        $magic =~ /^ustar/ or die "the archive is damaged\n";
        $size = ord($size) & 128 ? unpack('x4 Q>', $size) : oct($size =~ s/[^0-7]//gr);
        $held .= $header;
        if ($type =~ /[xgLK]/) {
            $size < 1 << 24 && length $held < 1 << 25 or die "the archive is damaged\n";
            $held .= my $text = $take->(($size + 511) & ~511);
            $long{path} = unpack 'Z*', $text if $type eq 'L';
            while ($type eq 'x' && $text =~ /\A([1-9]\d*) /) {
                $long{$1} = $2 if substr($text, 0, $1, '') =~ /\A\d+ ([^=]+)=(.*)\n\z/s;
            }
            next;
        }
        for (my $more = $type eq 'S' && ord substr $header, 482; $more;) {
            $held .= my $holes = $take->(512);
            $more = ord substr $holes, 504;
        }
        $name = "$prefix/$name" if length $prefix && $magic eq "ustar\0";
        $name = absolute($long{'GNU.sparse.name'} // $long{path} // $name);
        my $in_the_way = $type eq '2' && $above{$name};
        my $wanted = $in_the_way;
        for (my $up = $name; length $up && !$wanted; $up =~ s{/[^/]*\z}{}) { $wanted = $left{$up} }
        # The node's own files, which a restore removes (pve-container, src/PVE/LXC/Create.pm).
        $wanted = 0 if $name =~ m{\A/etc/vzdump/pct\.(conf|fw)\z};
        print $out $held if $wanted;
        for (my $rest = (($long{size} // $size) + 511) & ~511; $rest > 0; $rest -= 1 << 20) {
            my $bytes = $take->($rest < 1 << 20 ? $rest : 1 << 20);
            print $out $bytes if $wanted;
        }
        delete @left{ grep { within($_, $name) } keys %left } if $in_the_way;
        delete $left{$name} if $type ne '5';
        ($held, %long) = ('');
    }
    kill 'TERM', $pid;
    print $out "\0" x 1024;
}

# Mounts as vzdump does (pve-container, src/PVE/VZDump/LXC.pm snapshot), but in a namespace that
# ends with the process.
sub read_mounted {
    my ($name, @mounts) = @_;
    my $root = '/run/pivm-snapshot';
    mkdir $root, 0700;
    PVE::Tools::unshare(PVE::Tools::CLONE_NEWNS()) or die "no mount namespace: $!\n";
    PVE::Tools::run_command(['mount', '--make-rslave', '/']);
    PVE::LXC::mountpoint_mount({ %$_, ro => 1 }, $root, $storages, $name) for @mounts;
    my @members;
    for my $path (@paths) {
        my $at = '';
        for my $part (grep { length } split m{/}, $path) {
            $part ne '..' or die "$path isn't plain\n";
            if (!lstat $root . ($at .= "/$part")) {
                $!{ENOENT} or die "$at: $!\n";
                last;
            }
            push @members, ".$at\0" if -l _ || $at eq $path;
            -d _ or last;
        }
    }
    my $pid = open(my $tar, '|-') // die "$!\n";
    if (!$pid) {
        open STDOUT, '>&', $out or die "$!\n";
        exec 'tar', '-cf-', '--format=posix', '--numeric-owner', '--sparse',
            '--warning=no-file-ignored', '-C', $root, '--null', '--no-unquote', '-T-';
    }
    print $tar @members;
    my $done = close $tar;
    system 'umount', '--recursive', $root;
    exit !$done;
}

sub snapshot {
    my ($vmid, $name) = @_;
    require PVE::LXC;

    # Deleting a mounted snapshot fails halfway, and leaves the guest locked. A deletion first takes
    # this lock (pve-guest-common, src/PVE/GuestHelpers.pm guest_migration_lock).
    mkdir '/var/lock/pve-manager';
    open my $lock, '>>', "/var/lock/pve-manager/pve-migrate-$vmid" or die "$!\n";
    local $SIG{ALRM} = sub { die "the guest is busy with a replication, a migration or a snapshot\n" };
    alarm 120;
    flock $lock, Fcntl::LOCK_SH or die "$!\n";
    alarm 0;

    my $config = PVE::LXC::Config->load_config($vmid)->{snapshots}{$name} or die "it is gone\n";
    my ($ids) = PVE::LXC::parse_id_maps($config);
    my @mounts;
    PVE::LXC::Config->foreach_volume($config, sub {
        my ($key, $mount) = @_;
        my $at = $mount->{mp} = $key eq 'rootfs' ? '/' : absolute($mount->{mp});
        return if !grep { within($_, $at) || within($at, $_) } @paths;
        if ($mount->{type} ne 'volume') {
            my $why = "$at is mounted from the node, so no snapshot holds it\n";
            die $why if grep { within($_, $at) } @paths;
            return print STDERR "pivm-note $why";
        }
        my ($storage) = PVE::Storage::parse_volume_id($mount->{volume});
        die "Proxmox can't mount the snapshots of a subvolume on Btrfs\n"
            if $storages->{ids}{$storage}{type} eq 'btrfs' && $mount->{volume} =~ /\.subvol\z/;
        push @mounts, $mount;
        my $own = $mount->{idmap} // [];
        my @ranges = @$ids && ref $own ? (@$own, @$ids) : map { [$_, 0, 0, 2**32] } 'u', 'g';
        print STDERR "pivm-ids @$_ $at\n" for @ranges;
    });
    @mounts = sort { length $a->{mp} <=> length $b->{mp} } @mounts;

    # This process outlasts the caller, to deactivate what the other one has activated.
    $SIG{$_} = 'IGNORE' for qw(HUP INT PIPE TERM);
    my $pid = fork // die "$!\n";
    if (!$pid) {
        $SIG{$_} = 'DEFAULT' for qw(HUP INT PIPE TERM);
        read_mounted($name, @mounts);
    }
    waitpid $pid, 0;
    my $failed = $?;
    for (1 .. 5) {
        last if eval { PVE::Storage::deactivate_volumes($storages, [map { $_->{volume} } @mounts], $name); 1 };
        sleep 1;
    }
    print STDERR "pivm-note its volumes are still active on the node\n" if $@;
    exit 1 if $failed;
}

sub download {
    my ($volume, $filepath, $tar) = @_;
    require PVE::PBSClient;
    my ($storage) = PVE::Storage::parse_volume_id($volume);
    my (undef, $backup) = PVE::Storage::parse_volname($storages, $volume);
    PVE::PBSClient->new(PVE::Storage::storage_config($storages, $storage), $storage)
        ->file_restore_extract('/proc/self/fd/' . fileno $out, $backup, $filepath, 1, $tar);
}

$^F = 255;
+{ archive => \&archive, snapshot => \&snapshot, download => \&download }->{$verb}->(@words);
close $out or die "$!\n";
