import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { App, Testing, TerraformStack, Token } from "cdktf";

import { type FolderImageOptions, MesosJob, MesosTask, TaskImage } from "../../lib";
import { DockerIgnore } from "../../lib/contracts/docker-ignore";
import { SAVED_TEXTS } from "../support/saved-texts";
import { importedCluster, testStack, warningsOf } from "../support/stacks";
import type { Block } from "../support/template";
import { provisionerInput } from "../../client/stacks/template";

const base = fs.mkdtempSync(join(tmpdir(), "cdktf-mesos-test-"));
afterAll(() => fs.rmSync(base, { recursive: true }));

type Files = Record<string, string | Buffer>;

const APP: Files = {
  Dockerfile: "FROM scratch\nCOPY . .\n",
  ".dockerignore": "node_modules\n**/*.log\n",
  "src/main.js": "1",
};

/** A new folder "Web App" with these files. */
function folderWith(files: Files): string {
  const folder = join(fs.mkdtempSync(join(base, "project-")), "Web App");
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(folder, path)), { recursive: true });
    fs.writeFileSync(join(folder, path), content, { mode: 0o600 });
  }
  return folder;
}

function declare(stack: TerraformStack, ...images: string[]): MesosTask[] {
  const cluster = importedCluster(stack, { agentCount: 3 });
  return images.map(
    (image, index) => new MesosTask(stack, `Web${index}`, { cluster, taskName: `web${index}`, image }),
  );
}

const imageOf = (folder: string, options?: FolderImageOptions) =>
  declare(testStack(), TaskImage.fromFolder(folder, options))[0]?._image;

describe("TaskImage.fromFolder", () => {
  it("names the image by all that the build can see, and by nothing else", () => {
    const image = imageOf(folderWith(APP));
    const executable = folderWith(APP);
    fs.chmodSync(join(executable, "src/main.js"), 0o700);
    const unseen = { "node_modules/a": "", "logs/a.log": "", ".git/HEAD": "", "terraform.web.tfstate": "" };
    const others = [
      ...["src/main.js", "src/node_modules", "Dockerfile"].map((path) =>
        imageOf(folderWith({ ...APP, [path]: "2" })),
      ),
      ...[{ buildArgs: { A: "1" } }, { buildArgs: { A: "2" } }, { version: "1" }, { version: "2" }].map(
        (options) => imageOf(folderWith(APP), options),
      ),
      imageOf(executable),
    ];

    expect(image).toMatch(/^cdktf-mesos\.local\/web-app:[0-9a-f]{16}$/);
    expect(imageOf(folderWith({ ...APP, ...unseen }))).toBe(image);
    expect(new Set([image, ...others]).size).toBe(9);
    for (const save of Object.values(SAVED_TEXTS))
      expect(
        imageOf(folderWith({ ...APP, ...unseen, ".dockerignore": save(`${APP[".dockerignore"]}`) })),
      ).toBe(image);
  });

  it.each([
    ["!infra", false],
    ["!infra/*\n!**", false],
    ["!infra\n!infra/terraform.tfstate", true],
    ["!infra\n ! ./**/*.tfstate", true],
  ])("takes Terraform's files in only by their own name: %j", (lines, isTaken) => {
    const files = { ...APP, ".dockerignore": `*\n${lines}`, "infra/main.tf": "" };
    const withFile = (path: string) => imageOf(folderWith({ ...files, [path]: "secret" }));
    const image = imageOf(folderWith(files));

    expect(withFile("infra/terraform.tfstate") !== image).toBe(isTaken);
    expect(["infra/.terraform/a", "infra/a.auto.tfvars"].map(withFile)).toEqual([image, image]);
  });

  it.each([
    ...[
      "terraform.tfvars",
      "terraform.tfvars.json",
      "a.auto.tfvars.json",
      "env/prod.tfvars",
      "terraform.tfvars.bak",
    ],
    ...[
      "env/.prod.tfvars.swp",
      "terraform.tfstate.backup",
      "terraform.tfstate_old",
      "prod.tfplan",
      "tfplan.json",
    ],
  ])("leaves out %s, unless a line names it", (path) => {
    const image = (lines: string, files: Files) =>
      imageOf(folderWith({ ...APP, ".dockerignore": lines, ...files }));

    expect(image("!env", { [path]: "secret" })).toBe(image("", {}));
    expect(image(`!${path}`, { [path]: "secret" })).not.toBe(image("", {}));
  });

  it.each(["terraform.tfvars.example", "tfplan.go", "plan", "a.out"])("keeps %s", (path) => {
    expect(imageOf(folderWith({ ...APP, [path]: "text" }))).not.toBe(imageOf(folderWith(APP)));
  });

  it("warns of scripts whose first line ends in CR", () => {
    const stack = testStack();
    const [windows, unix] = ["#!/bin/sh\r\necho", "#!/bin/sh\necho\r\n"];
    const files = { "a.sh": windows, "bin/start": windows, "b.sh": unix, "c.js": windows, notes: "a\r\n" };
    declare(stack, TaskImage.fromFolder(folderWith({ ...APP, ...files })));

    expect(warningsOf(stack)).toEqual([expect.stringMatching(/\/a\.sh" and of 1 more ends in CR/)]);
  });

  describe("with a .env", () => {
    const SERVED = "COPY . /usr/share/nginx/html";
    const warningsWith = (copy: string, variables: string, more = {}) => {
      const stack = testStack();
      declare(
        stack,
        TaskImage.fromFolder(folderWith({ Dockerfile: `FROM a\n${copy}`, ".env": variables, ...more })),
      );
      return warningsOf(stack);
    };

    it.each([
      [SERVED, "DB_PASSWORD=canary"],
      ['WORKDIR /var/www/html\nADD --chown=app ["./", "."]', "A=b\nexport API_KEY='canary'"],
      ["COPY * /usr/share/caddy/", "DB=mysql://me:canary@db/app"],
    ])("refuses %j, with which a web server would serve its secret", (copy, variables) => {
      expect(() => warningsWith(copy, variables)).toThrow(
        /^(?!.*canary).*'image' must not serve the secrets/s,
      );
    });

    it.each([
      [SERVED, "DB_PASSWORD=a", { ".dockerignore": ".env" }, 0],
      [SERVED, "DB_PASSWORD=a", { ".dockerignore": "!.env" }, 0],
      [SERVED, "PORT=80\nDB_PASSWORD=\n# TOKEN=a", {}, 0],
      ["COPY . /app", "DB_PASSWORD=a", {}, 1],
      ["COPY . /var/www/html", "DB_PASSWORD=a", { "public/index.php": "" }, 1],
    ])("accepts %j with %j and %j, and gives %i warnings", (copy, variables, more, count) => {
      expect(warningsWith(copy, variables, more)).toHaveLength(count);
    });
  });

  it("finds a folder beside the project from the copy that a rehearsal makes", () => {
    const folder = folderWith(APP);
    const context = { "cdktf-mesos:originalProject": join(folder, "../infrastructure") };
    const stack = new TerraformStack(Testing.app({ context }), "web");

    expect(declare(stack, TaskImage.fromFolder("../Web App"))[0]?._image).toBe(imageOf(folder));
  });

  it("builds once for all tasks and jobs, before them, from a copy in the stack that leaves the stack itself out", () => {
    const folder = folderWith({ ...APP, "node_modules/a": "", "src/a.log": "" });
    fs.symlinkSync("/nowhere", join(folder, "link"));
    const synth = () => {
      const app = new App({ outdir: join(folder, "cdktf.out"), stackTraces: false });
      const stack = new TerraformStack(app, "web");
      const cluster = importedCluster(stack, { agentCount: 1 });
      const image = () => TaskImage.fromFolder(folder, { target: "run", buildArgs: { A: "$(a) ${b}\n" } });
      new MesosJob(stack, "Job", { cluster, jobName: "job", image: image(), runOnDeploy: false });
      new MesosTask(stack, "Web", { cluster, taskName: "web", image: image() });
      return Object.entries<Block>((JSON.parse(Testing.synth(stack)) as Block).resource.null_resource);
    };
    const resources = synth();

    const [[id, build], ...more] = resources.filter(([, { triggers }]) => triggers.image) as [
      [string, Block],
    ];
    const waiting = resources.filter(([, block]) => block.depends_on?.includes(`null_resource.${id}`));
    expect([more.length, waiting.length]).toEqual([0, 2]);
    expect(JSON.stringify(waiting)).toContain(build.triggers.image);
    expect(waiting[0]?.[1].depends_on).toContain(`null_resource.${waiting[1]?.[0]}`);
    expect(synth()).toEqual(resources);
    expect(provisionerInput(build, "deploy-image")?.task).toBe("web/Job");
    const path = provisionerInput(build, "deploy-image")?.build.files ?? "";
    const files = join(folder, "cdktf.out/stacks/web", path);
    expect(fs.readdirSync(join(files, "context"), { recursive: true }).sort()).toEqual([
      "Dockerfile",
      "link",
      "src",
      "src/main.js",
    ]);
    expect(fs.statSync(join(files, "context/src/main.js")).mode & 0o777).toBe(0o644);
    const modes = () =>
      ["..", "arguments", "Dockerfile"].map((name) => fs.statSync(join(files, name)).mode & 0o777);
    expect(modes()).toEqual([0o700, 0o600, 0o600]);
    for (const name of ["..", "arguments"]) fs.chmodSync(join(files, name), 0o755);
    expect(synth()).toEqual(resources);
    expect(modes()).toEqual([0o700, 0o600, 0o600]);
    expect(fs.readFileSync(join(files, "arguments"), "utf8")).toBe(
      "--target=run\0--build-arg=A=$(a) ${b}\n\0",
    );
  });

  it.each<[string, Files, FolderImageOptions?]>([
    ["'image' must be a folder, got", {}],
    ['got no "Dockerfile" in', { "main.js": "" }],
    ['got no "prod.Dockerfile" in', APP, { dockerfile: "prod.Dockerfile" }],
    ['must have patterns of paths, got the line "[a"', { ...APP, ".dockerignore": "[a" }],
    ["'image.name' must be a DNS label", APP, { name: "Web" }],
    [
      "'image.buildArgs.A' must be a text that is known at synth, got a token",
      APP,
      { buildArgs: { A: Token.asString({}) } },
    ],
    ['got "buildArg"', APP, { buildArg: {} } as FolderImageOptions],
  ])("refuses: %s", (message, files, ...[options]) => {
    expect(() => imageOf(folderWith(files), options)).toThrow(message);
  });

  it("refuses a folder that is too large without reading it, two images of one name, and other uses", () => {
    const large = folderWith({ ...APP, "video.mp4": "" });
    fs.truncateSync(join(large, "video.mp4"), 2 ** 31 + 1);
    const [one, other] = [APP, { ...APP, more: "" }].map((files) =>
      TaskImage.fromFolder(folderWith(files)),
    ) as [string, string];
    const stack = testStack();
    declare(stack, `${one}-debug`);

    expect(() => imageOf(large)).toThrow('got more at "video.mp4"; list what the image does not need');
    expect(() => declare(testStack(), one, other)).toThrow("give one of them a 'name'");
    expect(() => Testing.synth(stack)).toThrow("must be the whole 'image' of a task or a job");
  });
});

// The cases follow https://docs.docker.com/build/concepts/context/#syntax
it.each<[string, string[], string[]]>([
  ["*/temp*", ["a/temp.txt", "a/temp/b"], ["temp", "a/b/temp"]],
  ["temp?", ["tempa"], ["temp", "a/tempa"]],
  ["**/*.go", ["a.go", "a/b/c.go"], ["a.gone"]],
  ["**.log", ["a.log", "a/b.log"], ["log"]],
  ["*.md\n!README*.md\nREADME-secret.md", ["a.md", "README-secret.md"], ["README.md", "docs/a.md"]],
  ["# a\n /dist/ \n./b/../c", ["dist/a", "c"], ["# a", "b", "a/dist"]],
  ["*\n!src/**/*.js", ["a", "src/a.ts"], ["src/a.js", "src/b/c.js"]],
  ["logs/**", ["logs/a/b"], ["logs"]],
  ["[^a-c]x\n\\*\n(a)+", ["dx", "*", "(a)+"], ["bx", "a"]],
  [`${"*a".repeat(40)}b`, [], ["a".repeat(200)]],
])("reads %j as Docker does", (text, ignored, kept) => {
  const rules = new DockerIgnore(text.split("\n"));

  expect([...ignored, ...kept].filter((path) => rules.ignores(path))).toEqual(ignored);
  for (const path of kept.filter((one) => one.includes("/") && rules.ignores(dirname(one))))
    expect(rules.mayKeepBelow(dirname(path))).toBe(true);
});

it.each([
  ["ghcr.io/MyOrg/App:1.0", "; registries take only paths in lower case"],
  ["a/b..c", ""],
  ["a/-b", ""],
  ["MyOrg/app", "; registries take only paths in lower case"],
  ["nginx@sha256:abc123", "; a digest is sha256: and 64 lower-case hexadecimal digits"],
])("refuses the image %s", (image, cause) => {
  expect(() => declare(testStack(), image)).toThrow(`got "${image}"${cause}`);
});

it.each(["GHCR.io/org/app:RC1", "Registry:5000/app", "localhost/app", `a_b/c.d@sha256:${"0".repeat(64)}`])(
  "accepts the image %s",
  (image) => {
    expect(declare(testStack(), image)[0]?._image).toBe(image);
  },
);
