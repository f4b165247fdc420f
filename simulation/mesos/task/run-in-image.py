"""Runs a task's program in its image, as the last steps of the real `mesos-containerizer launch` do: root, folder, user, rights, program.

Like that, it reads the task from --launch_info or a variable. Images may have no shell, and none of the programs that this needs.
https://github.com/apache/mesos/blob/1.11.0/src/slave/containerizer/mesos/launch.cpp
"""

import ctypes
import errno
import json
import os
import pwd
import resource
import signal
import sys
import warnings  # noqa: F401 # for os.execvpe, which would look for it in the image

# Of Linux, by their numbers: https://github.com/torvalds/linux/blob/v6.12/include/uapi/linux/capability.h
CAPABILITIES = """CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE
NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE
SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM
BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE""".split()
# https://github.com/torvalds/linux/blob/v6.12/include/uapi/asm-generic/resource.h
RLIMITS = "CPU FSIZE DATA STACK CORE RSS NPROC NOFILE MEMLOCK AS LOCKS SIGPENDING MSGQUEUE NICE RTPRIO RTTIME".split()
PR_SET_KEEPCAPS, PR_CAPBSET_READ, PR_CAPBSET_DROP, PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE = 8, 23, 24, 47, 2
VERSION_3 = 0x20080522
CLONE_NEWUSER = 0x10000000

libc = ctypes.CDLL(None, use_errno=True)


def call(function, *arguments):
    if function(*arguments) < 0:
        error = ctypes.get_errno()
        sys.exit(f"Failed to set process capabilities: {os.strerror(error)}")


def numbers_of(info):
    return {CAPABILITIES.index(name) for name in info.get("capabilities", [])}


def sets():
    """Reads the effective, permitted and inheritable capabilities."""
    words = (ctypes.c_uint32 * 6)()
    call(libc.capget, (ctypes.c_uint32 * 2)(VERSION_3, 0), words)
    return [words[index] | words[index + 3] << 32 for index in range(3)]


def set_sets(*masks):
    words = [mask & 0xFFFFFFFF for mask in masks] + [mask >> 32 for mask in masks]
    call(libc.capset, (ctypes.c_uint32 * 2)(VERSION_3, 0), (ctypes.c_uint32 * 6)(*words))


def mask_of(numbers):
    return sum(1 << number for number in numbers)


def limit_rights(task):
    effective, permitted, _ = sets()
    # a change of the user has cleared it, and the next step needs it
    set_sets(effective | mask_of([CAPABILITIES.index("SETPCAP")]), permitted, 0)
    ambient = numbers_of(task.get("effective_capabilities", {}))
    if "effective_capabilities" in task:
        effective = permitted = mask_of(ambient)
    bounding = numbers_of(task["bounding_capabilities"]) if "bounding_capabilities" in task else ambient
    for number in range(64):
        if number not in bounding and libc.prctl(PR_CAPBSET_READ, number, 0, 0, 0) == 1:
            call(libc.prctl, PR_CAPBSET_DROP, number, 0, 0, 0)
    set_sets(effective, permitted, mask_of(bounding))
    for number in ambient:
        call(libc.prctl, PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, number, 0, 0)


def set_limit(limit):
    """Sets a limit, or the highest that this computer allows: a rehearsal may lack the right to raise it."""
    kind = RLIMITS.index(limit["type"][len("RLMT_") :])
    wanted = (limit["soft"], limit["hard"])
    try:
        resource.setrlimit(kind, wanted)
    except ValueError:
        most = resource.getrlimit(kind)[1]
        resource.setrlimit(kind, [value if 0 <= value < most else most for value in wanted])


def find(program, folder):
    """A program in the working directory comes before those in PATH, and so does a folder."""
    here = os.path.join(folder, program)
    return here if os.access(here, os.X_OK) else program


def has_one_user():
    """Whether this is a rehearsal in a user namespace without subordinate ids."""
    with open("/proc/self/uid_map") as ranges:
        return ranges.read().split()[2:] == ["1"]


def appear_as(user):
    """Gives the only user that there is another number. All files then belong to it."""
    # its capabilities will not count in this network
    write("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0")
    call(libc.unshare, CLONE_NEWUSER)
    write("/proc/self/uid_map", f"{user.pw_uid} 0 1")
    write("/proc/self/gid_map", f"{user.pw_gid} 0 1")


def write(name, text):
    with open(name, "w") as file:
        file.write(text)


def main():
    given = [argument.partition("=")[2] for argument in sys.argv if argument.startswith("--launch_info=")]
    task = json.loads(given[-1] if given else os.environ["MESOS_CONTAINERIZER_LAUNCH_INFO"])
    # Python, and the shell that has started this, ignore some signals, and the program would inherit that
    for ignored in (signal.SIGPIPE, signal.SIGXFSZ, signal.SIGINT, signal.SIGQUIT):
        signal.signal(ignored, signal.SIG_DFL)
    has_rights = "effective_capabilities" in task or "bounding_capabilities" in task
    # the machine's list of users, before its root is left
    user = pwd.getpwnam(task.get("user", "root"))
    groups = os.getgrouplist(user.pw_name, user.pw_gid)
    folder = task["working_directory"]

    for limit in task.get("rlimits", {}).get("rlimits", []):
        set_limit(limit)
    changes_user = user.pw_uid != os.geteuid()
    if changes_user and has_one_user():
        changes_user = False
        # a simulated image does not mind, and exec cannot follow into another user namespace
        if task.get("image_kind") == "whole":
            appear_as(user)

    os.chroot(task.get("rootfs", "/"))
    os.makedirs(folder, exist_ok=True)
    os.chdir(folder)
    if changes_user:
        if has_rights:
            call(libc.prctl, PR_SET_KEEPCAPS, 1, 0, 0, 0)
        os.setgroups(groups)
        os.setgid(user.pw_gid)
        os.setuid(user.pw_uid)
    if has_rights:
        limit_rights(task)

    command = task["command"]
    argv = ["sh", "-c", command["value"]] if command["shell"] else command["arguments"]
    program = "/bin/sh" if command["shell"] else find(command["value"], folder)
    variables = {variable["name"]: variable["value"] for variable in task["environment"]["variables"]}
    try:
        os.execvpe(program, argv, variables)
    except OSError as error:
        if error.errno == errno.ENOEXEC:
            os.execve("/bin/sh", ["sh", program, *argv[1:]], variables)
        sys.exit(f"Failed to execute command: {error.strerror}")


main()
