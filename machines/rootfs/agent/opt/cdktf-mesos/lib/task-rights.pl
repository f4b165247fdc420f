# Reads how a task runs, and gives the same rights to a process beside it. Loaded by check-task, task-init and task-namespaces.pl.
use strict;
use Config;
require(__FILE__ =~ s{[^/]*$}{seccomp.pl}r);

my %CALLS = (
  x86_64 => { setns => 308, prctl => 157, capget => 125, capset => 126, setgroups => 116, setresuid => 117, setresgid => 119,
    memfd_create => 319, unshare => 272, mount => 165, setsid => 112 },
  aarch64 => { setns => 268, prctl => 167, capget => 90, capset => 91, setgroups => 159, setresuid => 147, setresgid => 149,
    memfd_create => 279, unshare => 97, mount => 40, setsid => 157 },
);
my $CALL = $CALLS{ $Config{archname} =~ s/-.*//r } or fail('the agent must have x86_64 or aarch64');
my ($PR_SET_DUMPABLE, $PR_CAPBSET_READ, $PR_CAPBSET_DROP, $PR_SET_NO_NEW_PRIVS, $CAPABILITY_VERSION) = (4, 23, 24, 38, 0x20080522);

sub fail {
  print STDERR "$_[0]\n";
  exit($_[1] // 1);
}

# Makes a system call, which must succeed. Numbers are passed as they are, and texts as pointers.
sub call {
  my ($name, @arguments) = @_;
  my $result = syscall($CALL->{$name}, @arguments, (0) x (5 - @arguments));
  return $result >= 0 ? $result : fail("entering the container: $name failed: $!");
}

sub content {
  open(my $file, '<', $_[0]) or return '';
  local $/;
  return <$file> // '';
}

# The content of a file that start.js or supervise-task has written.
sub state_of {
  return content("/run/cdktf-mesos-task/$_[0]");
}

# The entries of `settingsFile` in machines/agent/start/supervision.ts.
sub read_settings {
  my %how = map { $_ => [] } qw(check words variables);
  for (split /\0/, state_of('settings')) {
    my ($key, $value) = split /=/, $_, 2;
    if (ref $how{$key}) { push @{ $how{$key} }, $value } else { $how{$key} = $value }
  }
  $how{root} or fail('entering the container: its settings are missing');
  # The machine of a rehearsal may have only one user.
  $how{uid} = 0 if content('/proc/self/uid_map') =~ /\A\s*0\s+\d+\s+1\n\z/;
  return %how;
}

sub take_rights {
  my %how = @_;
  my ($uid, $gid, $groups, $capabilities) = @how{qw(uid gid groups capabilities)};
  my ($kept, @groups) = (0, split ' ', $groups);
  $kept |= 1 << $_ for split ' ', $capabilities;
  for (my $bit = 0; syscall($CALL->{prctl}, $PR_CAPBSET_READ, $bit, 0, 0, 0) >= 0; $bit++) {
    call('prctl', $PR_CAPBSET_DROP, $bit) if !($kept >> $bit & 1);
  }
  if ($uid > 0) {
    call('setgroups', scalar @groups, pack('L*', @groups));
    call('setresgid', (0 + $gid) x 3);
    call('setresuid', (0 + $uid) x 3);
  }
  # The task must not trace this process, or read its memory.
  call('prctl', $PR_SET_DUMPABLE, 0);
  call('prctl', $PR_SET_NO_NEW_PRIVS, 1);
  my ($header, $sets) = (pack('L2', $CAPABILITY_VERSION, 0), "\0" x 24);
  syscall($CALL->{capget}, $header, $sets) == 0 or fail("entering the container: capget failed: $!");
  my ($low, $high) = (unpack 'L6', $sets)[1, 4];
  ($low, $high) = $uid > 0 ? (0, 0) : ($low & $kept, $high & $kept >> 32);
  call('capset', $header, pack('L6', $low, $low, 0, $high, $high, 0));
  Seccomp::load() if $how{seccomp};
}

1;
