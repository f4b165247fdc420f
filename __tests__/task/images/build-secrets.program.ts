import * as fs from "node:fs";
import { join } from "node:path";
import { ALL_KEYS_AT } from "../../../client/cluster/ssh/records";
import { BuildSecret, MesosTask, TaskImage } from "../../../lib";
import { BUILDS_VARIABLE } from "../../../lib/contracts/deploy-provisioners";
import type { ImageBuild } from "../../../lib/contracts/image-build";
import { makeKeyPair } from "../../../simulation/aws/account/key-pair";
import { accessTo, runProvisioner } from "../../client/cluster/provisioners/support";
import { writeProject } from "../../compose/projects";
import { Sandbox } from "../../rootfs/sandbox";
import { testWith } from "../../rootfs/test-with";
import { servesApi } from "../../support/fake-launcher";
import { BEGINS } from "../../support/login-shells";
import { filesWith, synth, TOKEN } from "./build-secrets";

const NPMRC = `//packages.example.com/:_authToken=${TOKEN}\n`;

/** It prints the secret, and keeps only its length. */
const Dockerfile = `FROM scratch
COPY . /
RUN --mount=type=secret,id=npmrc ["/busybox", "sh", "-c", "cd /run/secrets; /busybox cat npmrc; /busybox cut -d = -f 2 npmrc; echo $(/busybox wc -c <npmrc) bytes >/seen"]
`;

let computer: Sandbox;

beforeEach(() => {
  computer = new Sandbox();
  computer.write("key", makeKeyPair("").private, 0o600);
  computer.write(".cdktf-mesos/known_hosts.d/10.0.0.4", `${ALL_KEYS_AT}10.0.0.4\n`);
  computer.write("known", "[]");
  computer.command("ssh", `${BEGINS}\n${servesApi("known-images*) cat ~/known ;;")}`);
});
afterEach(() => computer.remove());

/** Synthesizes a folder with busybox and the libraries that it needs. */
function synthesized(files: Record<string, string>): ImageBuild {
  const folder = writeProject({ Dockerfile, ...files });
  const libraries = [
    "/lib64/ld-linux-x86-64.so.2",
    "/lib/x86_64-linux-gnu/libc.so.6",
    "/lib/x86_64-linux-gnu/libresolv.so.2",
  ];
  fs.cpSync("/usr/bin/busybox", join(folder, "busybox"));
  for (const file of libraries) fs.cpSync(file, join(folder, file), { dereference: true });
  const image = TaskImage.fromFolder(folder, {
    buildSecrets: { npmrc: BuildSecret.fromFile(join(folder, ".npmrc")) },
  });
  return synth((stack, cluster) => new MesosTask(stack, "Web", { cluster, taskName: "web", image }))
    .builds[0] as ImageBuild;
}

function build(image: ImageBuild, builder: string) {
  const store = `[storage]\ndriver = "vfs"\ngraphroot = "${computer.path("store")}"\nrunroot = "${computer.path("run")}"\n`;
  const input = { access: accessTo("~/key", ["10.0.0.4"]), root: "/root", service: "old", builds: [image] };
  return runProvisioner(computer, "try-builds", input, {
    CDKTF_MESOS_BUILDER: builder,
    [BUILDS_VARIABLE]: "true",
    CONTAINERS_STORAGE_CONF: computer.write("storage.conf", store),
    BUILDAH_ISOLATION: "chroot",
  });
}

testWith(
  "buildah",
  "buildah's build reads a secret, which no layer, setting or line of output has",
  async () => {
    const { code, stdout, stderr } = await build(synthesized({ ".npmrc": NPMRC }), "buildah");

    expect([code, stderr]).toEqual([0, expect.stringContaining("\n***\n***\n")]);
    expect(stdout + stderr).not.toContain(TOKEN);
    // The store has each layer unpacked, and each configuration with its history.
    expect(filesWith(`${NPMRC.length} bytes`, computer.path("store"))).toContainEqual(
      expect.stringMatching(/\/seen$/),
    );
    expect(filesWith(TOKEN, computer.directory)).toEqual([]);
  },
);

testWith(
  "buildah",
  "a missing secret fails a build with its fix, but not a deploy of a known image",
  async () => {
    const image = synthesized({});

    expect(await build(image, "buildah")).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /the build needs the secret npmrc; save it in .*\.npmrc", and deploy again/,
      ),
    });
    computer.write("known", JSON.stringify([`cdktf-mesos.local/web:${image.tag}`]));
    expect(await build(image, "buildah")).toEqual({ code: 0, stdout: "", stderr: "" });
  },
);

it.each(["docker", "podman"])(
  "%s gets only the secret's path, and no copy of it stays in the context",
  async (builder) => {
    const image = synthesized({ ".npmrc": NPMRC });
    const left = join(image.files, "context/podman-build-secret-1");
    fs.writeFileSync(left, NPMRC);
    computer.command(
      builder,
      `[[ $1 == build ]] || exit 0; env >~/variables; [[ ! -e ${left} ]] && : >${left}`,
    );

    expect(await build(image, builder)).toMatchObject({ code: 0 });
    expect(computer.calls(builder).flat()).toContainEqual(
      expect.stringMatching(/^--secret=id=npmrc,src=.*\/secrets\/0$/),
    );
    expect(computer.read("variables")).toContain("DOCKER_BUILDKIT=1\n");
    expect([filesWith(TOKEN, computer.directory), fs.existsSync(left)]).toEqual([[], false]);
  },
);
