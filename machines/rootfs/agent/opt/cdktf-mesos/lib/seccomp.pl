# Filters the system calls of a process and its children. Loaded by task-rights.pl, and by enter-task of the command `exec`.
# `perl seccomp.pl COMMAND…` runs a command under the filter.
#
# It refuses the risky calls that Docker refuses and that need no capability. Those that need one fail anyway, since a task cannot gain
# any in a user namespace. So Mesos' program can still mount the container under this filter.
# https://github.com/moby/profiles/blob/main/seccomp/default.json
package Seccomp;
use strict;
use Config;

# AUDIT_ARCH_X86_64, AUDIT_ARCH_I386 and AUDIT_ARCH_AARCH64. Each call below has its numbers in this order.
my @ARCHITECTURES = (0xc000003e, 0x40000003, 0xc00000b7);
my %REFUSED = (
  add_key => [248, 286, 217], request_key => [249, 287, 218], keyctl => [250, 288, 219],
  bpf => [321, 357, 280], perf_event_open => [298, 336, 241], userfaultfd => [323, 374, 282],
  syslog => [103, 103, 116], fanotify_init => [300, 338, 262], kcmp => [312, 349, 272],
  migrate_pages => [256, 294, 238], move_pages => [279, 317, 239], pidfd_getfd => [(438) x 3], process_madvise => [(440) x 3],
  io_uring_setup => [(425) x 3], io_uring_enter => [(426) x 3], io_uring_register => [(427) x 3],
);
my %LIMITED = (clone => [56, 120, 220], unshare => [272, 310, 97], socket => [41, 359, 198]);
my ($CLONE3, $X32_CALL, $CLONE_NEWUSER, $AF_ALG, $AF_VSOCK) = (435, 0x40000000, 0x10000000, 38, 40);

# Instructions of BPF, places in `struct seccomp_data`, and return values.
my ($LOAD, $EQUALS, $HAS_BIT, $RETURN) = (0x20, 0x15, 0x45, 0x06);
my ($NUMBER, $ARCHITECTURE, $FIRST_ARGUMENT) = (0, 4, 16);
my ($ALLOW, $EPERM, $ENOSYS) = map { instruction($RETURN, $_) } 0x7fff0000, 0x50000 | 1, 0x50000 | 38;

my ($PRCTL, $SECCOMP) = $Config{archname} =~ /^aarch64/ ? (167, 277) : (157, 317);
# Without SPEC_ALLOW, kernels before 5.16 would slow the task down.
my ($PR_SET_NO_NEW_PRIVS, $SET_MODE_FILTER, $SPEC_ALLOW) = (38, 1, 4);

# A rehearsal with only one user needs a user namespace to imitate the task's.
my $HAS_ONE_USER = do { local $/; open(my $ranges, '<', '/proc/self/uid_map'); <$ranges> =~ /\A\s*0\s+\d+\s+1\n\z/ };

sub instruction {
  my ($code, $value, $skipped) = @_;
  return pack 'SCCL', $code, 0, $skipped // 0, $value;
}

sub only_if {
  my ($test, $value, @instructions) = @_;
  return (instruction($test, $value, scalar @instructions), @instructions);
}

sub rules_of {
  my ($index) = @_;
  my $argument = instruction($LOAD, $FIRST_ARGUMENT);
  return (
    instruction($LOAD, $NUMBER),
    only_if($HAS_BIT, $X32_CALL, $ENOSYS),
    # A filter cannot read its flags. After this error, programs use clone.
    only_if($EQUALS, $CLONE3, $ENOSYS),
    (map { only_if($EQUALS, $_->[$index], $EPERM) } values %REFUSED),
    (map { only_if($EQUALS, $_->[$index], $argument, only_if($HAS_BIT, $CLONE_NEWUSER, $EPERM), $ALLOW) } @LIMITED{qw(clone unshare)}),
    only_if($EQUALS, $LIMITED{socket}[$index], $argument, map { only_if($EQUALS, $_, $EPERM) } $AF_ALG, $AF_VSOCK),
    $ALLOW,
  );
}

sub load {
  return if $HAS_ONE_USER;
  my @rules = map { only_if($EQUALS, $ARCHITECTURES[$_], rules_of($_)) } keys @ARCHITECTURES;
  my $filter = join '', instruction($LOAD, $ARCHITECTURE), @rules, $ENOSYS;
  my $program = pack 'S x6 P', length($filter) / 8, $filter;
  syscall($PRCTL, $PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && syscall($SECCOMP, $SET_MODE_FILTER, $SPEC_ALLOW, $program) == 0
    or die "cannot filter system calls: $!; to run without the filter, set seccomp: false, or security_opt: [seccomp=unconfined] in a Compose file\n";
}

if (!caller) {
  load();
  exec { $ARGV[0] } @ARGV or die "starting the task: cannot run $ARGV[0]: $!\n";
}

1;
