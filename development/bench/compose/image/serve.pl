# A web server that answers with its version. It writes the body of each POST into /data, and /store/served lists those.
# Busybox's httpd queues only 9 connections, so it would delay held requests. The image has no Perl modules.
my ($AF_INET, $SOCK_STREAM, $SOL_SOCKET, $SO_REUSEADDR) = (2, 1, 1, 2);

sub contents {
  open(my $file, "<", $_[0]) or return "";
  return join "", <$file>;
}

my $version = join " ", contents("/app/source"), $ENV{SETTING}, contents("/proc/sys/kernel/random/uuid");

sub serve {
  my ($client) = @_;
  my $head = do { local $/ = "\r\n\r\n"; <$client> } or return;
  if ($head =~ /^POST .*^content-length: (\d+)/ims) {
    read($client, my $body, $1) or return;
    open(my $file, ">>", "/data/served") or die "/data/served: $!";
    syswrite $file, "$body\n";
  }
  my $text = $head =~ m{^GET /store/served } ? contents("/data/served") : $version;
  print $client "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: ", length $text, "\r\n\r\n", $text;
}

$SIG{TERM} = sub { exit };
$SIG{CHLD} = "IGNORE";
socket(my $server, $AF_INET, $SOCK_STREAM, 0) or die "socket: $!";
setsockopt $server, $SOL_SOCKET, $SO_REUSEADDR, 1;
bind($server, pack "S n x12", $AF_INET, 8080) and listen($server, 1024) or die "port 8080: $!";
syswrite STDOUT, "listening\n";
while (1) {
  accept(my $client, $server) or next;
  next if fork // die "fork: $!";
  serve($client);
  exit;
}
