#!/usr/bin/perl
# Replaces the node command of the same name: sends the arguments to the simulation over the socket
# in this folder, and prints the response. It loads no module, which would triple its run time.
my ($unix, $stream) = (1, 1);    # AF_UNIX and SOCK_STREAM on Linux

my ($folder, $command) = $0 =~ m{^(.*)/([^/]+)$};
socket(my $simulation, $unix, $stream, 0) or die "$command: no socket: $!\n";
connect($simulation, pack 'S a108', $unix, "$folder/.socket")
  or die "$command: the simulation has ended: $!\n";

sub put {
    my ($to, $bytes) = @_;
    while (length $bytes) {
        my $count = syswrite $to, $bytes;
        defined $count or die "$command: $!\n";
        substr($bytes, 0, $count) = '';
    }
}

sub take {
    my ($length) = @_;
    my $bytes = '';
    while (length $bytes < $length) {
        sysread $simulation, $bytes, $length - length $bytes, length $bytes
          or die "$command: the simulation has ended\n";
    }
    return $bytes;
}

put($simulation, pack 'N(N/a*)*', 1 + @ARGV, $command, @ARGV);
my @streams = (undef, \*STDOUT, \*STDERR);
while ((my $what = ord take(1)) != 3) {
    if ($what == 4) {    # a line of standard input; nothing at its end
        my $line = <STDIN>;
        put($simulation, pack 'N/a*', $line // '');
        next;
    }
    put($streams[$what], take(unpack 'N', take(4)));
}
exit unpack 'N', take(4);
