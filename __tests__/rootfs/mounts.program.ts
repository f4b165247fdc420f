import * as fs from "node:fs";
import { forMesos } from "../../machines/launcher/services/container-start";
import { storeArchive } from "../../machines/launcher/model/task-files";
import { type MesosTaskProps, TaskFile, TaskSecret, Volume } from "../../lib";
import { startIn } from "../../lib/contracts/container-spec";
import type { TaskInfo } from "../../lib/contracts/definition-format";
import { withMounts } from "../../lib/task/definition/mount-info";
import { resolveTask } from "../../lib/task/properties/resolve-task";
import { TestHost } from "../launcher/support/test-host";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";
import { printed, TestContainer } from "./test-container";

const SECRET = "se\0cret\n";

let container: TestContainer;
const path = (name: string) => container.path(name);
const write = (...args: Parameters<TestContainer["write"]>) => container.write(...args);

beforeEach(() => {
  container = new TestContainer("image/run/data", "image/var", "mounted", "outside", "source/empty");
  fs.symlinkSync("/run", path("image/var/run"));
});
afterEach(() => container.remove());

/** Takes a task with a volume at /run/data through the construct, the launcher and the agent. */
function start(props: Partial<MesosTaskProps>, script: string, hasArchive = true) {
  const stack = testStack();
  const cluster = importedCluster(stack);
  const volumes = [{ volume: Volume.fromId(cluster, "data@agent-1"), path: "/run/data" }];
  const spec = withMounts(
    stack,
    resolveTask(stack, { cluster, taskName: "web", image: "nginx", volumes, ...props }),
  );
  const info = taskInfo(spec, "web-1");
  const value = { type: "VALUE", value: { data: Buffer.from(SECRET).toString("base64") } };
  const fetched = JSON.stringify(info, (key, member: unknown) => (key === "secret" ? value : member));
  const master = new TestHost();
  if (hasArchive) storeArchive(master, "web", info, spec.archive?.gzipped.toString("base64"));
  const { command, data = "" } = JSON.parse(forMesos(master, "web", fetched).json) as TaskInfo & {
    data?: string;
  };
  const variables = Object.fromEntries(
    (command.environment?.variables ?? []).map((one) => [one.name, one.value ?? ""]),
  );
  write(
    "config",
    Buffer.concat([Buffer.from(JSON.stringify(variables)), Buffer.from(data, "base64"), Buffer.from("more")]),
  );
  return container.start(
    { spec: startIn(variables), variables, info: { working_directory: "/work" } },
    script,
  );
}

describe("the mounts of a task on its agent", () => {
  it("have files byte for byte, in place of those of the image", () => {
    write("source/bytes", Buffer.from([...Array(256).keys()]));
    write(`source/é ${"n".repeat(200)}/$(text)`, "\ufeffa\r\n");
    write("source/nothing", "");
    write("source/script", "#!/bin/sh\necho runs\n", 0o755);
    fs.symlinkSync("../".repeat(50), path("source/link"));
    write("image/site/old", "");
    write("image/etc/app.conf", "old");
    const files = { "/site": TaskFile.fromPath(path("source")), "/etc/app.conf": TaskFile.fromText("new") };
    const environment = { TAR_OPTIONS: "--to-stdout" };

    const script = "diff -r --no-dereference site $top/source; site/script; cat etc/app.conf";
    expect(start({ files, environment }, script)).toEqual(printed("runs\nnew"));
  });

  it("keep a secret in memory, and leave nothing in the sandbox", () => {
    const files = {
      "/var/run/secrets/key": TaskFile.fromSecret(TaskSecret.fromParameter("/key"), { mode: "0400" }),
    };

    const script =
      "cat run/secrets/key; stat -c %a run/secrets/key; stat -f -c %T run/secrets/key; ls -A $top/sandbox";
    expect(start({ files }, script)).toEqual(printed(`${SECRET}400\ntmpfs\n`));
    expect(fs.readFileSync(`${container.root}/run/secrets/key`, "utf8")).toBe("");
  });

  it("may be nested, and never hide a volume", () => {
    write("mounted/kept", "kept ");
    const files = {
      "/site": TaskFile.fromPath(path("source")),
      "/site/new/a ": TaskFile.fromText("folder "),
      "/run/data/b": TaskFile.fromText("volume "),
      "/run/c": TaskFile.fromText("tmpfs"),
    };

    const script = "cat run/data/kept 'site/new/a ' run/data/b run/c";
    expect(start({ files, tmpfs: [{ path: "/var/run" }] }, script)).toEqual(
      printed("kept folder volume tmpfs"),
    );
  });

  it("follow no link of an image or a volume out of the container", () => {
    fs.symlinkSync(path("outside"), path("image/absolute"));
    fs.symlinkSync("../../../../outside", path("image/relative"));
    fs.symlinkSync(path("outside/c"), path("mounted/c"));
    const file = TaskFile.fromText("a");
    const files = { "/absolute/a": file, "/relative/b": file, "/run/data/c": file };

    const script = `cat '.${path("outside")}'/{a,c} outside/b; ls -A $top/outside`;
    expect(start({ files }, script)).toEqual(printed("aaa"));
  });

  it("let a task with a read-only root write only to its volumes and its memory", () => {
    const props = {
      readOnlyRoot: true,
      files: { "/site": TaskFile.fromPath(path("source")) },
      tmpfs: [{ path: "/cache", sizeMiB: 2, mode: "0700" }],
      sharedMemoryMiB: 3,
    };

    const script = `for one in . tmp work site cache dev/shm run/data; do if touch $one/a 2>/dev/null; then echo $one; fi; done
      stat -c %a cache dev/shm; df -m --output=size cache dev/shm | tail -n 2 | xargs; ls -d tmp work`;
    expect(start(props, script)).toEqual(printed("cache\ndev/shm\nrun/data\n700\n1777\n2 3\ntmp\nwork\n"));
  });

  it("may be at /mnt and /dev/shm, also with a read-only root", () => {
    write("source/a", "at /mnt ");
    write("prepare", 'mount --bind -o X-mount.mkdir . "$1/mnt/mesos/sandbox"');
    const files = { "/mnt": TaskFile.fromPath(path("source")) };
    const props = { readOnlyRoot: true, files, tmpfs: [{ path: "/dev/shm", sizeMiB: 2 }] };

    const script = "cat mnt/a; df -m --output=size dev/shm | tail -n 1 | xargs";
    expect(start(props, script)).toEqual(printed("at /mnt 2\n"));
  });

  it.each([
    ["/var", true, "/var must be a file in the container, or a path at which one can be created\n"],
    ["/loop", true, "/loop is behind a loop of links\n"],
    [
      "/a",
      false,
      "the files of this task have not arrived from the master; run cdktf-mesos deploy --repair\n",
    ],
  ])("fail the start if a file cannot be at %s", (target, hasArchive, stderr) => {
    fs.symlinkSync("loop", path("image/loop"));

    const files = { [target]: TaskFile.fromText("a") };
    expect(start({ files }, "echo started", hasArchive)).toEqual({ status: 1, stdout: "", stderr });
  });
});

it("folders of volumes are mounted within each other, and no link leads out of them", () => {
  const [folder, outside] = [path("source"), path("outside")];
  fs.symlinkSync(outside, path("source/link"));
  const at = (inside: string, subPath: string) => ({ path: inside, folder, subPath });
  const volumes = [
    { ...at("/app", "/"), isReadOnly: true as const },
    at("/app/link", "/my $files"),
    at("/app/uploads", "/my $files"),
  ];

  const script = `touch app/uploads/a .${outside}/b; touch app/c 2>/dev/null || echo refused`;
  expect(container.start({ spec: { volumes } }, script)).toEqual(printed("refused\n"));
  expect(container.start({ spec: { volumes: [at("/app", "/link")] } })).toMatchObject({
    status: 1,
    stderr: "the volume at /app has a symbolic link where its 'subPath' needs a folder\n",
  });
  expect([fs.readdirSync(path("source/my $files")), fs.readdirSync(outside)]).toEqual([["a", "b"], []]);
});

it("a variable named like an earlier setting of ours reaches the task as it is, and sets nothing", () => {
  const environment = { CDKTF_MESOS_MOUNTS: "tmpfs\t-\tmode=1777\t/var", CDKTF_MESOS_ULIMITS: "x" };
  const script = `jq -c '(.environment.variables | from_entries), .rlimits' <<<"$info"; ls var`;

  expect(start({ environment }, script)).toEqual(
    printed(`${JSON.stringify({ ...environment, HOME: "/" })}\nnull\nrun\n`),
  );
});
