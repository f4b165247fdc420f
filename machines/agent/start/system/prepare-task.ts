/** Prepares a container as Docker would. It runs in the sandbox and in the mounts of the task's executor, which the machine does not see. */
import * as fs from "node:fs";
import { hostname } from "node:os";
import { resolve } from "node:path";
import { attempt } from "../../../../lib/contracts/attempt";
import { type ContainerStart, START_VARIABLE, startIn } from "../../../../lib/contracts/container-spec";
import { IMAGE_HEALTH_FILE, ARGUMENT_PREFIX } from "../../../../lib/contracts/definition-format";
import { DIGEST_FILE, IMAGE_VARIABLE } from "../../../../lib/contracts/image-settings";
import { DROPPED_OUTPUT } from "../../../protocol/script-lines";
import { isReachable } from "../../../runtime/system/node-disk";
import { type Image, imageOf, ConfigurationError } from "../image";
import {
  type LaunchInfo,
  valueOf,
  variablesOf,
  withDefault,
  withVariable,
  withVariables,
} from "../launch-info";
import { withCapabilities, withRlimits } from "../limits";
import { foundInPath, withArguments, workingDirectory } from "../program";
import { secretArguments, withSecrets, withSecretArguments } from "../secrets";
import { settingsFile, signalNumber, supervisor, TASK_STATE } from "../supervision";
import { accountsOf, mayChangeUser, possibleUsers, type User, userOf, withUser } from "../user";
import { KERNEL, limitGroup } from "./control-group";
import { keepImageVolumes } from "./image-store";
import { requireMetadataWall } from "./metadata-wall";
import { mountEntries, protectRoot } from "./mounts";
import { nameContainer } from "./names";
import { leaveRunning, mount, outputOf, OWN, run, say } from "./programs";
import { Root } from "./root";
import { bindsOf, grantBinds, grantReading, mountVolumes } from "./volumes";

/** A command, and the launch info that it gets in a variable. */
export interface Launch {
  readonly info: LaunchInfo;
  readonly command: readonly string[];
}

const BIN = resolve(OWN, "../../bin");
const SIGTERM = 15;

/**
 * A task without a spec, as of another framework, starts as Mesos would start it.
 *
 * @param own the variables of the executor: those of the definition, but none of the image, which must not pass for a spec
 */
export function prepareTask({ info: given, command }: Launch, own: ReadonlyMap<string, string>): Launch {
  const spec = startIn({ [START_VARIABLE]: own.get(START_VARIABLE) });
  // Without its spec, a task would run as root and without its volumes.
  if (spec === undefined && valueOf(given, START_VARIABLE) !== undefined)
    throw new Error(
      `the variable "${START_VARIABLE}" is not from the task's definition; remove it from the image`,
    );
  if (given.rootfs !== undefined) requireMetadataWall();
  const isOurs = (name: string) =>
    [START_VARIABLE, IMAGE_VARIABLE].includes(name) || name.startsWith(ARGUMENT_PREFIX);
  const others = variablesOf(given).filter(({ name }) => !isOurs(name));
  const info = withSecrets(withVariables(given, others), own);
  const image = valueOf(given, IMAGE_VARIABLE);
  const launch =
    spec === undefined || info.rootfs === undefined
      ? { info, command }
      : prepareContainer({ info, command }, spec, imageOf(image), secretArguments(own));
  // Last, since the agent's program loads them meanwhile.
  if (spec?.isProtected) run([`${BIN}/await-rules`, "required"]);
  else if (isReachable("/run/cdktf-mesos-protection/follows")) run([`${BIN}/await-rules`]);
  return launch;
}

function prepareContainer(
  given: Launch,
  spec: ContainerStart,
  image: Image,
  words: ReadonlyMap<string, string>,
): Launch {
  if (spec.healthCheck === "image" && image.check === undefined)
    throw new ConfigurationError(
      "the image has no HEALTHCHECK; use another 'healthCheck' than HealthCheck.fromImage",
    );
  const command = withArguments(withSecretArguments(given.info.command, words), spec, image);
  let info: LaunchInfo = spec.role === undefined ? given.info : withRole(given.info);
  if (image.digest) attempt(() => fs.writeFileSync(DIGEST_FILE, `${image.digest}\n`));
  fs.mkdirSync(TASK_STATE, { recursive: true });
  mount("--types", "tmpfs", "--options", "mode=700", "tmpfs", TASK_STATE);

  const root = new Root(fs.realpathSync(info.rootfs ?? ""));
  const { user, lockFile } = prepareFiles(root, info, spec, image);
  // As in Docker, the image and the task may set another value.
  if (spec.init) info = withDefault(info, "HOSTNAME", hostname());
  info = withRlimits(withCapabilities(withUser(info, user), spec), spec, KERNEL);
  // Only now, because these look at the files that were mounted.
  const directory = workingDirectory(info, spec, root);
  info = { ...info, command, working_directory: directory };
  info = { ...info, command: foundInPath(info, root) };
  if (spec.readOnlyRoot) protectRoot(root, directory);

  // Docker lets every user send pings, and listen at every port.
  attempt(() => fs.writeFileSync("/proc/sys/net/ipv4/ping_group_range", "0 2147483647"));
  if (spec.identity) fs.writeFileSync("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
  if (spec.healthCheck === "watch") attempt(() => watchHealth(image));
  const leaf = info.mounts?.filter(({ target }) => target.endsWith("sys/fs/cgroup")).pop()?.source;
  const memoryEvents = leaf && limitGroup(leaf, spec);

  if (spec.dropsOutput && !spec.isHeld) say(DROPPED_OUTPUT);
  const stopSignal = stopSignalOf(spec, image);
  const task = { spec, image, info, user, words, program: command.value ?? "", stopSignal, memoryEvents };
  fs.writeFileSync(`${TASK_STATE}/settings`, settingsFile(task));
  // The lock of this process ends with it, so the supervisor takes its own.
  const locking = lockFile === undefined ? [] : ["flock", "--no-fork", lockFile];
  // The supervisor makes the namespaces that Mesos' other arguments ask for.
  return { info, command: [...locking, ...supervisor(task, OWN, given.command.slice(0, 2))] };
}

/** Mounts all that the task gets, and finds its user. */
function prepareFiles(
  root: Root,
  info: LaunchInfo,
  spec: ContainerStart,
  image: Image,
): { user: User; lockFile?: string } {
  const { volumes, mounts, lockFile } = keepImageVolumes(root, spec, image.volumes);
  const binds = bindsOf(root, volumes);
  mountVolumes(root, volumes);
  if (spec.init) attempt(() => root.open("/.dockerenv", "file"));
  nameContainer(root, spec);

  const accounts = { passwd: root.read("/etc/passwd"), group: root.read("/etc/group") };
  const user = userOf(spec.user ?? image.user, accounts);
  if (user.uid > 0) admit(user);
  const others = user.uid > 0 ? [] : possibleUsers(info, accounts);
  grantReading(volumes, [`${user.uid}`, ...others]);
  grantBinds(binds, user.uid, mayChangeUser(user, spec, image) ? others : []);
  mountEntries(root, mounts, spec.data, user);
  return { user, lockFile };
}

/** Gives a user the sandbox and the logs, and makes it known to Mesos. */
function admit(user: User): void {
  run(["chown", `${user.uid}:${user.gid}`, ".", "/dev/stdout", "/dev/stderr"]);
  for (const [name, text] of Object.entries(accountsOf(user))) {
    fs.writeFileSync(`${TASK_STATE}/${name}`, text);
    mount("--bind", `${TASK_STATE}/${name}`, `/etc/${name}`);
  }
}

/** Starts the server for the task's IAM role, and adds its address and token. */
function withRole(info: LaunchInfo): LaunchInfo {
  const variables = [...outputOf(`${BIN}/serve-role`).matchAll(/^(\w+)=(.*)$/gm)];
  return variables.reduce((changed, [, name = "", value = ""]) => withVariable(changed, name, value), info);
}

/** The file is opened before the task starts, which could put a link in its place. */
function watchHealth({ check }: Image): void {
  fs.writeFileSync(IMAGE_HEALTH_FILE, check ? "starting\n" : "none\n");
  if (check)
    leaveRunning(
      "watch-health",
      [check.intervalSec, check.timeoutSec, process.ppid],
      fs.openSync(IMAGE_HEALTH_FILE, "a"),
    );
}

function stopSignalOf(spec: ContainerStart, image: Image): number {
  const number = signalNumber(spec.stopSignal ?? image.stopSignal ?? "TERM");
  if (number === undefined)
    say("the image's STOPSIGNAL is no signal, so the task will get SIGTERM; set 'stopSignal'");
  return number ?? SIGTERM;
}
