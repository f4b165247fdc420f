/** Decides where each bind goes. Only the Compose file decides what is kept, so no computer can hide data that another has deployed. */
import { join } from "node:path";
import { TaskFile } from "../../task/properties/task-file";
import { listSource } from "../../task/volumes/uploads/source-files";
import type { SecretSources } from "../../private/secret-sources";
import type { Project } from "../reading/model";
import { own } from "../reading/tree";
import { mountRefusal, type ServiceBind, type MountDecision } from "./bind-mounts";
import { isWithin, statsOf } from "../../private/file-kind";
import { shareOfFiles, withheldPaths } from "./bind-sources";
import { BuiltFiles } from "./built-files";
import { ComposeMount } from "./compose-service-options";
import { evaluateSystemPath, needsContent } from "./host-binds";
import { choiceLine, VolumeBinds, overlap } from "./volume-binds";
import type { ServedSecrets } from "./served-secrets";
import type { ComposeService } from "./service";

/** The facts about an application that its mounts depend on. */
export interface Surroundings {
  /** Folder of the cdktf project. */
  readonly project: string;
  /** The keys with which a deploy logs in to machines. */
  readonly keyFiles?: readonly string[];
  readonly sources: SecretSources;
  /** The service whose `build` makes the image of a service. */
  readonly builderOf: (service: ComposeService) => ComposeService | undefined;
}

/** The share of the limits of `files` that paths may take. The rest is for texts and secrets. */
const MOST_SHARE = 0.95;

/** The decisions about all binds of an application. */
export function evaluateBinds(
  binds: readonly ServiceBind[],
  project: Project,
  around: Surroundings,
  served: ServedSecrets,
): Map<ServiceBind, MountDecision> {
  const decisions = new Map<ServiceBind, MountDecision>();
  const open = () => binds.filter((bind) => !decisions.has(bind));
  const evaluate = (some: readonly ServiceBind[], rule: (bind: ServiceBind) => MountDecision | undefined) => {
    for (const bind of some) {
      const decision = rule(bind);
      if (decision !== undefined) decisions.set(bind, decision);
    }
  };
  const asFiles: MountDecision = { kind: ComposeMount.FILES, level: "decided", text: "is uploaded" };
  evaluate(binds, evaluateAlone);
  // In the volume, such a file would also be in the folder that is served.
  evaluate(open(), ({ source }) => (served.isServed(source) && statsOf(source) ? asFiles : undefined));
  // A password manager serves it. The volume takes no pipes.
  const isPipe = ({ source, isOwn, isReadOnly }: ServiceBind) =>
    isOwn && (isReadOnly || around.sources.find(source)) && statsOf(source)?.isFIFO();
  evaluate(open().filter(isPipe), () => asFiles);
  const written = open().filter(({ isReadOnly, given }) => !isReadOnly || given !== undefined);
  evaluate(open(), (bind) => evaluateHostBind(bind, written));
  const isOfDeployer = withheldPaths(around.project, around.keyFiles ?? []);
  const isWithheld = (path: string) => isOfDeployer(path) || around.sources.isOfOther(path);
  const services = [...new Set(open().map(({ service }) => service))];
  const builds = new Map(services.map((one) => [one, new BuiltFiles(around.builderOf(one)?.keys.build)]));
  for (const [service, built] of builds) {
    const read = open().filter(
      (bind) => bind.service === service && bind.isOwn && !written.some((one) => overlap(one, bind)),
    );
    const plain = read.filter((bind) => !built.addsTo(bind) && !isWithheld(bind.source));
    const small = fitting(plain, freeShare(service, binds, project), isWithheld);
    evaluate(read, (bind) => {
      if (small.includes(bind)) return asFiles;
      if (sharesMounts(service, project) || !isInImage(bind, built, isWithheld)) return undefined;
      const text = "is left out: the Dockerfile copies it there";
      return { kind: ComposeMount.NONE, level: "decided", text };
    });
  }
  const inVolume = new VolumeBinds(open(), isWithheld, around.project, served);
  evaluate(open(), (bind) => inVolume.evaluate(bind, builds.get(bind.service)));
  return decisions;
}

function evaluateAlone(bind: ServiceBind): MountDecision | undefined {
  const { given, isOwn } = bind;
  if (given === ComposeMount.NONE || given === ComposeMount.FILES)
    return { kind: given, level: "decided", text: "" };
  return isOwn || given !== undefined ? undefined : evaluateSystemPath(bind);
}

function evaluateHostBind(bind: ServiceBind, written: readonly ServiceBind[]): MountDecision | undefined {
  if (bind.isOwn || written.some(({ source, given }) => source === bind.source && given !== undefined))
    return undefined;
  const ofHost = written.filter(({ isOwn }) => !isOwn).map(({ source }) => source);
  if (!needsContent(bind, ofHost)) return undefined;
  return mountRefusal(
    `is on the host, where agents do not have it; copy it beside the Compose file, or upload it from this computer with ${choiceLine(bind, "UPLOAD")}`,
    "upload",
  );
}

/** The share of the limits that the other files of a service leave. */
function freeShare(service: ComposeService, binds: readonly ServiceBind[], project: Project): number {
  const sources = [
    ...binds
      .filter((bind) => bind.service === service && bind.given === ComposeMount.FILES)
      .map(({ source }) => source),
    ...(service.keys.configs ?? []).flatMap(({ source }) => own(project.configs, source)?.file ?? []),
    // The task refuses a value that is no file.
    ...Object.values(service.options.files ?? {}).flatMap((file) =>
      file instanceof TaskFile && "source" in file._content ? file._content.source : [],
    ),
  ];
  return sources
    .map((source) => shareOfFiles(source))
    .filter(Number.isFinite)
    .reduce((free, share) => free - share, MOST_SHARE);
}

/** As many as possible, from the smallest on. */
function fitting(
  binds: readonly ServiceBind[],
  free: number,
  isWithheld: (path: string) => boolean,
): ServiceBind[] {
  let taken = 0;
  return binds
    .map((bind) => ({ bind, share: shareOfFiles(bind.source, isWithheld) }))
    .sort((a, b) => a.share - b.share)
    .filter(({ share }) => (taken += share) <= free)
    .map(({ bind }) => bind);
}

/** Whether another service, with another image, gets its mounts. */
function sharesMounts({ name }: ComposeService, project: Project): boolean {
  return Object.values(project.services ?? {}).some((one) =>
    one.volumes_from?.some((entry) => entry.split(":")[0] === name),
  );
}

function isInImage(bind: ServiceBind, built: BuiltFiles, isWithheld: (path: string) => boolean): boolean {
  const { source, target } = bind;
  const { keys, options } = bind.service;
  const others = [
    ...(keys.volumes ?? []).map((one) => one.target),
    ...(keys.tmpfs ?? []).map((one) => one.replace(/\/?(?::.*)?$/, "")),
  ];
  const mayBeHidden =
    others.some((path) => path !== target && isWithin(target, path)) ||
    [keys.volumes_from, options.volumes, options.tmpfs].some((list) => list?.length);
  if (mayBeHidden || !built.endsWithCopyOf(bind)) return false;
  try {
    const { entries } = listSource(source, (path) => isWithheld(join(source, path)));
    return entries.every(({ path }) => !built.ignores(join(source, path)));
  } catch {
    return false;
  }
}
