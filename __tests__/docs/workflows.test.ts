import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import { parse } from "yaml";
import { REPOSITORY } from "./pages";

interface Job {
  readonly if?: string;
  readonly steps: readonly { readonly uses?: string; readonly with?: object }[];
}

const jobsOf = (file: string): Job[] =>
  Object.values((parse(readFileSync(join(REPOSITORY, file), "utf8")) as { jobs: Record<string, Job> }).jobs);

it.each(globSync("examples/*/*.yml", { cwd: REPOSITORY }).filter((file) => file.includes("github-actions")))(
  "%s checks out submodules and the files of Git LFS",
  (file) => {
    const checkouts = jobsOf(file).map(({ steps }) => steps.find(({ uses }) => uses?.includes("/checkout@")));

    expect(checkouts).toMatchObject([{ with: { submodules: "recursive", lfs: true } }]);
  },
);

it.each([
  ["a colleague", "team/blog", "alice", "alice", true],
  ["a fork", "other/blog", "other", "other", false],
  ["Dependabot", "team/blog", "dependabot[bot]", "dependabot[bot]", false],
  ["Dependabot, after a colleague's push,", "team/blog", "dependabot[bot]", "alice", false],
])("a pull request from %s gets a preview or none", (_, full_name, login, actor, runs) => {
  const [job] = jobsOf("examples/github-actions-own-host/preview.yml");
  const event = { pull_request: { head: { repo: { full_name } }, user: { login } } };

  // These operators mean the same in JavaScript.
  expect(runInNewContext(job?.if ?? "", { github: { repository: "team/blog", actor, event } })).toBe(runs);
});
