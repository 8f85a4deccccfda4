# Keeps TCP traffic going and records every interruption. It needs only Debian's perl-base.
#
#   connections.pl serve PORT                  echoes what each client sends
#   connections.pl use ADDRESS:PORT FILE       holds one connection, and opens a new one twice a second
#
# FILE gets a line for each round: `ok`, or `lost held` or `lost new` if a connection had no answer within three seconds.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;

my $PATIENCE = 3;
$SIG{PIPE} = 'IGNORE';

sub serve {
  my $server = IO::Socket::INET->new(LocalPort => shift, Listen => 64, ReuseAddr => 1) or die "listen: $!\n";
  my $sockets = IO::Select->new($server);
  while (1) {
    for my $socket ($sockets->can_read) {
      if ($socket == $server) {
        $sockets->add($server->accept // ());
      } elsif (sysread $socket, my $bytes, 100) {
        syswrite $socket, $bytes;
      } else {
        $sockets->remove($socket);
      }
    }
  }
}

sub echoes {
  my $socket = shift or return 0;
  return syswrite($socket, 'x') && IO::Select->new($socket)->can_read($PATIENCE) && sysread($socket, my $byte, 1);
}

sub use_server {
  my ($peer, $path) = @_;
  my $connect = sub { IO::Socket::INET->new(PeerAddr => $peer, Timeout => $PATIENCE) };
  my $held;
  sleep 1 until echoes($held = $connect->());
  open my $log, '>', $path or die "$path: $!\n";
  while (1) {
    syswrite $log, !echoes($held) ? "lost held\n" : !echoes($connect->()) ? "lost new\n" : "ok\n";
    select undef, undef, undef, 0.5;
  }
}

shift eq 'serve' ? serve(@ARGV) : use_server(@ARGV);
