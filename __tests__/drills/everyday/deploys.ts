import * as fs from "node:fs";
import { within } from "../../../simulation/lab/within";
import { repositoryFolder } from "../../../simulation/mesos/registry/image-archive";
import { parseImageName } from "../../../simulation/mesos/registry/image-name";
import { requireText } from "../require-text";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const DEPLOY = "npx cdktf-mesos deploy --auto-approve";
const STABLE = "example/hello:stable";

/** Pulls, deploys of one service, and repairs. */
export const DEPLOYS: readonly EverydayDrill[] = [
  {
    name: "everyday-pull",
    title: "a tag stays at its digest until deploy --pull, and rollback returns",
    play: pull,
  },
  {
    name: "everyday-one-service",
    title: "a deploy of one service leaves the changes of others pending",
    play: deployOne,
  },
  {
    name: "everyday-repair",
    title: "deploy --repair replaces a damaged file, and restarts nothing",
    play: repair,
  },
];

async function pull(project: EverydayProject): Promise<void> {
  const { hello } = project.declared;
  const first = (await project.hello.get("/")).trim();
  const answers = (text: string) =>
    within(30, text, async () => requireText("the answer", (await project.hello.get("/")).trim(), text));
  const restarts = async (line: string, names: string) =>
    requireText("the restarted tasks", await project.restartedBy(line), names);
  try {
    await moveTags(project, first);
    project.declare({ hello: { ...hello, image: STABLE } });
    await project.type(DEPLOY);
    const digest = await moveTags(project, "release-pulled");
    project.declare({ hello: { ...hello, image: STABLE, environment: { CHANGED: "yes" } } });
    await restarts(DEPLOY, "hello");
    await answers(first);
    requireText(
      "the plan",
      await project.type("npx cdktf-mesos diff --pull hello", 2),
      new RegExp(`restart +hello +digest from [0-9a-f]{12} to ${digest.slice(7, 19)}; rolling`),
    );
    await restarts(`${DEPLOY} --pull hello`, "hello");
    await answers("release-pulled");
    requireText("the plan", await project.type("npx cdktf-mesos diff --pull hello"), /no changes/);
    await restarts("npx cdktf-mesos rollback hello", "hello");
    await answers(first);
  } finally {
    project.declare({ hello });
    await project.type(DEPLOY);
  }
  await answers(first);
}

/** Moves the tags `latest` and `stable` to a new image, and returns its digest. */
async function moveTags(project: EverydayProject, release: string): Promise<string> {
  const digest = await project.moveTag(release);
  const manifests = `${repositoryFolder(project.setting.registries, parseImageName(STABLE))}/manifests`;
  fs.copyFileSync(`${manifests}/latest`, `${manifests}/stable`);
  return digest;
}

/** WordPress starts after its database, so Terraform's own `-target` would take that along. */
async function deployOne(project: EverydayProject): Promise<void> {
  const changed = '{ environment: { CHANGED: "yes" } }';
  const undos = [
    project.edit(
      "main.ts",
      'files: ["blog"],',
      `files: ["blog"], services: { db: ${changed}, wordpress: ${changed} },`,
    ),
    project.edit("main.ts", 'taskName: "hello"', 'taskName: "renamed"'),
  ];
  try {
    requireText("the restarted tasks", await project.restartedBy(`${DEPLOY} wordpress`), "blog-wordpress");
    requireText(
      "the plan",
      await project.type("npx cdktf-mesos diff wordpress"),
      /no changes\n +Pending +the changes of blog-db, hello\W.*renamed/,
    );
    requireText("the plan", await project.type("npx cdktf-mesos diff", 2), /restart +blog-db /);
  } finally {
    for (const undo of undos.reverse()) undo();
    await project.type(DEPLOY);
  }
}

async function repair(project: EverydayProject): Promise<void> {
  const file = "/opt/cdktf-mesos/launcher/tasks/hello-1.wanted";
  await project.master.run(["truncate", "--size", "0", file]);
  requireText("the restarted tasks", await project.restartedBy(`${DEPLOY} --repair`), "");
  requireText("the file", (await project.master.run(["cat", file])).stdout, /^hello-1-/);
  requireText("the plan", await project.type("npx cdktf-mesos diff"), /no changes/);
}
