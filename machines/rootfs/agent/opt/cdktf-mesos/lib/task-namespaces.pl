# Gives a task process ids of its own, with a /proc and a process 1. Loaded by supervise-task and run-attached.
#
# Under Mesos, process 1 is the `mesos-containerizer launch` that waits for the executor. It has all rights and the agent's files, so it
# must stay closed to the task. https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/launch.cpp
use strict;
require(__FILE__ =~ s{[^/]*$}{task-rights.pl}r);

my $INIT = __FILE__ =~ s{[^/]*$}{../images/bin/task-init}r;
my ($NEW_MOUNTS, $NEW_CGROUP, $NEW_IPC, $NEW_PIDS) = (0x20000, 0x2000000, 0x8000000, 0x20000000);
my ($READ_ONLY, $NOSUID, $NODEV, $NOEXEC, $REMOUNT, $BIND, $RECURSIVE, $PRIVATE) = (1, 2, 4, 8, 32, 0x1000, 0x4000, 0x40000);
my $F_SETFD = 2;

# As in https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/isolators/filesystem/linux.cpp
my @PROTECTED = qw(bus fs irq sys sysrq-trigger);
my @HIDDEN = qw(acpi asound kcore keys key-users latency_stats sched_debug scsi timer_list timer_stats);

sub new_process {
  return fork // fail("starting the task: no process: $!");
}

sub make_read_only {
  my ($path, $flags) = @_;
  call('mount', $path, $path, 0, $BIND);
  call('mount', 0, $path, 0, $REMOUNT | $BIND | $READ_ONLY | $NOSUID | $NODEV | $flags);
}

# Only a process that has one of the new ids can do this.
sub mount_proc {
  my $proc = "$_[0]/proc";
  fail('starting the task: /proc must be a folder in the image, got a link') if -l $proc;
  call('mount', 'proc', $proc, 'proc', $NOSUID | $NODEV | $NOEXEC);
  make_read_only($_, $NOEXEC) for grep { -e } map { "$proc/$_" } @PROTECTED;
  call('mount', -d $_ ? ('tmpfs', $_, 'tmpfs', $READ_ONLY) : ('/dev/null', $_, 0, $BIND)) for grep { -e } map { "$proc/$_" } @HIDDEN;
}

# Returns the id of task-init once that has given up its rights, and has closed its end of the pipe.
sub start_init {
  my ($stdout, $stderr, %how) = @_;
  pipe(my $answer, my $ready) or fail("starting the task: no pipe: $!");
  if (my $init = new_process()) {
    close $ready;
    readline $answer or fail('starting the task: its process 1 has failed');
    return $init;
  }
  mount_proc($how{root});
  # The task can open the agent's Perl as /proc/1/exe.
  make_read_only($^X, 0);
  fcntl($_, $F_SETFD, 0) for $ready, $stdout, $stderr;
  # A new program has nothing of the executor in its memory. The task's variables must not steer it, so it only gets space for them.
  %ENV = (R => ' ' x (length(join "\0", @{ $how{variables} }) - length 'R='));
  exec $^X, $INIT, map { fileno $_ } $ready, $stdout, $stderr or fail("starting the task: cannot run $INIT: $!");
}

# Like fork, for the main process: fork_isolated STDOUT STDERR. The parent also gets the id of the init, if there is one.
#
# Both are children of the caller, which thus learns exactly how the task has ended. All three share the new mounts, from which Mesos'
# program removes the agent's files before the task starts.
sub fork_isolated {
  my %how = read_settings();
  call('unshare', $NEW_MOUNTS | $NEW_CGROUP | $NEW_IPC | $NEW_PIDS);
  call('mount', 0, '/', 0, $RECURSIVE | $PRIVATE);
  my @init = $how{init} eq 'none' ? () : start_init(@_, %how);
  my $main = new_process();
  return ($main, @init) if $main;
  mount_proc($how{root}) if !@init;
  return 0;
}

1;
