import * as fs from "node:fs";
import * as path from "node:path";
import { readJson, textOrEmpty } from "../../../lib/contracts/text-file";
import { type ListedSecret, SECRETS_LIST, secretFile } from "../../../lib/contracts/image-build";

/** The fewest characters of a line and of a word of a secret that are hidden in the output. Shorter ones are everywhere. */
const [SHORTEST_LINE, SHORTEST_WORD] = [4, 8];

/** The secrets that the synth has saved for a build. */
export class BuildSecrets {
  private readonly listed: readonly ListedSecret[];
  /** The longest come first. */
  private readonly hidden: readonly string[];

  /** @param files folder of the build */
  constructor(private readonly files: string) {
    this.listed = readJson<ListedSecret[]>(`${files}/${SECRETS_LIST}`) ?? [];
    const text = this.listed.map((_, index) => textOrEmpty(`${files}/${secretFile(index)}`)).join("\n");
    const lines = text.split(/[\r\n]/).map((line) => line.trim());
    this.hidden = [
      ...new Set([
        ...lines.filter(({ length }) => length >= SHORTEST_LINE),
        ...text.split(/[\s=:@,;"'<>]/).filter(({ length }) => length >= SHORTEST_WORD),
      ]),
    ].sort((a, b) => b.length - a.length);
  }

  /** Options of `build` for all three builders. Each fails if a file is missing. The path is relative, because it must have no comma. */
  public get args(): string[] {
    return this.listed.map(
      ({ id }, index) => `--secret=id=${id},src=${path.relative(".", `${this.files}/${secretFile(index)}`)}`,
    );
  }

  /** Docker before 23 has secrets only on request. */
  public get env(): NodeJS.ProcessEnv {
    return this.listed.length === 0 ? {} : { DOCKER_BUILDKIT: "1" };
  }

  /** Why the build cannot work, if a secret is missing. */
  public get problem(): string | undefined {
    const missing = this.listed.find(({ fix }) => fix !== undefined);
    return missing && `the build needs the secret ${missing.id}; ${missing.fix}, and deploy again`;
  }

  /** Takes them out of a line that the build has printed, as `set -x` does. */
  public hide(line: string): string {
    return this.hidden.reduce((text, secret) => text.replaceAll(secret, "***"), line);
  }

  /**
   * With a remote engine, podman copies secrets into the context, and may leave them there or beside it. The next build would get them.
   *
   * @see https://github.com/podman-container-tools/podman/issues/29687
   */
  public removeCopies(): void {
    if (this.listed.length === 0) return;
    for (const folder of [this.files, `${this.files}/context`])
      for (const name of fs.readdirSync(folder).filter((one) => one.startsWith("podman-build-secret")))
        fs.rmSync(path.join(folder, name), { force: true });
  }
}
