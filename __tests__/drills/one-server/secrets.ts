import { runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { PASSWORD } from "./declared";
import type { ServerStack } from "./server-stack";

const WRAPPER = "/opt/cdktf-mesos/images/bin/mesos-containerizer";
const SAVED = "/var/tmp/drill-secrets";

/** The arguments of a start last too briefly for `ps`, so the wrapper saves its own. */
const SAVE_STARTS = `mkdir ${SAVED} && cp -p ${WRAPPER} ${SAVED}/wrapper && sed -i '1a echo "$*" >>${SAVED}/starts' ${WRAPPER}`;
const AS_NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups";
const ARGUMENTS = `${AS_NOBODY} cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n'`;
const RECORDS = `find /run/mesos /var/lib/mesos/agent/meta -type f -exec ${AS_NOBODY} cat {} + 2>/dev/null || true`;

/** The first runs its image's command, and the second its own. Mesos passes their secrets in different ways. */
const SERVICES = ["blog-wordpress", "hello"];

/** @throws Error if another account can read a task's password in the arguments of processes, or in Mesos' records */
export async function checkHiddenSecrets(stack: ServerStack): Promise<void> {
  const run = (script: string) => runScript(stack.server.machine, script);
  await run(SAVE_STARTS);
  try {
    for (const service of SERVICES) await stack.run(["restart", service]);
    await stack.cluster.untilHealthy();

    const visible = await run(`${ARGUMENTS}; cat ${SAVED}/starts; ${RECORDS}`);
    requireText("the saved starts", visible, /--launch_info=.*WORDPRESS_DB_PASSWORD/);
    expect(flagsWithPassword(visible)).toEqual([]);
    const variables = await stack.run(["exec", "hello", "/bin/busybox", "env"]);
    requireText("the password", variables, new RegExp(`^PASSWORD=${PASSWORD}`, "m"));
  } finally {
    await run(`mv ${SAVED}/wrapper ${WRAPPER} && rm -r ${SAVED}`);
  }
}

/** The flag with JSON in each line that has the password, plain or in base64. */
function flagsWithPassword(text: string): string[] {
  const forms = [PASSWORD, Buffer.from(PASSWORD).toString("base64")];
  const lines = text.split("\n").filter((line) => forms.some((form) => line.includes(form)));
  return [...new Set(lines.map((line) => /--\w+(?==\{)/.exec(line)?.[0] ?? line))].sort();
}
