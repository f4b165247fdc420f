import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { randomBytes } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { App, TerraformVariable } from "cdktf";
import { MesosJob, MesosTask, type MesosTaskProps, TaskFile, TaskSecret, Volume } from "../../lib";
import { withMounts } from "../../lib/task/definition/mount-info";
import { FILE_LIMITS } from "../../lib/task/properties/file-source";
import { resolveTask } from "../../lib/task/properties/resolve-task";
import { inputsIn } from "../support/step-inputs";
import { importedCluster, testStack } from "../support/stacks";
import { taskInfo } from "../support/task-info";

const MASTER_ROLE = "arn:aws:iam::123456789012:role/masters";
const TEXT = TaskFile.fromText("a");

let folder: string;
let stack: ReturnType<typeof testStack>;
let cluster: ReturnType<typeof importedCluster>;

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-files-"));
  stack = testStack();
  cluster = importedCluster(stack, { masterRoleArn: MASTER_ROLE });
});
afterEach(() => fs.rmSync(folder, { recursive: true }));

const propsOf = (props: Partial<MesosTaskProps>) => ({ cluster, taskName: "web", image: "nginx", ...props });
const specOf = (props: Partial<MesosTaskProps>) => withMounts(stack, resolveTask(stack, propsOf(props)));
const mountsOf = (props: Partial<MesosTaskProps>) => specOf(props).container.mounts;
const hashOf = (file: TaskFile) => specOf({ files: { "/a": file } }).archive?.hash;

function write(name: string, content: string | Buffer, mode = 0o600): string {
  fs.writeFileSync(join(folder, name), content, { mode });
  return join(folder, name);
}

/** The folder and the text of the synthesized stack. */
function synthesized(): { directory: string; text: string } {
  const app = App.of(stack);
  app.synth();
  const directory = join(app.outdir, "stacks/test");
  return { directory, text: fs.readFileSync(join(directory, "cdk.tf.json"), "utf8") };
}

describe("the mounts of a task", () => {
  it("leave its definition as it is if they are empty", () => {
    const empty = specOf({ files: {}, tmpfs: [], readOnlyRoot: false });

    expect(taskInfo(empty, "web-1")).toEqual(taskInfo(specOf({}), "web-1"));
  });

  it("begin with the outer paths, and restore volumes that a folder may hide", () => {
    const files = {
      "/run/data/a": TaskFile.fromText("a", { mode: "0400" }),
      "/site": TaskFile.fromPath(folder, { owner: "7:8" }),
    };
    const volumes = [{ volume: Volume.fromId(cluster, "data@agent-1"), path: "/run/data" }];

    expect(mountsOf({ files, volumes, tmpfs: [{ path: "/run", mode: "755" }], sharedMemoryMiB: 9 })).toEqual([
      { kind: "tmpfs", path: "/run", mode: "755" },
      { kind: "folder", path: "/site", name: "2", owner: "7:8" },
      { kind: "tmpfs", path: "/dev/shm", mode: "1777", sizeMiB: 9 },
      { kind: "volume", path: "/run/data" },
      { kind: "file", path: "/run/data/a", name: "1", owner: "user" },
    ]);
  });

  it.each<[Partial<MesosTaskProps>, string]>([
    [{ files: { "a/b": TEXT } }, `'files' must be a path like "/etc/nginx/nginx.conf", of at most 255`],
    [{ files: { "/etc": TEXT } }, `'files' must not contain "/etc/hosts" or be in it`],
    [{ files: { "/a": "key" as never } }, `'files["/a"]' must be a TaskFile, got something else`],
    [
      { files: { "/a": TaskFile.fromPath("") } },
      `'files["/a"].source' must be the path of a file or a folder`,
    ],
    [{ files: { "/a": TaskFile.fromPath("missing") } }, `that can be read, got "missing" (ENOENT`],
    [{ files: { "/a": TaskFile.fromPath("/dev/null") } }, "(it is a socket or a device)"],
    [{ files: { "/a": TaskFile.fromPath(tmpdir()) } }, "(it contains the output of the synth"],
    [
      { files: { "/a": TaskFile.fromText("\ud800") } },
      `'files["/a"].text' must not contain unpaired surrogates`,
    ],
    [
      { files: { "/a": TaskFile.fromText("", { mode: "4755" }) } },
      `.mode' must be octal digits like "0440", got "4755"`,
    ],
    [
      { files: { "/a": TaskFile.fromText("", { owner: "www" }) } },
      `.owner' must be numbers like "999" or "999:999", got "www"`,
    ],
    [{ files: { "/a": TaskFile.fromSecret(TaskSecret.fromTerraform("literal")) } }, `'files["/a"]' must`],
    [{ files: { "/a": TEXT, "/a/b": TEXT } }, `must have no path within a file, got "/a/b" within "/a"`],
    [{ files: { "/a": TEXT }, tmpfs: [{ path: "/a" }] }, `must have different paths, got "/a" twice`],
    [{ tmpfs: [{ path: "/dev/shm" }], sharedMemoryMiB: 1 }, '"/dev/shm" twice'],
    [
      { tmpfs: [{ path: "/a", mode: "7,exec" }] },
      `'tmpfs.mode' must be octal digits like "1777", got "7,exec"`,
    ],
    [
      { tmpfs: Array.from({ length: 65 }, () => ({ path: "/a" })) },
      "'tmpfs' must have at most 64 paths, got 65",
    ],
    [{ sharedMemoryMiB: 0 }, "'sharedMemoryMiB' must be a whole number from 1"],
  ])("are refused: %#", (props, message) => {
    expect(() => specOf(props)).toThrow(message);
  });
});

describe("the files of a task", () => {
  it("are packed with their kinds and modes, and without the targets of links", () => {
    fs.mkdirSync(join(folder, "empty"));
    fs.symlinkSync("/etc/passwd", join(folder, "link"));
    write("run", "#!/bin/sh\n", 0o700);
    const key = TaskFile.fromPath(write("key", "key"), { mode: "400" });
    const files = { "/a": TaskFile.fromPath(folder), "/b": key };

    const list = execFileSync("tar", ["-tvz"], {
      input: specOf({ files }).archive?.gzipped,
      encoding: "utf8",
    });

    expect(list.replace(/ .* \d\d:\d\d/g, "").split("\n")).toEqual([
      ...["drwxr-xr-x 1", "drwxr-xr-x 1/empty", "-rw-r--r-- 1/key", "lrw-r--r-- 1/link -> /etc/passwd"],
      ...["-rwxr-xr-x 1/run", "-r-------- 2", ""],
    ]);
  });

  it("change its definition with their content or mode, but not with their source or time", () => {
    const hash = hashOf(TaskFile.fromPath(write("a", "a")));

    expect(hashOf(TEXT)).toBe(hash);
    expect(hashOf(TaskFile.fromText("b"))).not.toBe(hash);
    expect(hashOf(TaskFile.fromText("a", { mode: "0600" }))).not.toBe(hash);
  });

  it("are uploaded from a file that only its owner can read, and are not in the configuration", () => {
    const files = { "/key": TaskFile.fromPath(write("key", "canary")) };
    new MesosTask(stack, "Web", propsOf({ files, replicas: 3 }));
    new MesosJob(stack, "Job", { cluster, jobName: "job", image: "nginx", files });

    const { directory, text } = synthesized();

    const sources = new Set(text.match(/assets\/(?:Web|Job)_Files_\w+\/\w+/g));
    expect([...sources].map((source) => fs.statSync(join(directory, source)).mode & 0o777)).toEqual([
      0o600, 0o600,
    ]);
    expect(sources.size).toBe(2);
    expect(text).not.toMatch(/canary|Y2FuYXJ5/);
  });

  it("get secrets and Terraform values in the same way as variables", () => {
    const files = {
      "/a": TaskFile.fromSecret(TaskSecret.fromVariable(stack, "password")),
      "/b": TaskFile.fromSecret(TaskSecret.fromParameter("/shop/key")),
      "/c": TaskFile.fromText(new TerraformVariable(stack, "url", {}).stringValue),
    };
    new MesosTask(stack, "Web", propsOf({ files }));

    const { text } = synthesized();

    expect(inputsIn(JSON.parse(text) as object, "stage-secrets")[0]?.files?.parts[0]).toContain(
      "SecretFiles",
    );
    expect(text).toContain("base64encode(var.password)");
    expect(text).toContain(":parameter/shop/key");
    expect(text).toContain('"spec.environment.file_3": "${var.url}');
  });

  it.each<[string, () => unknown, string]>([
    ["bytes", () => fs.truncateSync(write("a", ""), 2 ** 40), 'more with "/a"'],
    ["compressed bytes", () => write("a", randomBytes(FILE_LIMITS.compressedBytes)), "20"],
    ["files", () => [...Array(FILE_LIMITS.entries).keys()].map((name) => write(`${name}`, "")), "more with"],
  ])("are refused with too many %s", (_, fill, got) => {
    fill();

    expect(() => hashOf(TaskFile.fromPath(folder))).toThrow(
      `'files' must have at most 10 MiB, 2 MiB when compressed, and 2000 files and folders, got ${got}`,
    );
  });

  it("may reach the limit, which counts for all of them together", () => {
    const source = write("a", Buffer.alloc(FILE_LIMITS.bytes));

    expect(hashOf(TaskFile.fromPath(source))).toMatch(/^[0-9a-f]{6}$/);
    expect(() => specOf({ files: { "/a": TaskFile.fromPath(source), "/b": TEXT } })).toThrow(
      /got more with "\/b".*TaskImage\.fromFolder/,
    );
  });
});
