# Runs in a workload's network namespace, with the modules of Debian's perl-base. A SERVICE is tcp/PORT,
# udp/PORT or icmp.
#
#   listen ADDRESS SERVICE...              answers in the background for two minutes, and prints `pid PID`
#   send ADDRESS PEER NEXT-HOP TAKEN SERVICE...
#                                          prints `SERVICE yes`, `SERVICE refused`, `SERVICE silent`, `SERVICE stalled` or an
#                                          error, and `link yes` if the next hop answers ARP or neighbour discovery. TAKEN lists
#                                          the services of other programs, which get no data, with commas.
use strict;
use warnings;
use IO::Select;
use IO::Socket::IP;
use POSIX ();

$| = 1;
my ($mode, $own, @rest) = @ARGV;

sub listen_on {
  my $ready = IO::Select->new;
  for my $service (grep { m{/} } @_) {
    my ($protocol, $port) = split m{/}, $service;
    my @stream = $protocol eq 'tcp' ? (Listen => 64, ReuseAddr => 1) : ();
    my $socket = IO::Socket::IP->new(LocalHost => $own, LocalPort => $port, Proto => $protocol, @stream);
    die "cannot listen on $service: $!\n" unless $socket || $!{EADDRINUSE};
    $socket ? $ready->add($socket) : print "$service taken\n";
  }
  my $pid = fork // die "cannot fork: $!\n";
  return print "pid $pid\n" if $pid;
  POSIX::setsid();
  my %sockets = map { fileno($_) => 1 } $ready->handles;
  POSIX::close($_) for grep { !$sockets{$_} } 0 .. 255;
  my %listening = map { fileno($_) => 1 } grep { $_->protocol == 6 } $ready->handles;
  $SIG{PIPE} = 'IGNORE';
  $0 = 'kiln-check-listener';
  alarm 120;
  while (my @sockets = $ready->can_read) {
    for my $socket (@sockets) {
      if ($listening{fileno $socket}) { $ready->add($socket->accept // ()); next }
      if ($socket->protocol == 6) {
        my $data;
        syswrite $socket, $data if sysread $socket, $data, 64;
        $ready->remove($socket);
        close $socket;
        next;
      }
      my $peer = recv $socket, my $data, 64, 0;
      send $socket, $data, 0, $peer if $peer;
    }
  }
}

sub attempt {
  my ($peer, $service, $is_taken) = @_;
  if ($service eq 'icmp') {
    open STDOUT, '>', '/dev/null';
    my $status = system 'ping', '-n', '-q', '-c', 1, '-i', 0.5, '-w', 4, '-I', $own, $peer;
    return $status == 0 ? 'yes' : $status == 1 << 8 ? 'silent' : 'ping could not be sent';
  }
  my ($protocol, $port) = split m{/}, $service;
  my $socket = IO::Socket::IP->new(LocalHost => $own, PeerHost => $peer, PeerPort => $port, Proto => $protocol, Timeout => 4);
  if (!$socket) {
    return 'refused' if $!{ECONNREFUSED} || $!{EACCES};
    return $!{ETIMEDOUT} || $!{EHOSTUNREACH} || $!{ENETUNREACH} ? 'silent' : "the socket failed: $!";
  }
  if ($protocol eq 'tcp') {
    return 'yes' if $is_taken;
    syswrite $socket, 'kiln';
    return IO::Select->new($socket)->can_read(4) && sysread($socket, my $data, 64) ? 'yes' : 'stalled';
  }
  for (1 .. 8) {
    send $socket, 'kiln', 0;
    next unless IO::Select->new($socket)->can_read(0.5);
    return defined recv($socket, my $data, 64, 0) ? 'yes' : 'refused';
  }
  return 'silent';
}

sub resolves {
  my ($hop) = @_;
  system 'ip', 'neigh', 'flush', 'to', $hop;
  my $socket = IO::Socket::IP->new(LocalHost => $own, PeerHost => $hop, PeerPort => 9, Proto => 'udp') or return 0;
  for (1 .. 40) {
    send $socket, '', 0 if $_ % 10 == 1;
    open my $table, '-|', 'ip', 'neigh', 'show', 'to', $hop or die "cannot run ip: $!\n";
    return 1 if grep { /lladdr/ } <$table>;
    select undef, undef, undef, 0.05;
  }
  return 0;
}

sub send_to {
  my ($peer, $hop, $taken, @services) = @_;
  my %taken = map { $_ => 1 } split /,/, $taken;
  print 'link ', resolves($hop) ? "yes\n" : "no\n";
  open my $out, '>&', \*STDOUT or die "cannot copy stdout: $!\n";
  for my $service (@services) {
    next if fork // die "cannot fork: $!\n";
    syswrite $out, "$service " . attempt($peer, $service, $taken{$service}) . "\n";
    exit;
  }
  1 while wait > 0;
}

$mode eq 'listen' ? listen_on(@rest) : send_to(@rest);
