import { randomUUID } from "node:crypto";
import { within } from "../../../simulation/lab/within";
import { requireText } from "../require-text";
import type { ContainerStack } from "./container-stack";
import { CHECK_FILE, PID_FILE } from "./declared";

/** The folder in /proc of a task's main process, for Bash. */
const MAIN = `/proc/$(<${PID_FILE})`;

/** Number of requests whose lines the log must have. */
const REQUESTS = 100;

/** The main processes and their health checks have the image's user and variables, and the right folder. */
export async function checkProcesses(stack: ContainerStack): Promise<void> {
  const script = `echo "$(stat -c %U ${MAIN}) $(readlink ${MAIN}/cwd) $IMAGE_VARIABLE"; cat ${CHECK_FILE}`;
  requireText("nginx and its check", await stack.exec("web", script), "nginx / set\nnginx / set");
  requireText("Redis and its check", await stack.exec("db", script), "redis /task set\nredis /task set");
  requireText("`status`", await stack.sockShop("status"), /^7 of 7 replicas are healthy$/m);
}

/** The process of nginx has the declared limits, and Mesos has its memory limit beside the reservation. */
export async function checkLimits(stack: ContainerStack): Promise<void> {
  const script = `cat ${MAIN}/{limits,status}; df -m --output=size,target /dev/shm /var/cache/nginx`;
  const output = await stack.exec(
    "web",
    `${script}; echo "memory.max=$(cat /sys/fs/cgroup/memory.max 2>&-)"`,
  );
  requireText("the ulimits", output, /^Max open files +1000 +2000 /m);
  requireText("the capabilities", output, /^CapEff:\s0+400\nCapBnd:\s0+400$/m);
  requireText("the sizes", output, /^ *16 \/dev\/shm\n *8 \/var\/cache\/nginx$/m);
  const { resources, limits } = await stack.cluster.taskOf("web");
  requireText("the memory in Mesos", `${resources?.mem} to ${limits?.mem}`, "128 to 512");
  const [, bytes] = /^memory\.max=(\d+)$/m.exec(output) ?? [];
  if (bytes === undefined)
    stack.print(
      "Mesos has the memory limit, but this host has no memory controller in cgroup v2 to enforce it",
    );
  // Mesos adds 32 MiB for the executor.
  else if (Math.abs(Number(bytes) / 2 ** 20 - 512) > 32)
    throw new Error(`the task must see a limit of about 512 MiB, got ${bytes} bytes`);
}

/** `logs` has each request once, also those before a process has opened the links anew with `>`. */
export async function checkLogs(stack: ContainerStack): Promise<void> {
  const mark = randomUUID();
  const paths = Array.from({ length: REQUESTS }, (_, index) => `/${mark}-${index}`);
  for (const path of paths) await stack.get(path, 404);
  const reopened = await stack.exec("web", `echo reopened-${mark} | tee ${MAIN}/fd/{1,2} >/dev/null`);
  requireText("the output of tee", reopened, "");
  await within(30, "`logs`", async () => {
    const lines = (await stack.sockShop("logs", "web", "--tail", "1000")).split("\n");
    for (const stream of ["stdout", "stderr"]) {
      const own = lines.filter((line) => line.includes(` ${stream} `));
      const texts = [...paths.map((path) => `GET ${path} `), `reopened-${mark}`];
      const wrong = texts.filter((text) => own.filter((line) => line.includes(text)).length !== 1);
      requireText(`the lines that ${stream} does not have once`, wrong.join(), "");
    }
  });
}
