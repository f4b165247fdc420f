import { execFile } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { FolderImages } from "../../../simulation/project/folder-images/folder-images";
import { provisionerEnvironment } from "../../../lib/contracts/provisioner-format";
import type { Template } from "../../../client/stacks/template";

/** It has no image "gone", and each build fails. */
const BUILDER = `#!/usr/bin/env bash
case $* in
  *gone*) echo "no such image" >&2; exit 1 ;;
  save*) echo "$2" ;;
  build*) echo "$HOME $PWD $2 $TOKEN"; echo "unknown instruction" >&2; exit 3 ;;
esac
`;

const IMAGES = ["cdktf-mesos.local/web:1", "postgres:17", "given:1", "ghcr.io/me/gone:1", "own.example/a:1"];
const environment = provisionerEnvironment({ name: "deploy-image", input: {} });
const STACK: Template = {
  resource: { null_resource: { Image: { provisioner: [{ "local-exec": { environment } }] } } },
  locals: {
    tasks: JSON.stringify(IMAGES.map((name) => ({ docker: { name } }))),
  },
};

describe("images from folders", () => {
  let directory: string;
  let images: FolderImages;

  beforeEach(() => {
    directory = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "cdktf-mesos builder-")));
    fs.writeFileSync(join(directory, "podman"), BUILDER, { mode: 0o755 });
  });
  afterEach(async () => {
    await images.close();
    fs.rmSync(directory, { recursive: true });
  });

  async function prepare({
    build = true,
    builder = "podman",
    lacks = undefined as string | undefined,
    stack = STACK,
  }) {
    const seen: string[] = [];
    const host = {
      lacks,
      runFolderImages: () => void seen.push("agents run them"),
      has: (name: string) => name === "given:1",
      check: (name: string) => {
        if (name.startsWith("own.example")) throw new Error("no such registry");
      },
      add: async (archive: string, name: string) =>
        void seen.push(`${name} is ${fs.readFileSync(archive, "utf8").trim()}`),
    };
    const env = { PATH: `${directory}:${process.env.PATH}`, HOME: "/home/me", CDKTF_MESOS_BUILDER: builder };
    images = new FolderImages(host, join(directory, "offered"), {
      build,
      env,
      print: (line) => seen.push(line),
    });
    await images.prepare([stack]);
    await images.prepare([stack]);
    return seen;
  }

  /** Runs the builder as a script in the sandbox does. */
  const call = (name: string, ...args: string[]) =>
    promisify(execFile)(join(directory, "offered/bin", name), args, {
      cwd: directory,
      env: { PATH: process.env.PATH, HOME: "/sandbox", TOKEN: "c\nd" },
    });

  it("are built in the user's environment, which also provides the other images, and nothing is pushed", async () => {
    expect(await prepare({})).toEqual([
      "Your Dockerfiles are built with podman. To skip that, add --no-build.",
      "agents run them",
      "getting postgres:17 with podman",
      "postgres:17 is docker.io/postgres:17",
      "getting ghcr.io/me/gone:1 with podman",
      "ghcr.io/me/gone:1 cannot run here, so tasks that need it may fail: no such image",
      "own.example/a:1 cannot run here, so tasks that need it may fail: no such registry",
    ]);
    await expect(call("podman", "build", "a b", "--build-arg=TOKEN")).rejects.toMatchObject({
      code: 3,
      stdout: `/home/me ${directory} a b c\nd\n`,
      stderr: "unknown instruction\n",
    });
    await expect(call("podman", "push", "web")).rejects.toThrow("a rehearsal does not run 'podman push'");
  });

  it("do not make the builder log in to Amazon ECR", async () => {
    const name = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/web:1";
    const stack = { ...STACK, locals: { tasks: JSON.stringify({ docker: { name } }) } };

    expect((await prepare({ stack })).slice(2)).toEqual([
      expect.stringContaining("a rehearsal does not log in to Amazon ECR"),
    ]);
  });

  it("are only built if real images cannot run", async () => {
    expect((await prepare({ lacks: "root; use sudo" })).slice(1)).toEqual([
      "Their images are uploaded, but simulated ones run in their place: that needs root; use sudo.",
    ]);
  });

  it.each([
    [{ build: false }, "--no-build"],
    [{ builder: "false" }, 'CDKTF_MESOS_BUILDER is "false", which does not work'],
  ])("are simulated with %j", async (options, reason) => {
    expect(await prepare(options)).toEqual([
      `Your Dockerfiles are not built: ${reason}. Their images are simulated.`,
    ]);
    expect((await call("docker", "save", "web")).stdout).toContain("IMAGE_NOT_BUILT");
  });

  it("change nothing for stacks without any", async () => {
    expect(await prepare({ stack: { locals: STACK.locals } })).toEqual([]);
    expect(fs.readdirSync(directory)).toEqual(["podman"]);
  });
});
