/** The things that a user does. Each begins and ends with a healthy site. */
import type { Random } from "../launcher/simulation/world/random";
import { CRASHES, EARLY_MISTAKES } from "./sources";
import type { Edit, User } from "./user";

export type Step = readonly [title: string, play: (user: User) => Promise<void>];

async function deploy(user: User, ...edits: Edit[]): Promise<void> {
  user.edit(...edits);
  await user.deploy();
}

/** The cases that once went wrong. */
export const KNOWN_CASES: readonly Step[] = Object.entries<Step[1]>({
  "a renamed service with a broken Dockerfile stops nothing": async (user) => {
    user.edit("name of web");
    await user.fail("a broken Dockerfile");
    await user.recover("correct");
  },
  "a renamed service that crashes leaves the old one serving, and the old name keeps that": async (user) => {
    user.edit("name of web");
    await user.fail("a bad variable of web");
    await user.recover("correct");
    user.edit("name of web");
    await user.fail("a bad variable of web");
    await user.recover("revert");
  },
  "the worker returns with web, and the next deploy updates it again": async (user) => {
    user.edit("code");
    await user.fail("a bad variable of web");
    await user.recover("correct");
  },
  "an edit of the Compose file restarts nothing, and keeps a rollback": async (user) => {
    await deploy(user, "code");
    await deploy(user, "comment");
    await user.rollBack();
    await deploy(user, "comment");
  },
  "a rollback skips the versions that have crashed": async (user) => {
    await deploy(user, "code");
    await user.fail("a bug in web");
    await user.recover("revert");
    await user.fail("a bug in web");
    await user.rollBack();
    await user.recover("correct");
  },
  "a deploy gives up on a version that keeps crashing": async (user) => {
    expect(await user.fail("a bug in web", { hasDefaultTimeout: true })).toContain("times in a row");
    await user.recover("revert");
  },
  "the server's files outlive their local copy": (user) => user.borrowFiles(),
  "a renamed service keeps the VOLUME of its image": (user) => deploy(user, "name of the store"),
  "a new named volume has the data": (user) => deploy(user, "name of the volume"),
  "a deploy without .env keeps the passwords": async (user) => {
    await user.fail("no .env");
    await user.recover("correct");
  },
  "a deploy names a stopped service": (user) => user.stop("web"),
  "a deploy notices a lost service": (user) => user.damage("a lost service"),
  "a deploy notices a dead launcher": (user) => user.damage("a dead launcher"),
  "a deploy notices a blank server": (user) => user.damage("a blank server"),
});

const USUAL_EDITS: readonly Edit[] = ["code", "setting", "comment"];
const RENAMES: readonly Edit[] = ["name of web", "name of the store", "name of the volume"];

/** The next step of a seed. It does not depend on the results of earlier steps. */
export function randomStep(random: Random): Step {
  const kind = random.between(0, 100);
  if (kind < 45) return goodDeploy(random);
  if (kind < 78) return badDeploy(random);
  if (kind < 90) return ["roll back", rollBack];
  if (kind < 93) return ["download files, and delete the copy", (user) => user.borrowFiles()];
  if (kind < 97) {
    const role = random.pick(["web", "worker", "store"] as const);
    return [`stop ${role}`, (user) => user.stop(role)];
  }
  const damage = random.pick(["a lost service", "an empty launcher"] as const);
  return [`deploy onto ${damage}`, (user) => user.damage(damage)];
}

async function rollBack(user: User): Promise<void> {
  if (!(await user.canRollBack())) await deploy(user, "code");
  await user.rollBack();
}

function goodDeploy(random: Random): Step {
  const { edits, interruptAt, title } = randomDeploy(random, RENAMES);
  const play = (user: User) => {
    user.edit(...edits);
    return user.deploy(interruptAt);
  };
  return [title, play];
}

function badDeploy(random: Random): Step {
  const isCrash = random.chance(0.5);
  const mistake = isCrash ? random.pick(CRASHES) : random.pick(EARLY_MISTAKES);
  // A renamed service has no version to return to.
  const { edits, interruptAt, title } = randomDeploy(random, isCrash ? [] : RENAMES);
  const [rollsBack, how] = [random.chance(0.2), random.pick(["correct", "revert"] as const)];
  const play = async (user: User) => {
    user.edit(...edits);
    await user.fail(mistake, { interruptAt });
    if (rollsBack && (await user.canRollBack())) await user.rollBack();
    await user.recover(how);
  };
  return [`${title}, with ${mistake}; ${rollsBack ? "roll back, and " : ""}${how} it`, play];
}

function randomDeploy(
  random: Random,
  renames: readonly Edit[],
): { edits: Edit[]; interruptAt?: number; title: string } {
  const edits = [
    ...USUAL_EDITS.filter(() => random.chance(0.4)),
    ...renames.filter(() => random.chance(0.08)),
  ];
  const interruptAt = random.chance(0.3) ? Math.ceil(random.between(0, 16)) : undefined;
  const interrupt = interruptAt === undefined ? "" : `, Ctrl-C at line ${interruptAt}`;
  return { edits, interruptAt, title: `deploy ${edits.join(" + ") || "no edit"}${interrupt}` };
}
