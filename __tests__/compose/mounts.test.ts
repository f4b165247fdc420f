import { tmpdir } from "node:os";
import { ComposeMount, DefaultsVersion } from "../../lib";
import { allResources } from "../support/template";
import { declare, inspect as inspectWith, web } from "./application";
import type { Files } from "./projects";

/** These tests are about the versions that guess; binds.test.ts has the later ones. */
const inspect = (yaml: string, files?: Files) =>
  inspectWith(yaml, files, { defaultsVersion: DefaultsVersion.V9 });

const FILES: Files = {
  Dockerfile: "FROM scratch",
  "nginx.conf": "",
  "src/main.js": "",
  "init/1.sql": "",
  "data/local": "",
  "conf.d/a.conf": "",
  "empty/.gitkeep": "",
  "app.sqlite": "",
  "instance/app.db": "SQLite format 3\0",
  "src/dev.db": "SQLite format 3\0",
  "conf.d/zone.db": "$TTL 60",
};

describe("a mount of a service that is built", () => {
  it.each([
    ["./nginx.conf:/etc/nginx/nginx.conf", "warning", "./nginx.conf is uploaded, read-only"],
    ["./init:/docker-entrypoint-initdb.d", "warning", "./init is uploaded, read-only"],
    ["./conf.d:/srv/conf.d", "warning", "./conf.d is uploaded, read-only"],
    ["./src:/app/src:ro", "decided", "./src is uploaded"],
    ["./src:/app/src", "warning", "./src is left out: it is code"],
    [".:/app", "warning", ". is left out: it is the code"],
    ["/app/node_modules", "warning", "/app/node_modules is left out"],
    ["./pg:/var/lib/postgresql/18", "decided", "./pg is data"],
    ["./empty:/app/state", "warning", "./empty is empty or missing"],
    ["./instance:/app/instance", "warning", "./instance has a database, so it is kept in the volume"],
    ["./data:/data", "warning", "what is in it on this computer is not uploaded"],
    [
      "/srv/photos:/photos",
      "warning",
      "/srv/photos is on the host, so a folder in the volume takes its place",
    ],
    ["/usr/local/mysql/data:/var/lib/mysql", "warning", "a folder in the volume takes its place"],
    ["./example.com:/www/example.com", "warning", "./example.com is empty or missing"],
    ["/var/lib/mysql", "warning", "name the volume"],
    ["/etc/localtime:/etc/localtime:ro", "no effect", "set the variable TZ"],
    ["./missing.conf:/etc/app.conf", "refused", "./missing.conf is missing"],
    ["./missing:/srv:ro", "refused", "./missing is missing"],
    ["./app.sqlite:/app.sqlite", "refused", "mount its folder instead"],
    ["/var/run/docker.sock:/var/run/docker.sock", "refused", "Docker's socket"],
    ["/lib/modules:/lib/modules", "refused", "belongs to the host"],
    ["/srv/photos:/photos:ro", "refused", "copy it beside the Compose file"],
    ["undeclared:/data", "refused", "the file does not declare the volume undeclared"],
  ] as const)("%s is %s: %s", (mount, level, text) => {
    const { findings } = inspect(`services:\n  web:\n    build: .\n    volumes:\n      - ${mount}`, FILES);

    expect(Object.values(findings).flat()).toEqual(findings[level]);
    expect(findings[level]).toEqual([expect.stringMatching(/compose\.yaml:5: web: volumes: /)]);
    expect(findings[level][0]).toContain(text);
  });
});

describe("data", () => {
  const folders = (yaml: string) =>
    inspect(yaml).services.flatMap(({ data }) => data.map(({ folder }) => folder));

  it("is in folders of one volume, whose names do not depend on the service", () => {
    const file = (name: string) =>
      `services: { ${name}: { image: db, volumes: ["db:/a", "./data:/b", "../logs:/c", "~/game:/d"] } }\nvolumes: { db: }`;

    expect(folders(file("db"))).toEqual(["volumes/db", "folders/data", "folders/_up/logs", "host/~/game"]);
    expect(folders(file("renamed"))).toEqual(folders(file("db")));
  });

  it("is shared by volumes_from, and with a service that only reads its folder", () => {
    const { spec, application, stack } = declare(
      web(
        "volumes: [./uploads:/app/uploads]",
        "  proxy: { image: nginx, volumes: [./uploads/small:/www:ro] }\n  reader: { image: a, volumes_from: [web:ro] }",
      ),
    );

    const mounts = ["web", "proxy", "reader"].flatMap((name) =>
      spec(name).volumes.map(({ subPath, readOnly }) => [subPath, readOnly]),
    );
    expect(mounts).toEqual([
      ["folders/uploads", false],
      ["folders/uploads/small", true],
      ["folders/uploads", true],
    ]);
    expect(application.volume?.volumeName).toBe("blog-data");
    expect(allResources(stack).filter(({ type }) => type === "aws_ebs_volume")).toMatchObject([
      { block: { size: 20 } },
    ]);
  });

  it.each([
    ["./db/init.sql:/docker-entrypoint-initdb.d/init.sql:ro", "decided", "./db/init.sql is uploaded"],
    ["./db/init:/docker-entrypoint-initdb.d:ro", "decided", "./db/init is uploaded"],
    ["./db/my.cnf:/etc/my.cnf:ro", "refused", "./db/my.cnf is missing"],
    ["./db/certs:/etc/nginx/certs:ro", "warning", "./db/certs is in the volume"],
    ["./db/dumps:/dumps:ro", "decided", "./db/dumps is in the volume"],
    ["./db/init:/www", "warning", "./db/init is in the volume"],
  ] as const)("in ./db makes %s %s: %s", (mount, level, text) => {
    const { findings } = inspect(web(`volumes: [./db:/var/lib/mysql, "${mount}"]`), {
      "db/init.sql": "",
      "db/init/1.sql": "",
      "db/certs/a.pem": "",
    });

    expect(findings[level]).toContainEqual(expect.stringContaining(text));
  });

  it("in a folder of the host does not take in a project that lies there", () => {
    const { findings } = inspect(web(`volumes: ["${tmpdir()}:/scratch", ./src:/www:ro]`), FILES);

    expect(findings.decided).toEqual([expect.stringContaining("./src is uploaded")]);
  });

  it("may be in /config, so uploading that gets a warning", () => {
    const { findings } = inspect(web("volumes: [./app:/config]"), { "app/config.xml": "" });

    expect(findings.warning).toEqual([expect.stringContaining("the task cannot write there")]);
  });

  it("below ${PWD} is beside the file, wherever the command runs", () => {
    const { findings, services } = inspect(web('volumes: ["${PWD}/data:/data"]'));

    expect(findings.refused).toEqual([]);
    expect(services[0]?.data).toMatchObject([{ folder: "folders/data" }]);
  });

  it("has several writers only if the file or the user says so", () => {
    const file = (keys: string) => web(`volumes: [./data:/data]\n${keys}`);

    expect(declare(file("scale: 2")).spec("web").replicas).toBe(2);
    expect(() => declare(file(""), {}, { services: { web: { replicas: 2 } } })).toThrow(
      "allowConcurrentWriters",
    );
    expect(
      declare(file(""), {}, { services: { web: { replicas: 2, allowConcurrentWriters: true } } }).spec("web")
        .replicas,
    ).toBe(2);
  });

  it("keeps its volume while the file declares one that no service uses", () => {
    expect(declare(web("", "volumes: { db: }")).application.volume?.volumeName).toMatch(/-data$/);
  });

  it("needs no volume if there is none", () => {
    expect(declare(web("")).application.volume).toBeUndefined();
  });
});

it("the property mounts changes the automatic choice", () => {
  const mounts = {
    "/a": ComposeMount.VOLUME,
    "/data": ComposeMount.FILES,
    "/var/run/docker.sock": ComposeMount.NONE,
  };

  const { spec } = declare(
    web("volumes: [./src:/a, ./data:/data, /var/run/docker.sock:/var/run/docker.sock]"),
    FILES,
    { services: { web: { mounts } } },
  );

  expect([spec("web").volumes.map(({ path }) => path), Object.keys(spec("web").files ?? {})]).toEqual([
    ["/a"],
    ["/data"],
  ]);
});
