# Passes a read-only command to a PIVM process that is already running: the manager (pivm serve or
# the git agent), otherwise the user's standby process, which is started for the second command in a
# row. start.sh calls this with the manager's socket, PIVM's jar, and the command that starts Java.
# If no process accepts the command, this script executes that command.
use strict;

delete $ENV{PERL_BADLANG};    # start.sh's, so that perl doesn't speak of locales that are missing
my ($path, $jar, @java) = @ARGV;
my $manager;
my $told = 0;

# Seconds between two commands that count as "in a row": typed, and from a script.
my ($TYPED, $SCRIPTED) = (120, 10);

sub usual {
  alarm 0;
  $SIG{PIPE} = 'DEFAULT';
  exec { $java[0] } @java or print STDERR "pivm: can't start $java[0]: $!\n";
  exit 126;
}

sub bytes {
  my ($wanted) = @_;
  my $read = '';
  while (length $read < $wanted) {
    my $more = sysread $manager, $read, $wanted - length $read, length $read;
    next if !defined $more && $! == Errno::EINTR();
    return undef unless $more;
  }
  return $read;
}

# A kind and what belongs to it; nothing once the manager has ended.
sub piece {
  my $head = bytes(5);
  return unless defined $head;
  my ($kind, $length) = unpack 'aN', $head;
  my $rest = bytes($length);
  return defined $rest ? ($kind, $rest) : ();
}

sub hand_on {
  my ($stream, $text) = @_;
  my $from = 0;
  while ($from < length $text) {
    my $written = syswrite $stream, $text, length($text) - $from, $from;
    if (defined $written) {
      $from += $written;
      $told = 1;
    } elsif ($! == Errno::EAGAIN()) {
      select undef, undef, undef, 0.01;
    } elsif ($! != Errno::EINTR()) {
      # A reader may leave early, as head does. Of any other failure PIVM has something to say.
      my $out = fileno($stream) == 1;
      return if !$out || (readlink('/proc/self/fd/1') || '') =~ /^pipe:/;
      usual();
    }
  }
}

sub connected {
  my ($socket) = @_;
  return 0 unless length $socket < 108 && -S $socket;
  # Loading these takes several times as long as starting perl.
  require Errno;
  require Socket;
  return socket($manager, Socket::AF_UNIX(), Socket::SOCK_STREAM(), 0)
    && connect($manager, Socket::pack_sockaddr_un($socket));
}

# Sends the command over the connection. Returns true if the other process runs it.
sub accepted {
  # The environment contains tokens.
  my (undef, $user) = unpack 'i3', getsockopt($manager, Socket::SOL_SOCKET(), Socket::SO_PEERCRED()) || '';
  return 0 unless defined $user && $user == $>;
  my $request = join "\0",
    join(':', (stat $jar)[0, 1, 7, 9]),
    join(':', (stat '/')[0, 1], (stat '.')[0, 1]),
    readlink('/proc/self/ns/mnt') || '',
    readlink('/proc/self/cwd') || '',
    scalar(keys %ENV), (map { "$_=$ENV{$_}" } keys %ENV), @java;
  $request = pack 'N/a*', $request;
  for (my $from = 0; $from < length $request;) {
    $from += syswrite($manager, $request, length($request) - $from, $from) || return 0;
  }
  my ($answer) = piece();
  return defined $answer && $answer eq 'y';
}

# Names the standby's socket after all that a process inherits and passes on to git, ssh and pvesh.
# A shell that differs in any of it doesn't find the socket.
sub standby_name {
  my $context = join "\0", $java[0], $), (map { readlink("/proc/self/ns/$_") || '' } qw(mnt net user)),
    (stat '/etc/ssl/certs')[9] // '', map { "$_=$ENV{$_}" }
    sort grep { /^(PATH|HOME|SSH_AUTH_SOCK|TZ|GNUPGHOME|XDG_CONFIG_HOME)$|^(GIT|SSL|LD)_|JAVA.*OPTIONS|_proxy$/i } keys %ENV;
  my $hash = 0;
  $hash = ($hash * 31 + $_) % 4294967291 for unpack 'C*', $context;
  return sprintf '%08x', $hash;
}

# Starts the standby process and connects to it. Its lock allows one for each user.
sub started {
  my ($folder, $socket) = @_;
  require Fcntl;
  require POSIX;
  open(my $lock, '>>', "$folder/lock") or return 0;
  flock($lock, Fcntl::LOCK_EX() | Fcntl::LOCK_NB()) or return 0;
  # The standby holds the other end until it ends, so a failed start is noticed at once.
  pipe(my $ended, my $alive) or return 0;
  my $child = fork // return 0;
  if ($child == 0) {
    POSIX::setsid();
    POSIX::_exit(0) if fork // 1;
    chdir '/';
    open STDIN, '<', '/dev/null';
    open STDOUT, '>', '/dev/null';
    open STDERR, '>', '/dev/null';
    # A caller may wait for the end of any pipe or lock that it has passed on.
    opendir(my $open, '/proc/self/fd') or POSIX::_exit(1);
    POSIX::close($_) for grep { /^\d+$/ && $_ > 2 && $_ != fileno $lock && $_ != fileno $alive } readdir $open;
    fcntl($_, Fcntl::F_SETFD(), 0) for $lock, $alive;
    delete @ENV{ grep { /^PIVM_/ } keys %ENV };
    $SIG{PIPE} = 'DEFAULT';
    my ($main) = grep { $java[$_] eq 'pivm.cli.Main' } 0 .. $#java;
    exec { $java[0] } @java[0 .. $main - 1], 'pivm.cli.serve.Standby', $socket or POSIX::_exit(1);
  }
  close $alive;
  close $lock;
  waitpid $child, 0;
  until (connected($socket)) {
    vec(my $watched = '', fileno $ended, 1) = 1;
    return 0 if select($watched, undef, undef, 0.005) > 0;
  }
  return 1;
}

# Connects to the standby process. The folder's modification time is that of the last command.
sub standby {
  return 0 if ($ENV{PIVM_STANDBY} // '') =~ /^(0|no|off|false)$/i;
  my $runtime = $ENV{XDG_RUNTIME_DIR} // '';
  my $folder = ($runtime =~ m{^/} && -o $runtime ? $runtime : '/tmp') . "/pivm-standby-$>";
  return 0 if mkdir $folder, 0700;
  my ($mode, $owner, $last) = (lstat $folder)[2, 4, 9];
  return 0 unless -d _ && $owner == $> && ($mode & 077) == 0;
  utime undef, undef, $folder;
  my $socket = "$folder/" . standby_name();
  return 1 if connected($socket);
  return time - $last <= (-t STDERR ? $TYPED : $SCRIPTED) && length $socket < 108 && started($folder, $socket);
}

# A process that hasn't accepted the command by then is busy.
$SIG{ALRM} = \&usual;
$SIG{PIPE} = 'IGNORE';
alarm 3;
(connected($path) && accepted()) || (standby() && accepted()) or usual();
alarm 0;

while (my ($kind, $text) = piece()) {
  exit $text if $kind eq 'x';
  hand_on($kind eq 'o' ? \*STDOUT : \*STDERR, $text);
}
usual() unless $told;
print STDERR "error: PIVM's background process ended before the command did. Run it again.\n";
exit 1;
