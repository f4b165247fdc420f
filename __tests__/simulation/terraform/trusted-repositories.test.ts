import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fillHome } from "../../../simulation/terraform/key-files";
import { writeFiles } from "../../support/repositories";
import { temporaryDirectory } from "../rehearsal/support";

const { directory, remove } = temporaryDirectory();
afterAll(remove);
afterEach(() => jest.restoreAllMocks());

it("the home of a rehearsal has the repositories that the user's git trusts, and none of its other settings", () => {
  const [own, home] = [join(directory, "own"), join(directory, "rehearsal")];
  const settings = '[safe]\ndirectory = "/srv/my notes"\ndirectory = /b\n[credential]\nhelper = store\n';
  writeFiles(own, { ".gitconfig": settings, key: "", "key.pub": "" });
  jest.replaceProperty(process, "env", { PATH: process.env.PATH, HOME: own });

  fillHome(home, join(own, "key"));

  const env = { PATH: process.env.PATH, HOME: home };
  expect(execFileSync("git", ["config", "--global", "--list"], { env, encoding: "utf8" })).toBe(
    "safe.directory=/srv/my notes\nsafe.directory=/b\n",
  );
});
