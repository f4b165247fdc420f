import { tmpdir } from "node:os";
import { ComposeMount } from "../../lib";
import { allResources } from "../support/template";
import { declare, inspect, web } from "./application";
import type { Files } from "./projects";

const FILES: Files = { Dockerfile: "FROM scratch", "src/main.js": "", "data/local": "" };

describe("a mount of a service that is built", () => {
  it.each([
    ["./src:/app/src:ro", "decided", "./src is uploaded"],
    [
      "/srv/photos:/photos",
      "warning",
      "/srv/photos is on the host, so a folder in the volume takes its place",
    ],
    ["/usr/local/mysql/data:/var/lib/mysql", "warning", "a folder in the volume takes its place"],
    ["/var/lib/mysql", "warning", "name the volume"],
    ["/etc/localtime:/etc/localtime:ro", "no effect", "set the variable TZ"],
    ["./missing.conf:/etc/app.conf", "warning", "./missing.conf is missing"],
    ["./missing:/srv:ro", "warning", "./missing is missing"],
    ["/var/run/docker.sock:/var/run/docker.sock", "refused", "Docker's socket"],
    ["/lib/modules:/lib/modules", "refused", "belongs to the host"],
    ["/srv/photos:/photos:ro", "refused", "copy it beside the Compose file"],
    ["undeclared:/data", "warning", "the file does not declare the volume undeclared"],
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

  it("in a folder of the host does not take in a project that lies there", () => {
    const { findings } = inspect(web(`volumes: ["${tmpdir()}:/scratch", ./src:/www:ro]`), FILES);

    expect(findings.decided).toEqual([expect.stringContaining("./src is uploaded")]);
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
