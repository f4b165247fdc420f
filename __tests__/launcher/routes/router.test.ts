import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { routerSecret } from "../../../machines/launcher/routes/router";
import { shareRoutes } from "../../../machines/launcher/routes/service-routes";
import { pathsOf } from "../../../machines/runtime/model/paths";
import { decrypt, encrypt, idOf } from "../../../machines/runtime/router/encryption";
import { nodeDisk } from "../../../machines/runtime/system/node-disk";
import { nodeProcesses } from "../../../machines/runtime/system/node-processes";
import type { Host } from "../../../machines/runtime/system/ports";
import { TestHost } from "../support/test-host";

describe("the real router.sh", () => {
  const folder = mkdtempSync(join(tmpdir(), "router-"));
  const paths = pathsOf(`${folder}/launcher`, folder);
  const host: Host = { ...(new TestHost() as Host), paths, files: nodeDisk, processes: nodeProcesses };
  const library = `${paths.router}/lib/router.sh`;
  const router = (call: string[]) =>
    execFileSync("bash", ["-c", 'source "$0" && "$@"', library, ...call], { encoding: "utf8" });

  beforeAll(() => {
    cpSync(join(__dirname, "../../../machines/scripts/router"), paths.router, { recursive: true });
    writeFileSync(library, readFileSync(library, "utf8").replace(/^(ROUTER_(?:ROOT|ETC)=)/gm, `$1${folder}`));
    for (const path of [paths.routerSettings, paths.tasks]) mkdirSync(path, { recursive: true });
    writeFileSync(`${paths.routerSettings}/secret`, "the secret\n");
    writeFileSync(`${paths.routerSettings}/settings.json`, '{"behindHttps":false}');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(["", "fifteen letters", "web 10.32.0.1 80 web-1\nüber"])("gives %j the same id", (text) => {
    const secret = routerSecret(host) ?? "";

    expect(router(["router_id", text])).toBe(`${idOf(secret, text)}\n`);
    expect(decrypt(secret, encrypt(secret, text))).toBe(text);
  });

  it("gets the routes of all services, and the names that need a certificate", async () => {
    const line = (name: string, certificate: string) =>
      `${name} ${JSON.stringify({ copies: 1, routes: [{ host: `${name}.org`, path: "", certificate, isPublic: true }] })}\n`;
    const lines = { api: line("api", "none"), web: line("web", "automatic") };
    for (const [name, text] of Object.entries(lines)) writeFileSync(`${paths.tasks}/${name}.routes`, text);

    await shareRoutes(host);

    expect(nodeDisk.read(`${paths.routes}/names`)).toBe("web.org\n");
  });

  it("lists no names of damaged routes, and raises no error that could quote their keys", async () => {
    writeFileSync(`${paths.tasks}/web.routes`, 'web {"pem":"KEY\n');

    await shareRoutes(host);

    expect(nodeDisk.read(`${paths.routes}/names`)).toBe("");
  });
});
