import * as fs from "node:fs";
import { join, resolve } from "node:path";
import { Annotations } from "cdktf";
import type { Construct, IConstruct } from "constructs";
import { exists } from "../../../contracts/existence";
import { objectOf } from "../../../contracts/attempt";
import { GIVEN_IMAGES } from "../../../contracts/context-keys";
import { ValidationError } from "../../../errors";
import { DOCKER_IMAGE } from "../../../private/docker-image";
import { decodeText } from "../../../contracts/text-file";
import { isUnitTest } from "../../../private/unit-test";
import {
  configurationOf,
  type ImageConfiguration,
  parseObject,
  readConfiguration,
  textOf,
  unread,
  withPostgresMajor,
} from "../../../contracts/lookup/image-configuration";
import { fullName, parseImageName } from "../../../contracts/image-name";
import { storedImages, storedLogins } from "../../../contracts/lookup/local-builders";
import { fetchConfiguration } from "../../../contracts/lookup/registry";
import { converse } from "../../../contracts/lookup/requests";

/** The file of a project with the results of all lookups. */
export const RECORD_FILE = "compose-images.json";

const NOTE =
  "Written by the synth; commit it. To read an image again, remove its entry. That may restart its tasks.";

/** Older entries lack `isMissing`. If their reason starts with this text, the image is missing, and the next save adds the flag. */
const MISSING_WITHOUT_FLAG = "the registry has no such image";

/** The lookups of one program. Each task makes its own, and must not wait again for the same answer or the same silence. */
interface Memory {
  readonly images: Map<string, ImageConfiguration>;
  /** The failures of registries that cannot be reached. */
  readonly registries: Map<string, ImageConfiguration>;
  hasSaved?: boolean;
}

const MEMORIES = new WeakMap<IConstruct, Memory>();

/**
 * The configurations of images: from the project's record, or else from their registries, or else from a builder on this computer.
 *
 * A failure is recorded too. Otherwise a lookup that succeeds later would restart a task that nobody has changed. So a unit test,
 * which may lack the network and the logins, only reads the record.
 */
export class ImageCatalog {
  /** The catalog of the project in which the program runs. */
  public static ofProject(scope: Construct): ImageCatalog {
    // eslint-disable-next-line no-restricted-properties -- for the logins of Docker, and for proxies
    return new ImageCatalog(scope, resolve(), process.env);
  }

  private readonly memory: Memory;
  private readonly file: string;
  private readonly added = new Map<string, ImageConfiguration>();

  /** @param folder of the project */
  constructor(
    private readonly scope: Construct,
    private readonly folder: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {
    this.file = join(folder, RECORD_FILE);
    this.memory = MEMORIES.get(scope.node.root) ?? { images: new Map(), registries: new Map() };
    MEMORIES.set(scope.node.root, this.memory);
  }

  /**
   * Looks up images side by side.
   *
   * @throws ValidationError if the record is damaged, or `CDKTF_MESOS_IMAGE_LOOKUP` is neither `on` nor `off`
   */
  public read(names: readonly string[]): Map<string, ImageConfiguration> {
    const given = Object.entries(objectOf(this.scope.node.tryGetContext(GIVEN_IMAGES)));
    const known = new Map([
      ...given.map(([name, config]) => [fullName(name), readConfiguration(config)] as const),
      ...this.recorded(),
    ]);
    const isValid = (name: string) => name.length <= 512 && DOCKER_IMAGE.test(name);
    const missing = new Set(
      names
        .filter(isValid)
        .map(fullName)
        .filter((name) => !known.has(name) && !this.added.has(name)),
    );
    const whyOff = this.whyOff();
    if (whyOff === "") this.lookUp([...missing]);
    const resultOf = (name: string) => {
      const recorded = known.get(name);
      if (recorded?.unread)
        return { ...recorded, unread: `${recorded.unread}; to try again, remove it from ${RECORD_FILE}` };
      return recorded ?? this.added.get(name) ?? unread(whyOff);
    };
    return new Map(
      names.map((name) => [
        name,
        isValid(name) ? resultOf(fullName(name)) : unread("it has no name in a registry yet"),
      ]),
    );
  }

  /** Adds the new results to the record, if the folder is a cdktf project. Other stacks may need the entries that this one does not. */
  public save(): void {
    if (this.added.size === 0 || !exists(join(this.folder, "cdktf.json"))) return;
    const lines = [...new Map([...this.recorded(), ...this.added])]
      .map(
        ([name, one]) =>
          `    ${JSON.stringify(name)}: ${JSON.stringify(one.unread ? { unread: one.unread, isMissing: one.isMissing === true } : one)}`,
      )
      .sort();
    const [annotations, draft] = [Annotations.of(this.scope), `${this.file}.${process.pid}`];
    const isFirst = !this.memory.hasSaved;
    this.memory.hasSaved = true;
    try {
      fs.writeFileSync(draft, `{\n  "//": "${NOTE}",\n  "images": {\n${lines.join(",\n")}\n  }\n}\n`);
      fs.renameSync(draft, this.file);
      if (isFirst)
        annotations.addInfo(
          `${RECORD_FILE} has new images; commit it, so that every computer deploys the same tasks`,
        );
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (isFirst)
        annotations.addWarning(
          `${RECORD_FILE} cannot be written (${code}), so the next synth may get other answers, and restart tasks`,
        );
    }
  }

  /** The reason why nothing is looked up; empty if lookups are on. */
  private whyOff(): string {
    const value = this.env.CDKTF_MESOS_IMAGE_LOOKUP;
    if (!value && isUnitTest(this.scope, this.env))
      return `a test reads only ${RECORD_FILE}; to fill that, run npx cdktf-mesos synth`;
    if (!value || value === "on") return "";
    if (value === "off") return "CDKTF_MESOS_IMAGE_LOOKUP is off";
    throw new ValidationError(
      this.scope,
      `CDKTF_MESOS_IMAGE_LOOKUP must be "on" or "off", got ${JSON.stringify(value)}`,
    );
  }

  /** Agents pull from the registry, and a builder may have an older image with the same tag. */
  private lookUp(all: readonly string[]): void {
    const { images, registries } = this.memory;
    const names = all.filter((name) => !images.has(name));
    const registryOf = (name: string) => parseImageName(name).registry;
    const queried = names.filter((name) => !registries.has(registryOf(name)));
    const loginFor = storedLogins(this.env);
    const responses = converse(
      queried.map((name) => fetchConfiguration(parseImageName(name), loginFor)),
      this.env,
    );
    const responseFor = (name: string) =>
      (responses[queried.indexOf(name)] ?? registries.get(registryOf(name))) as ImageConfiguration;
    const failed = names.filter((name) => responseFor(name).unread);
    const stored = storedImages(failed, this.env);
    for (const name of names) {
      const [local, response] = [stored.get(name), responseFor(name)];
      images.set(name, local ? { ...local, isLocal: true } : response);
      if (response.isSilent) registries.set(registryOf(name), response);
    }
    for (const name of all) this.added.set(name, images.get(name) as ImageConfiguration);
  }

  private recorded(): [string, ImageConfiguration][] {
    if (!exists(this.file)) return [];
    const refuse = (rule: string) =>
      new ValidationError(this.scope, `${RECORD_FILE} must ${rule}; correct it, or restore it from git`);
    // Removing the last entry leaves a comma.
    const { images } = parseObject(decodeText(fs.readFileSync(this.file)).replace(/,(?=\r?\n\s*\})/g, ""));
    if (images === undefined) throw refuse(`be JSON with the member "images", got something else`);
    return Object.entries(objectOf(images)).map(([name, entry]) => {
      const { volumes, ports = [], addsVolumes, isLocal, isMissing, unread: cause } = objectOf(entry);
      if (textOf(cause)) {
        const wasMissing = isMissing ?? textOf(cause).startsWith(MISSING_WITHOUT_FLAG);
        return [fullName(name), { ...unread(textOf(cause)), isMissing: wasMissing === true }];
      }
      if (
        !Array.isArray(volumes) ||
        !volumes.every(textOf) ||
        !Array.isArray(ports) ||
        !ports.every(Number.isInteger)
      )
        throw refuse(
          `have entries like {"volumes":["/data"],"ports":[80]}, got another for ${JSON.stringify(name)}`,
        );
      return [
        fullName(name),
        {
          ...configurationOf(volumes, ports),
          ...(addsVolumes === true && { addsVolumes }),
          ...withPostgresMajor(objectOf(entry).postgresMajor),
          ...(isLocal === true && { isLocal }),
        },
      ];
    });
  }
}
