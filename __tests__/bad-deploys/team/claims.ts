/** Reads the output of a command as statements about the cluster, which can be true or false. */
import { isStampOf } from "./copies";
import type { Ground } from "./ground";
import { isCopy, isWhole, type Knowledge, outputOf, type Picture, type Run, serving } from "./history";
import { type Environment, ENVIRONMENTS, nameIn, type Service, SERVICES } from "./project";

export interface Claim {
  readonly text: string;
  /** It must hold in some picture from then on. */
  readonly since: number;
  readonly holds: (picture: Picture) => boolean;
}

export interface Facts {
  readonly ground: Ground;
  readonly known: Knowledge;
  /** All pictures of the seed, and the one from before the command. */
  readonly pictures: readonly Picture[];
  readonly before: Picture;
}

/** The time between a command's look at the cluster and its line about that, in seconds. */
const LAG_SEC = 6;

interface Subject extends Facts {
  readonly run: Run;
  readonly environment: Environment;
  readonly service: Service;
  /** The group of the pattern. */
  readonly value: string;
}

const ofService = (picture: Picture, { environment, service }: Subject) =>
  serving(picture, environment, service);

/** The patterns follow the name of a service. */
const OF_SERVICES: readonly (readonly [RegExp, (picture: Picture, subject: Subject) => boolean])[] = [
  [/^ is stopped/, (picture, subject) => ofService(picture, subject).length === 0],
  [/^ is healthy/, (picture, subject) => ofService(picture, subject).length > 0],
  [/^ has (\d+) replica/, (picture, subject) => ofService(picture, subject).length === Number(subject.value)],
  [
    /^-\d+ was restarted/,
    (picture, subject) =>
      ofService(picture, subject).some(({ id }) => !subject.before.replicas.some((old) => old.id === id)),
  ],
  [
    /^ runs version (\w+)/,
    (picture, subject) => {
      const [, image] = [...subject.ground.images].find(([tag]) => tag.startsWith(subject.value)) ?? [];
      return isAll(ofService(picture, subject), ({ version }) => version === image?.version);
    },
  ],
];

const isAll = <T>(items: readonly T[], test: (item: T) => boolean): boolean =>
  items.length > 0 && items.every(test);

export function claimsOf(run: Run, facts: Facts): Claim[] {
  if (run.code !== 0) return [...claimsOfFailure(run, facts), ...claimsOfCopy(run, facts)];
  const ofLines = run.lines.flatMap(({ at, text }) =>
    ENVIRONMENTS.flatMap((environment) =>
      SERVICES.flatMap((service) => {
        const name = nameIn(environment, service);
        if (!text.startsWith(name)) return [];
        return OF_SERVICES.flatMap(([pattern, holds]): Claim[] => {
          const [found, value = ""] = pattern.exec(text.slice(name.length)) ?? [];
          const subject = { ...facts, run, environment, service, value };
          return found ? [{ text, since: at - LAG_SEC, holds: (picture) => holds(picture, subject) }] : [];
        });
      }),
    ),
  );
  return [...ofLines, ...claimsOfSuccess(run, facts), ...claimsOfCopy(run, facts)];
}

function claimsOfCopy(run: Run, { ground }: Facts): Claim[] {
  if (!isCopy(run) || !run.isAlone || (run.code !== 0 && !outputOf(run).includes(" has the data of ")))
    return [];
  const holds = () => ground.records(run.environment)?.some((one) => isStampOf(run, one)) ?? true;
  return [{ text: "it has the copy", since: run.began, holds }];
}

/** The meaning of the exit code 0 itself. */
function claimsOfSuccess(run: Run, facts: Facts): Claim[] {
  const { environment, sources, began: since } = run;
  const output = outputOf(run);
  const claim = (text: string, holds: Claim["holds"]) => [{ text, since, holds }];
  switch (run.words[0]) {
    case "deploy": {
      if (!isWhole(run)) return [];
      const says = (service: Service, text: string) =>
        output.includes(`${nameIn(environment, service)} ${text}`);
      const isDeclared = ({ release, version }: Picture["replicas"][number]) =>
        release === sources.release && (version === sources.version || says("web", "is rolled back"));
      return SERVICES.filter((service) => !says(service, "is stopped")).flatMap((service) =>
        claim(`${service} runs as declared`, (picture) =>
          isAll(serving(picture, environment, service), (one) => service === "store" || isDeclared(one)),
        ),
      );
    }
    case "destroy":
      return claim("it is destroyed", (picture) => serving(picture, environment).length === 0);
    case "restore": {
      const isRestored = () =>
        facts.ground.records(environment)?.some((one) => facts.known.unsaved.has(one)) !== true;
      return run.isAlone ? claim("the volume has the data of the backup", isRestored) : [];
    }
    case "releases":
      return claimsOfHistory(run, facts);
    default:
      return [];
  }
}

/** For so long before and after a time, in seconds, an update may count as the old version or as the new one. */
const UPDATE_SEC = 120;

function claimsOfHistory(run: Run, { ground, pictures }: Facts): Claim[] {
  const at = new Date(`${run.words.at(-1)}`).getTime() / 1000;
  const listed = JSON.parse(/^\[.*/m.exec(outputOf(run))?.[0] ?? "[]") as { name: string; image?: string }[];
  const tag = listed
    .find(({ name }) => name === nameIn(run.environment, "web"))
    ?.image?.split(":")
    .at(-1);
  const servedAround = (seconds: number) =>
    pictures
      .filter((picture) => Math.abs(picture.at - at) <= seconds)
      .flatMap((picture) => serving(picture, run.environment, "web").map(({ version }) => version));
  const named = ground.images.get(tag ?? "")?.version;
  if (named === undefined || servedAround(2).length === 0) return [];
  // The update that was under way then may not have ended yet.
  if (ground.now() < at + UPDATE_SEC && !run.isAlone) return [];
  const text = `web had version ${named} then, and not ${[...new Set(servedAround(2))].join(" or ")}`;
  return [{ text, since: run.began, holds: () => servedAround(UPDATE_SEC).includes(named) }];
}

/** A failure must not make false statements either. */
function claimsOfFailure(run: Run, { known, before, ground }: Facts): Claim[] {
  const ids = (picture: Picture) =>
    serving(picture, run.environment)
      .map(({ id }) => id)
      .sort()
      .join();
  return run.lines.flatMap(({ text }): Claim[] => {
    if (/stopped by hand/.test(text))
      return [{ text, since: run.began, holds: () => known.mayBeStopped.size > 0 }];
    if (!/nothing was changed|no master could be queried/i.test(text) || !run.isAlone || !run.wasAtRest)
      return [];
    return [{ text, since: ground.now(), holds: (picture) => ids(picture) === ids(before) }];
  });
}
