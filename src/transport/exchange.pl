# Injects Ethernet frames into Open vSwitch and captures the answers, with the modules of Debian's perl-base. Each argument
# is one request:
#
#   BRIDGE IN-PORT ACTION FRAME SIZE COPIES LINK PATTERN
#
# FRAME is hexadecimal, and is padded to SIZE bytes. An answer is a frame on LINK (`*` for any) whose hexadecimal form
# matches PATTERN, which captures a MAC address. The COPIES of a request are sent again, up to three times, until all are
# answered. With 0 copies, it is sent once and needs no answer. Requests for any link go to a physical network, and are
# paced: a switch with ARP inspection disables a port at 15 packets a second. Prints a line for each request, with tabs:
#
#   answers  MOST-IN-ONE-ROUND  MAC,…  FLOW-THAT-DROPS-IT (`?` if it was not traced)  `diverted`
#
# An answer from a physical network counts only if it has entered BRIDGE. Otherwise the request is `diverted`.
use strict;
use warnings;
use Socket;

use constant { AF_PACKET => 17, ALL_PROTOCOLS => unpack('S', pack 'n', 3), ATTACH_FILTER => 26, RCVBUF_FORCE => 33 };
use constant { ROUNDS => 3, MOST_TRACES => 50, PACED_PER_SECOND => 10 };

$| = 1;

sub open_capture {
  socket my $socket, AF_PACKET, SOCK_RAW, ALL_PROTOCOLS or die "cannot capture packets: $!\n";
  my ($half, $byte, $equals, $return) = (0x28, 0x30, 0x15, 0x06);
  my @filter = (    # classic BPF
    [$half, 0, 0, 12],
    [$equals, 0, 2, 0x0806], [$half, 0, 0, 20], [$equals, 10, 11, 2],    # an ARP reply
    [$equals, 0, 4, 0x86dd], [$byte, 0, 0, 54], [$equals, 7, 0, 136],    # a neighbour advertisement
    [$half, 0, 0, 58], [$equals, 5, 6, 0x6b6e],                          # an IPv6 echo with kiln's identifier
    [$equals, 0, 5, 0x0800], [$half, 0, 0, 36], [$equals, 2, 0, 68],     # to a DHCP client
    [$half, 0, 0, 38], [$equals, 0, 1, 0x6b6e],                          # the same for IPv4
    [$return, 0, 0, 128], [$return, 0, 0, 0]);
  my $program = join '', map { pack 'SCCL', @$_ } @filter;
  setsockopt $socket, SOL_SOCKET, ATTACH_FILTER, pack 'S x![P] P', scalar @filter, $program or die "cannot filter packets: $!\n";
  setsockopt $socket, SOL_SOCKET, RCVBUF_FORCE, 16 << 20;
  return $socket;
}

sub inject {
  my %lines;
  for (@_) {
    my $frame = $_->{frame} . '00' x ($_->{size} - length($_->{frame}) / 2);
    $lines{$_->{bridge}} .= "packet-out in_port=$_->{in_port} packet=$frame actions=$_->{action}\n" x ($_->{copies} || 1);
  }
  for my $bridge (sort keys %lines) {
    open my $ofctl, '|-', qw(ovs-ofctl -t 10 -O), 'OpenFlow14,OpenFlow15', 'bundle', $bridge, '-'
      or die "cannot run ovs-ofctl: $!\n";
    print $ofctl $lines{$bridge};
    close $ofctl or die "cannot send packets through $bridge\n";
  }
}

# Removes the requests for one second from the list.
sub next_batch {
  my ($waiting) = @_;
  my ($frames, @batch) = (0);
  while (my $request = $waiting->[0]) {
    $frames += $request->{copies} || 1 if $request->{link} eq '*';
    last if @batch && $frames > PACED_PER_SECOND;
    push @batch, shift @$waiting;
  }
  return @batch;
}

# Waits for a second. After the last batch, it ends when no answer is missing.
sub collect {
  my ($socket, $by_link, $is_last, @sent) = @_;
  my $missing = grep { $_->{most} < $_->{copies} } @sent;
  my $grace = grep({ !$_->{copies} } @sent) ? 0.3 : 0;
  my $left = 1;
  vec(my $wanted = '', fileno $socket, 1) = 1;
  for (my $end = time + 3; time < $end;) {
    $left = $grace if $is_last && !$missing && $left > $grace;
    (my $found, $left) = select my $ready = $wanted, undef, undef, $left;
    return if $found < 1;
    my $from = recv($socket, my $frame, 128, 0) // next;
    my ($index, $text) = (unpack('x4 i', $from), unpack 'H*', $frame);
    for my $request (map { @{$by_link->{$_} // []} } $index, '*') {
      my ($mac) = $text =~ $request->{pattern} or next;
      $request->{macs}{$mac} = 1;
      $request->{senders}{substr $text, 12, 12} = 1;
      # One frame may pass several links, such as a bond and its member.
      my $count = ++$request->{counts}{$index};
      next if $count <= $request->{most};
      $request->{most} = $count;
      --$missing if $count == $request->{copies};
    }
  }
}

sub dropping_flow {
  my ($request) = @_;
  open my $trace, '-|', qw(ovs-appctl -T 5 ofproto/trace), $request->{bridge}, "in_port=$request->{in_port}", $request->{frame}
    or return '';
  my ($flow, $is_dropped, $is_for_controller) = ('', 0, 0);
  while (<$trace>) {
    $flow = "table $1: $2" if /^\s*(\d+)\. (.*)/;
    # An ACL that logs (opcode 7) or rejects (22) also sends the packet to ovn-controller.
    $is_for_controller = 1 if /^\s*controller\(userdata=00\.00\.00\.(?!07|16)/;
    my ($actions) = /^Datapath actions: (.*)/ or next;
    1 while $actions =~ s/\([^()]*\)//g;
    $is_dropped = !$is_for_controller && $actions !~ /\b(\d+|recirc|clone|tnl_push|check_pkt_len)\b/;
  }
  return $is_dropped ? $flow : '';
}

# A flow that hands packets to an interface or to another logical switch or router, or ''.
my %delivering;
sub delivering_flow {
  my ($bridge) = @_;
  return $delivering{$bridge} //= do {
    my $found = '';
    if (open my $flows, '-|', qw(ovs-ofctl -t 10 -O OpenFlow15 --no-stats dump-flows), $bridge) {
      while (<$flows>) { $found = $1, last if /(table=.*reg15=.* actions=(?:output:|clone\(ct_clear))/ }
    }
    $found;
  };
}

# The senders that a bridge has learned during this run, as "VLAN MAC". A cached flow delays the refresh of an entry.
sub recent_senders {
  my ($bridge) = @_;
  my @lines = qx(ovs-appctl -T 5 fdb/show $bridge);
  die "cannot read the MAC table of $bridge\n" if $?;
  my @entries = map { [split] } @lines[1 .. $#lines];
  return {map { ("$_->[1] " . $_->[2] =~ tr/://dr => 1) } grep { $_->[3] eq 'static' || $_->[3] <= time - $^T + 12 } @entries};
}

sub learns_all_senders {
  my ($bridge) = @_;
  my @flows = qx(ovs-ofctl -t 5 -O OpenFlow14,OpenFlow15 --no-stats dump-flows $bridge);
  return @flows == 1 && $flows[0] =~ /actions=NORMAL$/ && qx(ovs-vsctl -t 5 get Bridge $bridge flood_vlans) eq "[]\n";
}

# A capture also sees the frames that a VLAN link or an ingress filter of the host then keeps from Open vSwitch.
sub discard_diverted {
  my @open = grep { $_->{link} eq '*' && $_->{copies} && $_->{most} } @_;
  for my $pause (0, 0.3, 1) {
    return if !@open;
    select undef, undef, undef, $pause;
    my %learned;
    @open = grep {
      my $vlan = $_->{frame} =~ /^.{24}8100.(...)/ ? hex $1 : 0;
      my $known = $learned{$_->{bridge}} //= recent_senders($_->{bridge});
      !grep { $known->{"$vlan $_"} } keys %{$_->{senders}};
    } @open;
  }
  my %learns;
  @$_{qw(most macs diverted)} = (0, {}, 'diverted') for grep { $learns{$_->{bridge}} //= learns_all_senders($_->{bridge}) } @open;
}

my %index_of = ('*' => '*', map { /^(\d+): ([^:@]+)/ ? ($2 => $1) : () } qx(ip -o link));
my (@requests, %by_link);
for (@ARGV) {
  my %request = (most => 0, macs => {});
  @request{qw(bridge in_port action frame size copies link pattern)} = split ' ';
  $request{pattern} = qr/^$request{pattern}/;
  push @requests, \%request;
  push @{$by_link{$index_of{$request{link}} // 'none'}}, \%request;
}

my $socket = open_capture();
my @open = @requests;
for (1 .. ROUNDS) {
  $_->{counts} = {} for @open;
  for (my @waiting = @open; @waiting;) {
    inject(next_batch(\@waiting));
    print "sent\n";    # kiln gives up on a host that prints nothing
    collect($socket, \%by_link, !@waiting, @open);
  }
  @open = grep { $_->{most} < $_->{copies} } @open or last;
}
discard_diverted(@requests);
my $traces = 0;
for my $request (@requests) {
  my $flow = $request->{most} || !$request->{copies} || $request->{action} ne 'table' ? '' : $traces++ < MOST_TRACES ? dropping_flow($request) : '?';
  print join("\t", 'answers', $request->{most}, join(',', sort keys %{$request->{macs}}), $flow, $request->{diverted} // '',
    $flow =~ /cookie 0x/ ? delivering_flow($request->{bridge}) : ()), "\n";
}
