import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { boxImage } from "../../../__tests__/cycle/containers/box-image";

/** The two services. Only the store has a volume. */
export type Service = "web" | "store";

/** The source file of web, or the variable of a service. */
export type Edit = "source" | Service;

/** The port on which both listen. */
export const PORT = 8080;

const PERL = "/usr/bin/perl";

/** Packs busybox and this computer's Perl as the base of the images, and returns the archive. */
export async function packBase(directory: string): Promise<string> {
  const archive = join(directory, "base.tar");
  const libraries = execFileSync("ldd", [PERL], { encoding: "utf8" }).match(/\/\S+/g) ?? [];
  await boxImage(directory);
  execFileSync("tar", ["-cf", archive, "-C", join(directory, "root"), "bin", "etc"]);
  execFileSync("tar", ["-rhf", archive, "-C", "/", ...[PERL, ...libraries].map((file) => file.slice(1))]);
  return archive;
}

/** One side's copy of the Compose application. */
export class Application {
  private readonly versions: Record<Edit, number> = { source: 1, web: 1, store: 1 };

  /** @param base the result of `packBase` */
  constructor(
    public readonly folder: string,
    base: string,
  ) {
    for (const service of ["web", "store"]) {
      fs.cpSync(join(__dirname, "image"), join(folder, service), { recursive: true });
      fs.copyFileSync(base, join(folder, service, "base.tar"));
      fs.writeFileSync(join(folder, service, "source"), this.source(service));
    }
    this.writeComposeFile();
  }

  public edit(edit: Edit): void {
    this.versions[edit]++;
    if (edit === "source") fs.writeFileSync(join(this.folder, "web/source"), this.source("web"));
    else this.writeComposeFile();
  }

  /** Whether an answer of a service shows all edits. Its last word differs with each start. */
  public isCurrent(service: Service, response: string): boolean {
    return response.startsWith(`${this.source(service)} ${this.versions[service]} `);
  }

  private source(service: string): string {
    return service === "web" ? `web-${this.versions.source}` : service;
  }

  private writeComposeFile(): void {
    const service = (name: Service) => ({
      build: name,
      restart: "always",
      environment: { SETTING: this.versions[name] },
    });
    const services = { web: service("web"), store: { ...service("store"), volumes: ["data:/data"] } };
    fs.writeFileSync(
      join(this.folder, "compose.yaml"),
      stringify({ name: "shop", services, volumes: { data: {} } }),
    );
  }
}
