import { execFileSync } from "node:child_process";
import { runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { PASSWORD } from "./declared";
import type { ServerStack } from "./server-stack";

const WRAPPER = "/opt/cdktf-mesos/images/bin/mesos-containerizer";
const UPLOAD = "/var/tmp/drill-upload";

/** The arguments of a start last too briefly for `ps`, so the wrapper saves its own. */
const SAVE_STARTS = `: >${UPLOAD}/starts; sed -i '1a echo "$*" >>${UPLOAD}/starts' ${WRAPPER}`;
/** The wrapper of 0.4.0 lacks the check that Compose services have since `V11`. */
const CHECK_PORT = `sed -i '1a [[ $1 != check-port ]] || exec env -i PATH=/usr/bin:/bin ${UPLOAD}/images/bin/"$@"' ${WRAPPER}.old`;
const AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups";
const ARGUMENTS = `${AS_NOBODY} cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n'`;
const RECORDS = `find /run/mesos /var/lib/mesos/agent/meta -type f -exec ${AS_NOBODY} cat {} + 2>/dev/null || true`;

/** The first runs its image's command, and the second its own. Mesos passes their secrets in different ways. */
const SERVICES = ["blog-wordpress", "hello"];

/** @throws Error unless 0.4.0 shows a password to every account, and neither running nor new tasks do so after the host's repair */
export async function checkHiddenSecrets(stack: ServerStack): Promise<void> {
  const run = (script: string, ...args: string[]) => runScript(stack.server.machine, script, ...args);
  const leaks = async () => flagsWithPassword(await run(`${ARGUMENTS}; cat ${UPLOAD}/starts; ${RECORDS}`));
  const repair = () => run(`${UPLOAD}/bin/repair-host`);
  const restart = async () => {
    for (const service of SERVICES) await stack.run(["restart", service]);
    await stack.cluster.untilHealthy();
  };
  const checkExec = async () =>
    requireText(
      "the password",
      await stack.run(["exec", "hello", "/bin/busybox", "env"]),
      new RegExp(`^PASSWORD=${PASSWORD}`, "m"),
    );
  const released = execFileSync("git", ["show", `ba7bb509:lib/machine/rootfs/agent${WRAPPER}`], {
    cwd: __dirname,
    encoding: "utf8",
  });

  await run(`mkdir ${UPLOAD} && cp -r /opt/cdktf-mesos/{bin,lib,images} ${UPLOAD}`);
  try {
    await run(
      `printf %s "$1" >${WRAPPER}.old; ${CHECK_PORT}; chmod 755 ${WRAPPER}.old; mv ${WRAPPER}{.old,}; ${SAVE_STARTS}`,
      released,
    );
    await restart();
    expect(await leaks()).toEqual(["--launch_info", "--task_command", "--task_environment"]);

    await stack.cluster.whileTasksGoOn(repair);
    await run(SAVE_STARTS);
    expect(await leaks()).toEqual([]);
    await checkExec();

    await restart();
    requireText(
      "the saved starts",
      await run(`cat ${UPLOAD}/starts`),
      /--launch_info=.*WORDPRESS_DB_PASSWORD/,
    );
    expect(await leaks()).toEqual([]);
    await checkExec();
  } finally {
    await repair();
    await run(`rm -r ${UPLOAD}`);
  }
}

/** The flag with JSON in each line that has the password, plain or in base64. */
function flagsWithPassword(text: string): string[] {
  const forms = [PASSWORD, Buffer.from(PASSWORD).toString("base64")];
  const lines = text.split("\n").filter((line) => forms.some((form) => line.includes(form)));
  return [...new Set(lines.map((line) => /--\w+(?==\{)/.exec(line)?.[0] ?? line))].sort();
}
