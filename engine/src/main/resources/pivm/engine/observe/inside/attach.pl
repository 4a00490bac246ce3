# Runs a command in a container, on its node. This is what pct exec does (pve-container,
# src/PVE/CLI/pct.pm), but it loads no module, since Proxmox's take most of a second.
# VMID SECONDS LOGIN WORD...
#
# The command gets standard input and output. Standard error has a line for each event, and the
# command's errors in hexadecimal, so that nothing in the container can pass for one.
my ($vmid, $seconds, $login, @words) = @ARGV;
my ($pid, $begun, $early);

sub put {
    my ($to, $bytes) = @_;
    while (length $bytes) {
        my $count = syswrite $to, $bytes;
        defined $count or stop();
        substr($bytes, 0, $count) = '';
    }
}

sub report { put(\*STDERR, "pivm-attach @_\n") }

sub end { report(@_); exit 0 }

# Ends the command's session. A service that it has started has its own.
sub stop {
    $SIG{$_} = 'IGNORE' for qw(ALRM HUP INT TERM);
    if ($pid) {
        for my $signal ('TERM', (0) x 20, 'KILL') {
            my $there = waitpid($pid, 1) == 0 && kill $signal, $pid;
            system('pkill', '--signal', $signal, '--session', $pid) == 0 || $there or last;
            select undef, undef, undef, 0.1;
        }
    }
    syswrite STDERR, "\npivm-attach @_\n" if @_;
    exit 1;
}

sub errors {
    my ($bytes) = @_;
    if (!$begun) {
        # What comes before the null byte is lxc-attach's own.
        $early .= $bytes;
        my $at = index $early, "\0";
        return $early = substr $early, -4096 if $at < 0;
        ($begun, $bytes) = (1, substr $early, $at + 1);
    }
    report('errors', unpack 'H*', $bytes) if length $bytes;
}

# Returns the exit code. The output passes through here, so that the container gets none of the
# node's streams, and a process that it leaves behind can't keep them open.
sub attach {
    pipe my $output, my $to_output;
    pipe my $errors, my $to_errors;
    defined($pid = fork) or end("unavailable the node can't start a process: $!");
    if (!$pid) {
        $SIG{PIPE} = 'DEFAULT';
        open STDOUT, '>&', $to_output;
        open STDERR, '>&', $to_errors;
        exec 'setsid', 'lxc-attach', '-n', $vmid, '--clear-env', '--', @_;
        die "setsid: $!\n";
    }
    close $_ for $to_output, $to_errors;
    report('session', $pid);
    my ($status, $rounds);
    my @open = ($output, $errors);
    while ($rounds < 3 && (@open || !defined $status)) {
        my $ready = '';
        vec($ready, fileno $_, 1) = 1 for @open;
        # A pipe whose reader has gone counts as readable: the caller has hung up.
        vec($ready, 1, 1) = 1 if -p STDOUT;
        $ready = '' if select($ready, undef, undef, @open ? 0.1 : 0.002) <= 0;
        stop() if vec $ready, 1, 1;
        my @readable = grep { vec $ready, fileno $_, 1 } @open;
        for my $pipe (@readable) {
            if (!sysread $pipe, my $bytes, 1 << 20) {
                @open = grep { $_ != $pipe } @open;
            } elsif ($pipe == $output) {
                put(\*STDOUT, $bytes);
            } else {
                errors($bytes);
            }
        }
        $rounds++ if defined $status;
        $status = $? if !defined $status && waitpid($pid, 1) > 0;
    }
    $pid = 0;
    return $status & 127 ? 128 + ($status & 127) : $status >> 8;
}

$SIG{PIPE} = 'IGNORE';
$SIG{$_} = sub { stop() } for qw(HUP INT TERM);
$SIG{ALRM} = sub { stop('late') };
alarm $seconds;
report('begun');

-e "/etc/pve/lxc/$vmid.conf" or end('elsewhere');
my $code = attach('/bin/sh', '-c', "printf '\\0' >&2; $login; exec \"\$@\"", 'sh', @words);
if (!$begun && $early =~ /Failed to exec "/) {
    $words[0] ne '/bin/sh' or end('unavailable it has no /bin/sh');
    $begun = 1;
    $code = attach(@words);
}
alarm 0;
end("exit $code") if $begun;

# As in pve-container, src/PVE/LXC.pm list_active_containers.
open my $sockets, '<', '/proc/net/unix';
grep m{\@/var/lib/lxc/$vmid/command$}, <$sockets> or end("unavailable container $vmid isn't running");
my ($reason) = $early =~ /(.*\S)/;
end("unavailable it can't be entered: " . ($reason // "lxc-attach exits with $code"));
