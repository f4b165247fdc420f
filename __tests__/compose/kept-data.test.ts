import { DefaultTokenResolver, StringConcat, TerraformHclModule, Testing, Tokenization } from "cdktf";
import { type ComposeApplicationProps, ComposeMount, UpdateStrategy } from "../../lib";
import { variablesIn, readApplication } from "../../lib/compose/application-files";
import { dataLosses, lossText, type ServiceData } from "../../lib/contracts/data-losses";
import { DataRecord } from "../../lib/workloads/image-volumes/data-record";
import { Findings } from "../../lib/compose/reading/findings";
import { TaskRegistry } from "../../lib/deployment/task-registry";
import { TerraformData } from "../../lib/private/terraform-data";
import { allResourcesOf, type Template } from "../../client/stacks/template";
import type { ReplicaStatus } from "../../client/cluster/replicas";
import { volumeView } from "../../cli/commands/cp/places";
import type { Declaration } from "../../cli/deploy/summary/declarations";
import { declare, web } from "./application";
import { type Files, writeProject } from "./projects";

type Props = Partial<ComposeApplicationProps>;

const [KNOWN, UNREAD, PLAIN] = ["with-volume:1", "unreadable:1", "app:1"];
/** It rules out the folder for a `VOLUME`. */
const OVERLAP = { services: { db: { updateStrategy: UpdateStrategy.START_FIRST } } };

const service = (name: string, image: string, ...volumes: string[]) =>
  `  ${name}: ${JSON.stringify({ image, volumes })}\n`;
const db = (image: string, ...volumes: string[]) => service("db", image, ...volumes);

function declared(services: string, props: Props = {}) {
  const yaml = `volumes: { old: {}, new: {} }\nservices:\n${services}`;
  return declare(yaml, { "app.conf": "a" }, props);
}

function recorded(services: string, props?: Props): ServiceData[] {
  const all = declared(services, props).stack.node.findAll();
  return all.flatMap((one) => (one instanceof DataRecord ? [...one.services.values()] : []));
}

/** The record of services that keep the data of each `VOLUME` in their containers. */
const unkept = (services: string): ServiceData[] =>
  recorded(services).map((one) => ({ ...one, store: undefined }));

function refusal(before: readonly ServiceData[], services: string, props?: Props): string {
  const losses = dataLosses(before, recorded(services, props));
  return losses.length === 0 ? "" : lossText(losses);
}

/** The property that a refusal prints. */
function advised(text: string, property: keyof Props): Props {
  return { [property]: JSON.parse(new RegExp(`^  ${property}: (.*)`, "m").exec(text)?.[1] ?? "") as unknown };
}

describe("an edit after which a service would start empty", () => {
  it.each([
    ["a named volume for a VOLUME", db(KNOWN), db(KNOWN, "new:/srv/data"), "services/db/srv/data"],
    ["the same with an unread image", db(UNREAD), db(UNREAD, "new:/d"), "services/db/d"],
    ["a renamed service", service("pg", KNOWN), db(KNOWN), "services/pg"],
    ["the same with an unread image", service("pg", UNREAD), db(UNREAD), "services/pg"],
    ["the same with an anonymous volume", service("pg", PLAIN, "/d"), db(PLAIN, "/d"), "services/pg/d"],
    ["both at once", service("pg", KNOWN), db(KNOWN, "new:/srv/data"), "services/pg/srv/data"],
    ["a renamed volume", db(PLAIN, "old:/d"), db(PLAIN, "new:/d"), "volumes/old"],
    ["a renamed folder", db(PLAIN, "./old:/d"), db(PLAIN, "./new:/d"), "folders/old"],
    ["a volume for a folder", db(PLAIN, "./old:/d"), db(PLAIN, "new:/d"), "folders/old"],
    ["a mount within another", db(PLAIN, "old:/d"), db(PLAIN, "old:/d", "new:/d/e"), "volumes/old/e"],
  ])("is refused, and its advice mounts the old folder: %s", (_, old, edited, folder) => {
    const before = recorded(old);

    const props = advised(refusal(before, edited), "dataFolders");

    expect(refusal(before, edited, props)).toBe("");
    expect(
      declared(edited, props)
        .spec("db")
        .volumes.map(({ subPath }) => subPath),
    ).toContain(folder);
  });

  const backup = service("backup", PLAIN, "old:/b:ro");
  it.each<[string, string, string, Props?]>([
    ["a removed mount", db(PLAIN, "old:/d") + backup, db(PLAIN) + backup],
    ["a mount that leaves its VOLUME", db(KNOWN, "old:/srv/data"), db(KNOWN, "old:/srv")],
    ["an image without the VOLUME", db(KNOWN), db(PLAIN)],
    ["START_FIRST", db(UNREAD), db(UNREAD), OVERLAP],
    ["a renamed application", db(KNOWN), db(KNOWN), { applicationName: "shop" }],
    ["swapped volumes", db(PLAIN, "old:/d", "new:/e"), db(PLAIN, "new:/d", "old:/e")],
    [
      "two renamings that look alike",
      db(KNOWN) + service("a", KNOWN),
      service("b", KNOWN) + service("c", KNOWN),
    ],
  ])("is refused until its data is named: %s", (_, old, edited, props = {}) => {
    const before = recorded(old);

    const text = refusal(before, edited, { ...props, abandonedData: ["blog-data"] });

    expect(text).toContain("To keep the data, undo that change");
    expect(text).not.toContain("dataFolders");
    expect(refusal(before, edited, { ...props, ...advised(text, "abandonedData") })).toBe("");
  });

  it("names the earlier application", () => {
    expect(refusal(recorded(db(KNOWN)), db(KNOWN), { applicationName: "shop" })).toContain(
      'applicationName: "blog"',
    );
  });

  it("advises move-data for data in a container, once its path is known", () => {
    const [known, unread] = [unkept(db(KNOWN)), unkept(db(UNREAD))];

    expect(refusal(unread, db(UNREAD), OVERLAP)).toBe("");
    expect(refusal(known, db(KNOWN))).toMatch(/\["blog-db:\/srv\/data"\][^]*move-data --with-edits$/);
    expect(refusal(unread, db(UNREAD))).toContain("give the path of each VOLUME a named volume");
    expect(refusal(unread, db(UNREAD, "new:/d"))).toMatch(/\["blog-db:\/d"\][^]*move-data --with-edits$/);
  });

  it("offers a removed service's folder only for its new name, and says that nothing is deleted", () => {
    expect(refusal(recorded(service("cache", KNOWN)), db(PLAIN, "new:/srv/data"))).toMatch(
      /^If blog-db is the new name of blog-cache, add[^]*which stays in the volume/m,
    );
    expect(refusal(unkept(db(KNOWN)), db(KNOWN))).not.toContain("stays in the volume");
  });

  it("finds the first folder after a second renaming", () => {
    const props = { dataFolders: { "services/pg": "services/first" } };

    expect(refusal(recorded(service("pg", KNOWN), props), db(KNOWN), props)).toContain(
      '{ "services/db": "services/first" }',
    );
  });
});

it.each<[string, string, string, Props?]>([
  ["a removed service", db(KNOWN) + service("web", PLAIN), service("web", PLAIN)],
  [
    "a renamed service with a named volume",
    service("pg", KNOWN, "old:/srv/data"),
    db(KNOWN, "old:/srv/data"),
  ],
  ["an anonymous volume for a VOLUME", db(KNOWN), db(KNOWN, "/srv/data")],
  ["another path for a volume", db(PLAIN, "old:/d"), db(PLAIN, "old:/e")],
  ["a volume for the container's own files", db(PLAIN), db(PLAIN, "new:/d")],
  ["a file within a volume", db(PLAIN, "old:/d"), db(PLAIN, "old:/d", "./app.conf:/d/app.conf")],
  ["a file that becomes read-only", db(PLAIN, "./app.conf:/app.conf"), db(PLAIN, "./app.conf:/app.conf:ro")],
  ["a lookup that fails", db(KNOWN), db(UNREAD)],
  ["a lookup that works again", db(UNREAD), db(KNOWN)],
  ["keepImageVolumes: false", db(KNOWN), db(KNOWN), { services: { db: { keepImageVolumes: false } } }],
  [
    "ComposeMount.NONE",
    db(PLAIN, "old:/d"),
    db(PLAIN, "old:/d"),
    { services: { db: { mounts: { "/d": ComposeMount.NONE } } } },
  ],
])("%s needs no consent", (_, old, edited, props = {}) => {
  expect(refusal(recorded(old), edited, props)).toBe("");
});

describe("a removed service", () => {
  const lost = (old: ServiceData[], between: ServiceData[], services: string, props?: Props) =>
    dataLosses(between, recorded(services, props), old);

  it("must return with its folder, or with consent", () => {
    const [old, edited] = [recorded(db(PLAIN, "old:/d")), db(PLAIN, "new:/d")];

    const text = lossText(lost(old, [], edited));

    expect(text).toContain('{ "volumes/new": "volumes/old" }');
    expect(lost(old, [], edited, advised(text, "dataFolders"))).toEqual([]);
    expect(lost(old, [], edited, advised(text, "abandonedData"))).toEqual([]);
    expect(lost(old, [], db(PLAIN, "old:/d"))).toEqual([]);
  });

  it("is not compared with a new service of another name", () => {
    expect(lost(recorded(db(KNOWN)), [], service("pg", KNOWN))).toEqual([]);
  });

  it("has no data in its container", () => {
    expect(lost(unkept(db(KNOWN)), [], db(KNOWN))).toEqual([]);
  });

  it.each([KNOWN, UNREAD])("of %s leaves its folder to the service that has taken it over", (image) => {
    const props = { dataFolders: { "services/pg": "services/db", "services/db": "services/db-2" } };
    const pg = service("pg", image);

    expect(lost(recorded(db(image)), recorded(pg, props), pg + db(image), props)).toEqual([]);
  });
});

it("records no edit that has not reached the masters, or that an agent refuses", () => {
  const record = declared(db(KNOWN))
    .stack.node.findAll()
    .find((one) => one instanceof DataRecord) as DataRecord;

  expect(
    Tokenization.resolve(record.dependsOn, {
      scope: record,
      resolver: new DefaultTokenResolver(new StringConcat()),
    }),
  ).toEqual([expect.stringContaining("Manifest"), expect.stringContaining("AgentCheck")]);
});

describe("dataFolders", () => {
  it("points out a typo in a folder", () => {
    const [before, edited] = [recorded(db(PLAIN, "old:/d")), db(PLAIN, "new:/d")];

    expect(refusal(before, edited)).not.toContain("instead");
    expect(refusal(before, edited, { dataFolders: { "volumes/new": "volumes/odl" } })).toContain(
      "'dataFolders' gives it volumes/odl instead.",
    );
  });

  it("points out a typo in a key", () => {
    const dataFolders = {
      "volumes/nwe": "volumes/a",
      "volumes/new": "volumes/b",
      "services/db": "services/c",
    };
    const { metadata } = declared(db(KNOWN, "new:/d"), { dataFolders }).application.node;

    expect(
      metadata.map(({ data }) => String(data)).filter((text) => text.includes("matches no mount")),
    ).toEqual([expect.stringContaining('"volumes/nwe"')]);
  });

  it.each([KNOWN, UNREAD])("lets no new service of %s into a folder that had its name", (image) => {
    const services = db(image) + service("pg", image, "new:/srv/data");
    const dataFolders = { "volumes/new": "services/db/srv/data" };

    expect(() => declared(services, { dataFolders })).toThrow('add "services/db": "services/db-2" there');
    expect(() =>
      declared(services, { dataFolders: { ...dataFolders, "services/db": "services/db-2" } }),
    ).not.toThrow();
  });

  describe("with cp", () => {
    function folderOf(name: string, dataFolders: Record<string, string>, subpath?: string) {
      const mount = { type: "volume", source: "new", target: "/d", volume: { subpath } };
      const blog = declared(`  db: ${JSON.stringify({ image: PLAIN, volumes: [mount] })}`, { dataFolders });
      const { policies } = blog.stack.node
        .findAll()
        .find((one) => one instanceof TaskRegistry) as TaskRegistry;
      const volumes = blog.spec("db").volumes.map((one) => ({ ...one, name: "blog-data" }));
      const replica: Partial<ReplicaStatus> = { service: "blog-db", volumes };
      const declarations = new Map([["blog-db", { policy: policies.of("blog-db") } as Declaration]]);
      return volumeView(name, ["blog-data"], [replica as ReplicaStatus], declarations)?.mount.subPath;
    }

    it.each(["volumes/old", "volumes/old/e", "services/db/d"])("gives %s only its new name", (folder) => {
      expect(folderOf("new", { "volumes/new": folder })).toBe(folder);
      expect(folderOf("new", { "volumes/new": folder }, "part")).toBe(folder);
      expect(folderOf("old", { "volumes/new": folder })).toBeUndefined();
    });

    it("refuses a volume of which a part is elsewhere", () => {
      expect(() => folderOf("new", { "volumes/new/part": "volumes/old" }, "part")).toThrow(
        /keeps new\/part apart.*blog-db:\/d/,
      );
    });
  });

  it("stays within the volume", () => {
    expect(() => declared(db(PLAIN), { dataFolders: { "volumes/new": "../other" } })).toThrow(
      /'dataFolders' must be a folder .* got "..\/other"; copy the entry/,
    );
  });
});

describe("the recorded variables", () => {
  afterEach(() => jest.restoreAllMocks());

  function states(keys: string, files: Files = {}): Record<string, string> {
    const findings = new Findings();
    readApplication({ files: [writeProject({ "compose.yaml": web(keys), ...files })] }, findings);
    return Object.fromEntries([...variablesIn(findings)].map(([name, { state }]) => [name, state]));
  }

  it("include defaults, passed variables, optional files and profiles", () => {
    const keys = 'environment: ["A=$ONE", "B=${TWO:-b}", THREE]\nenv_file: [{ path: .env, required: false }]';
    const names = ["ONE", "TWO", "THREE", "COMPOSE_PROFILES"];
    const all = (state: string) =>
      Object.fromEntries([...names, "env_file 1 of web"].map((name) => [name, state]));

    expect(states(keys, { ".env": names.map((name) => `${name}=x\n`).join("") })).toMatchObject(all("set"));
    expect(states(keys)).toMatchObject(all("missing"));
  });

  it("let the shell replace a default for one deploy, but not that of a password", () => {
    jest.replaceProperty(process, "env", { TAG: "2", DB_PASSWORD: "x", DB: "postgres://me:hunter2@db" });

    expect(states("command: echo ${TAG:-1} ${DB_PASSWORD:-a} ${DB:-b}")).toMatchObject({
      TAG: "empty",
      DB_PASSWORD: "set",
      DB: "set",
    });
  });

  it("have no part of a value as a name", () => {
    const found = states('environment: ["$ONE"]', { ".env": "ONE=hunter1\nTWO=a$hunter2\n" });

    expect(Object.keys(found).join()).not.toContain("hunter");
    expect(found["variable 1 in the value of TWO"]).toBe("missing");
  });
});

it("the gate of a plain apply holds your resources and modules, but names none that has moved away", () => {
  const { stack } = declared(db(PLAIN, "old:/data"));
  new TerraformHclModule(stack, "Queue", { source: "example/queue/aws" });
  new TerraformData(stack, "New", {}).addMoveTarget("new");
  new TerraformData(stack, "Old", {}).moveTo("new");

  const resources = allResourcesOf(JSON.parse(Testing.synth(stack)) as Template);
  const held = resources.find(({ id }) => id.includes("_Release_"))?.args.depends_on;

  expect(held).toEqual(expect.arrayContaining(["module.Queue", "terraform_data.New"]));
  expect(held).not.toContain("terraform_data.Old");
});
