import { type Scene, until } from "../scene";
import { compose } from "../sides/side";
import { inside, mark, story, works } from "./probe";

/** The things that images and their entrypoints rely on, in a service that sets nothing. */
export const DEFAULTS: Scene = [
  { what: "the user", look: inside("plain", "id; pwd; umask; echo $HOME; gosu app id") },
  { what: "the standard input", look: inside("plain", "timeout 5 cat; echo $?") },
  {
    what: "blocked and ignored signals",
    look: inside("plain", "grep -E '^Sig(Blk|Ign)' /proc/$PPID/status"),
  },
  {
    what: "the filter of system calls",
    look: inside("plain", "grep Seccomp: /proc/$PPID/status; ! unshare --user true"),
  },
  { what: "the marker of Docker", look: works("plain", "test -e /.dockerenv") },
  {
    what: "the devices",
    look: inside("plain", "stat -Lc '%n %F' /dev/{null,zero,full,random,urandom,tty,ptmx,fd,shm}"),
  },
  {
    what: "HOSTNAME",
    look: works(
      "plain",
      '[[ $(printenv HOSTNAME) == $(hostname) ]] && busybox wget -O- "http://$HOSTNAME:8000"',
    ),
  },
  {
    what: "a line added to /etc/hosts",
    look: inside("plain", "echo 192.0.2.6 extra >>/etc/hosts && getent hosts extra | sort -u"),
  },
  {
    what: "port 80 after gosu",
    look: works("plain", `gosu app python3 -c 'import socket; socket.socket().bind(("", 80))'`),
  },
  { what: "ping", look: works("plain", "ping -c1 127.0.0.1") },
  { what: "ping to a sibling", look: works("plain", "cp /usr/bin/ping /tmp && /tmp/ping -c1 -W5 hub") },
  {
    what: "setcap",
    look: works("plain", "cp /bin/true /tmp && setcap cap_net_bind_service=+ep /tmp/true && /tmp/true"),
  },
  {
    what: "a terminal of sshd",
    look: inside(
      "plain",
      "/usr/sbin/sshd; sleep 2; gosu app ssh -qtt -o StrictHostKeyChecking=no 127.0.0.1 'test -t 0 && echo terminal'",
    ),
  },
  {
    what: "the private addresses of two replicas",
    look: inside("plain", "getent hosts web | grep -cE '^(10|172.(1[6-9]|2.|3[01])|192.168)[.]'"),
  },
  {
    what: "the host names of two replicas",
    look: inside(
      "plain",
      `for address in $(getent hosts web | cut -d' ' -f1); do
        busybox wget -qO- --post-data hostname http://$address:8000/sh
      done | sort -u | wc -l`,
    ),
  },
  {
    what: "the log, after writes to process 1 and to the standard error",
    look: async (side) => {
      await inside("plain", "echo to-process-1 >/proc/1/fd/1 && echo to-stderr >/proc/$PPID/fd/2")(side);
      return compose("logs --no-log-prefix plain | sort -u")(side);
    },
  },
  mark,
  {
    what: "kill -HUP 1",
    look: async (side) => {
      await inside("plain", "kill -HUP 1")(side);
      return until("the signal", async () => (await story("plain")(side)).join(), 30);
    },
  },
  {
    what: "whether the program is process 1",
    look: works("plain", "((PPID == 1))"),
    deliberate: ["init-process", "fails"],
  },
  { what: "sudo", look: works("plain", "gosu app sudo -n true"), deliberate: ["no-new-privileges", "fails"] },
  {
    what: "a user's crontab",
    look: works("plain", "echo '* * * * * true' | gosu app crontab -"),
    deliberate: ["no-new-privileges", "fails"],
  },
  {
    what: "the ping of BusyBox",
    look: works("plain", "busybox ping -c1 127.0.0.1"),
    deliberate: ["no-raw-packets", "fails"],
  },
  {
    what: "whether a name has the address of its container",
    look: async (side) =>
      works("hub", `getent hosts plain | grep -w ${await inside("plain", "hostname -i")(side)}`)(side),
    deliberate: ["translated-addresses", "fails"],
  },
  {
    what: "whether memory is limited",
    look: async (side) => (await side.sizes("plain")).limitBytes > 0,
    deliberate: ["memory-limit", true],
  },
];
