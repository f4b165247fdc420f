/** Keys whose meaning under Docker is not the obvious one. */
import { TaskFile } from "../../lib";
import { needsWrapper } from "../../lib/contracts/definition-format";
import { withExtraHosts } from "../../machines/agent/start/hosts";
import { declare, inspect, web } from "./application";

const VOLUME = "volumes: { stuff: }";

it.each(['[""]', `'""'`, '["${NOT_SET:-}"]', "[]"])(
  "entrypoint: %s leaves only the command",
  (entrypoint) => {
    const { spec } = declare(web(`entrypoint: ${entrypoint}\ncommand: [sleep, "9999"]`));

    expect(spec("web").command).toEqual(["sleep", "9999"]);
  },
);

it("a service restarts with those in its links, unless depends_on names them", () => {
  const others = "  a: { image: a }\n  b: { image: a }";

  expect(declare(web("links: [a, b:c]\ndepends_on: [a]", others)).spec("web").restartWith).toEqual([
    "blog-b",
  ]);
});

it.each([
  ["secrets", "file: ./key.txt", { mode: "0444" }],
  ["configs", "file: ./key.txt", {}],
  ["secrets", "environment: KEY", { mode: "0400", owner: "5:6" }],
  ["configs", "content: text", { mode: "0400", owner: "5:6" }],
])("mode, uid and gid of %s with %s give %j", (kind, source, options) => {
  const grant = `${kind}: [{ source: key, target: /key, mode: 0400, uid: "5", gid: "6" }]`;
  const { spec } = declare(web(grant, `${kind}: { key: { ${source} } }`), {
    "key.txt": "a",
    ".env": "KEY=a",
  });

  expect(spec("web").files?.["/key"]?._options).toEqual(options);
});

it.each([
  "env_file: ['${EXTRA:-/dev/null}']",
  "env_file: [{ path: /dev/null, format: raw }]",
  "label_file: /dev/null",
])("%s is an empty file", (keys) => {
  expect(inspect(web(keys)).findings.refused).toEqual([]);
});

it.each(["secrets", "configs"])("/dev/null in %s is an empty file", (kind) => {
  const { spec } = declare(
    web(`${kind}: [{ source: key, target: /key }]`, `${kind}: { key: { file: /dev/null } }`),
  );

  expect(spec("web").files?.["/key"]).toEqual(TaskFile.fromText("", { mode: "0444" }));
});

it.each([
  'extra_hosts: ["pair=192.0.2.1,[2001:db8::1]"]',
  'extra_hosts: ["pair:192.0.2.1", "pair=2001:db8::1"]',
  'extra_hosts: { pair: [192.0.2.1, "2001:db8::1"] }',
])("%s gives a name both addresses", (keys) => {
  const { extraHosts = {} } = declare(web(keys)).spec("web");

  expect(withExtraHosts("", extraHosts)).toBe("192.0.2.1 pair\n2001:db8::1 pair\n");
});

it("an octal escape in a file of variables is its character", () => {
  const props = { services: { web: { plainVariables: ["LETTER"] } } };
  const { spec } = declare(web("env_file: a.env"), { "a.env": String.raw`LETTER="\0101"` }, props);

  expect(spec("web").environment).toEqual({ LETTER: "A" });
});

describe("a mount", () => {
  it.each(["/mnt", "/dev/shm"])("of a volume works at %s", (path) => {
    const { spec } = declare(web(`volumes: ["stuff:${path}"]\nshm_size: 1g`, VOLUME));

    expect(spec("web").volumes).toMatchObject([{ path, subPath: "volumes/stuff" }]);
  });

  it.each([
    "volumes: [{ type: tmpfs, target: /dev/shm, tmpfs: { size: 256m } }]",
    "tmpfs: ['/dev/shm:size=256m']\nshm_size: 1g",
  ])("in memory sets the size of /dev/shm: %s", (keys) => {
    const { tmpfs, sharedMemoryMiB } = declare(web(keys)).spec("web");

    expect([tmpfs, sharedMemoryMiB]).toEqual([[{ path: "/dev/shm", sizeMiB: 256 }], undefined]);
  });

  it.each([
    ["stuff:/", "would hide the whole image"],
    ["stuff:/etc", "would hide /etc/hosts"],
    ["./hosts:/etc/hosts:ro", "put its lines into extra_hosts"],
    ["stuff:/mnt/mesos", "every task has its own /mnt/mesos"],
    ["stuff:data", "must be absolute"],
  ])("%s is refused in the words of the file, and can be left out", (mount, text) => {
    const { findings, remedies } = inspect(web(`volumes: ["${mount}"]`, VOLUME), { hosts: "" });

    expect(findings.refused).toEqual([expect.stringContaining(text)]);
    expect(remedies).toMatchObject([[{ kind: "skipMount" }]]);
  });
});

describe("a refusal names Windows", () => {
  const refusals = (keys: string) =>
    inspect(
      web(
        `${keys}\npull_policy: build`,
        String.raw`${VOLUME}${"\n"}secrets: { key: { file: 'C:\key.txt' } }`,
      ),
    ).findings.refused;

  it.each(
    String.raw`volumes: ['C:\data:C:\app']
volumes: ['stuff:c:\app:ro']
volumes: ['C:\data']
volumes: ['C:/Users/me/a.conf:/a.conf:ro']
volumes: ['\\.\pipe\docker_engine:\\.\pipe\docker_engine']
volumes: [{ type: npipe, source: '\\.\pipe\a', target: '\\.\pipe\a' }]
build: 'C:\source'
build: '.\source'
env_file: 'settings\a.env'
extends: { file: '..\base.yaml', service: a }
working_dir: 'C:\app'
secrets: [key]`.split("\n"),
  )("for %s", (keys) => {
    expect(refusals(keys)).toEqual([expect.stringContaining("it has a Windows path")]);
  });

  it("not for another backslash", () => {
    expect(refusals(String.raw`command: 'a\b "c'`)).toEqual([expect.not.stringContaining("Windows")]);
  });
});

it.each([
  ["network_mode: service:web", "network_mode"],
  ["privileged: true", "privileged"],
  ["env_file: missing.env", "env_file"],
])("the report says that run cannot start a service of another profile with %s", (keys, key) => {
  const others = `  step: { image: a, profiles: [setup], ${keys} }\n  fine: { image: a, profiles: [setup] }`;

  const { refused, warning } = inspect(web("", others)).findings;

  expect(refused).toEqual([]);
  expect(warning).toEqual([expect.stringContaining(`step: ${key}: its profile is not active`)]);
});

it.each([
  ["/mnt", true],
  ["/dev/shm", true],
  ["/mnt/data", false],
])("a whole volume at %s is mounted after those of Mesos: %s", (path, isLater) => {
  expect(needsWrapper([{ container_path: path, host_path: "/data", mode: "RW" }])).toBe(isLater);
});
