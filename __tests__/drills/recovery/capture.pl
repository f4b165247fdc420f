# Prints "ready", and then every packet of a machine's network card, until it gets a signal.
use strict;
use warnings;

my ($AF_PACKET, $SOCK_RAW, $ALL_PROTOCOLS) = (17, 3, 3);
open(my $file, '<', '/sys/class/net/eth0/ifindex') or die "cannot find eth0: $!\n";
socket(my $socket, $AF_PACKET, $SOCK_RAW, 0) or die "cannot open a socket: $!\n";
bind($socket, pack('S n i x12', $AF_PACKET, $ALL_PROTOCOLS, scalar <$file>)) or die "cannot listen on eth0: $!\n";
syswrite(STDOUT, "ready\n");
while (sysread($socket, my $packet, 1 << 17)) { syswrite(STDOUT, $packet) }
