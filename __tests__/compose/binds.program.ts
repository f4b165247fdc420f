import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { ComposeMount, type ComposeServiceOptions } from "../../lib";
import { withheldPaths } from "../../lib/compose/planning/bind-sources";
import { renderCommonSpec } from "../../lib/task/definition/render-spec";
import { VolumeUpload } from "../../lib/task/volumes/uploads/volume-upload";
import { composeProgram } from "../../cli/new-project/compose-program";
import { inputsIn } from "../support/step-inputs";
import { declare, inspect, web } from "./application";
import { type Files, writeProject } from "./projects";

const COPY = "FROM node\nWORKDIR /app\nCOPY . .";
const built = (mounts: string) => `services: { web: { build: ., volumes: [${mounts}] } }`;

function planned(yaml: string, files: Files = {}, options: ComposeServiceOptions = {}) {
  const { spec, application } = declare(yaml, files, { services: { web: options } });
  const uploads = application.volume === undefined ? [] : VolumeUpload.into(application.volume);
  return {
    spec,
    mounts: (name = "web") => [
      ...(renderCommonSpec(spec(name)).volumes ?? []).map(
        (one) => `${one.path} ${one.subPath} ${one.isReadOnly ? "RO" : "RW"} ${one.fill ?? "once"}`,
      ),
      ...Object.keys(spec(name).files ?? {}),
    ],
    uploaded: uploads.flatMap(({ entries }) =>
      entries.filter(({ content }) => content.startsWith("file")).map(({ path }) => path),
    ),
  };
}

describe("a bind without :ro", () => {
  it.each(["invoices/a.csv", "wp-content/themes/a.css", "conf.d/a.conf", "data/a", "db.sqlite", "acme.json"])(
    "with %s is kept and uploaded, and a fresh clone mounts the same",
    (file) => {
      const [name] = file.split("/");
      const yaml = built(`./${name}:/app/${name}`);
      const { mounts, uploaded } = planned(yaml, { Dockerfile: COPY, [file]: "x" });

      expect(mounts()).toEqual([`/app/${name} folders/${name} RW never`]);
      expect(uploaded).toEqual([`folders/${file}`]);
      expect(planned(yaml, { Dockerfile: COPY }).mounts()).toEqual(mounts());
    },
  );

  it("is shared with those that read it, a part of it, or a folder above it", () => {
    const { mounts } = planned(
      web("volumes: [./a/b:/b]", "  proxy: { image: a, volumes: [./a:/a:ro, ./a/b/c:/c:ro, ./ab:/ab:ro] }"),
      { "a/b/c": "", ab: "" },
    );

    expect(mounts("proxy")).toEqual(["/a folders/a RO never", "/c folders/a/b/c RO never", "/ab"]);
  });

  it("is shared with a mount of the folder above the Compose file", () => {
    const folder = writeProject({ "docker/compose.yaml": web("volumes: [..:/app, ./data:/data]") });
    const { spec } = declare("", {}, { files: [join(folder, "docker")] });

    expect(spec("web").volumes).toContainEqual(
      expect.objectContaining({ path: "/app/docker/data", subPath: "folders/data" }),
    );
  });

  it("follows the property mounts", () => {
    const { mounts, uploaded } = planned(
      web("volumes: [.:/app, ./a:/a, ./b:/b, ./c:/c]"),
      { "a/1": "", "b/1": "" },
      { mounts: { "/a": ComposeMount.VOLUME, "/b": ComposeMount.FILES, "/c": ComposeMount.NONE } },
    );

    expect(mounts()).toEqual(["/app folders RW never", "/a folders/a RW once", "/b"]);
    expect(uploaded).toEqual(["folders/b/1", "folders/compose.yaml"]);
  });
});

describe("mounted code", () => {
  const FILES = {
    Dockerfile: `${COPY}\nRUN npm ci`,
    "src/a.js": "",
    "node_modules/a": "",
    ".dockerignore": "node_modules",
  };

  it("is uploaded without its history, states and the files that a volume hides", () => {
    const secrets = {
      ".git/config": "",
      "infra/terraform.tfstate": "",
      "cdktf.out/a": "",
      plan: `PK${" ".repeat(28)}tfplan`,
    };
    const { mounts, uploaded } = planned(built(".:/app, /app/node_modules"), { ...FILES, ...secrets });

    expect(mounts()).toEqual([
      "/app folders RW follow",
      "/app/node_modules services/web/app/node_modules RW follow",
    ]);
    expect(uploaded).toEqual(
      [".dockerignore", "Dockerfile", "compose.yaml", "src/a.js"].map((name) => `folders/${name}`),
    );
  });

  it("takes from the image only the files that the build did not copy from this computer", () => {
    const [mount] = renderCommonSpec(planned(built(".:/app"), FILES).spec("web")).volumes ?? [];

    expect(mount?.except).toEqual([".", ".dockerignore", "Dockerfile", "compose.yaml", "src"]);
  });

  it("never has the project or its keys", () => {
    const folder = writeProject({ "infra/cdktf.json": "" });
    const isWithheld = withheldPaths(join(folder, "infra"), ["../key"]);

    expect(["infra", "key", "src"].filter((name) => isWithheld(join(folder, name)))).toEqual([
      "infra",
      "key",
    ]);
  });
});

describe("a bind with :ro", () => {
  const noise = (seed: string) => createHash("shake256", { outputLength: 1_200_000 }).update(seed).digest();
  const LARGE = { "src/a": noise("a"), "src/b": noise("b") };

  it("is in the volume only beyond the limits of a task's files", () => {
    const { mounts } = planned(web("volumes: [./src/a:/a:ro, ./src/b:/b:ro, ./c:/c:ro]"), {
      ...LARGE,
      c: "",
    });

    expect(mounts()).toEqual(["/b folders/src/b RO never", "/a", "/c"]);
  });

  it.each([
    [COPY, "", 0],
    ["FROM a\nCOPY src /app/src\nCOPY Dockerfile /etc/", "", 0],
    [COPY, "src/b", 1],
    [`${COPY}\nRUN rm -r src`, "", 1],
    [`${COPY}\nFROM nginx`, "", 1],
    ["FROM a\nCOPY . .", "", 1],
    ["FROM a\nCOPY src /app", "", 1],
  ])("with %j that ignores %j needs %i mounts", (Dockerfile, ignored, count) => {
    expect(
      planned(built("./src:/app/src:ro"), { ...LARGE, Dockerfile, ".dockerignore": ignored }).mounts(),
    ).toHaveLength(count);
  });
});

describe("a large source", () => {
  function project() {
    const folder = writeProject({
      "compose.yaml": web("volumes: [./init:/docker-entrypoint-initdb.d:ro]"),
      "init/a.sql": "",
    });
    fs.truncateSync(join(folder, "init/a.sql"), 101 * 2 ** 20);
    return { files: [folder] };
  }

  it("is refused with its size and the line to write", () => {
    expect(() => declare("", {}, project())).toThrow(
      /\.\/init has 101 MiB.*100 MiB.*web: \{ mounts: \{ "\/docker-entrypoint-initdb\.d": ComposeMount\.UPLOAD.*ComposeMount\.VOLUME/,
    );
  });

  it("gets more time to load", () => {
    const services = { web: { mounts: { "/docker-entrypoint-initdb.d": ComposeMount.UPLOAD } } };

    const { stack } = declare("", {}, { ...project(), services });

    expect(inputsIn(stack, "install-service")).toMatchObject([{ limitSec: 1800 }]);
  });

  it("leaves the choice in a new project", () => {
    const inspection = inspect("", {}, project());

    expect(inspection.findings).toMatchObject({ refused: [], warning: [expect.stringContaining("101 MiB")] });
    expect(composeProgram("new ComposeApplication", { files: [], inspection })).toContain(
      '// "/docker-entrypoint-initdb.d": ComposeMount.UPLOAD,\n',
    );
  });
});

it("nocopy keeps the image's files out of a volume", () => {
  expect(planned(web("volumes: [db:/a:nocopy, /b]", "volumes: { db: }")).mounts()).toEqual([
    "/a volumes/db RW never",
    "/b services/web/b RW once",
  ]);
});

it.each([
  ["/etc/pihole/:/etc/pihole/", "warning", "a folder in the volume takes its place"],
  ["~/.app/a:/a:ro, ~/.app/b:/b", "warning", "a folder in the volume takes its place"],
  ["./missing:/a:ro", "warning", "becomes an empty folder"],
  ["./.git:/git:ro", "warning", "an empty folder takes its place"],
  ["undeclared:/a", "warning", "is kept anyway"],
  ["src:/a", "refused", "write ./src for a folder"],
  ["/srv/music:/a:ro, /srv/b:/b", "refused", "upload it from this computer with"],
  ["/etc/passwd:/etc/passwd", "refused", "belongs to the host"],
  ["/dev/shm:/dev/shm", "refused", "set shm_size"],
  ["/etc/ssl/certs:/etc/ssl/certs:ro", "refused", "certificates, or copy yours"],
  ["/srv/blog/proxy:/etc/caddy/Caddyfile", "refused", "where agents do not have it"],
  ["./.env:/app/.env", "warning", "is missing"],
] as const)("%s gets the level %s: %s", (mounts, level, text) => {
  const { findings } = inspect(web(`volumes: [${mounts}]`), { ".git/config": "", "src/a": "" });

  expect(findings[level][0]).toContain(text);
  expect(findings.refused).toHaveLength(level === "refused" ? 1 : 0);
});
