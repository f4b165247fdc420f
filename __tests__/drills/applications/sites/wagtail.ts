import { execFileSync } from "node:child_process";
import type { Application } from "../application";
import type { Browser, Upload } from "../browser";

const SETTINGS = "mysite/settings/local.py";

/** Wagtail's template of a Django site, with PostgreSQL. An entry is a document, which the search finds once the worker has indexed it. */
export const WAGTAIL: Application = {
  name: "cms",
  url: "https://cms.test",
  images: { "localhost/wagtail": "wagtail", "docker.io/library/postgres:15": "postgres" },
  servers: ["db", "web", "worker"],
  options: { web: { routes: [{ host: "cms.test", port: 8000 }] } },
  generate,
  setUp: (browser) => submit(browser, "/admin/login/", { username: "admin", password: "canary-of-wagtail" }),
  store: (browser, entry) =>
    submit(
      browser,
      "/admin/documents/add/",
      { title: `report ${entry}` },
      { field: "file", name: `${entry}.txt`, content: entry },
    ),
  read,
  release: { file: SETTINGS, read: (browser) => browser.get("/admin/"), restarts: ["web", "worker"] },
  mistake: { service: "migrate", file: SETTINGS, from: "import os", to: "improt os" },
};

function generate(folder: string, env: NodeJS.ProcessEnv): void {
  const buildah = (...args: string[]) => execFileSync("buildah", args, { env, encoding: "utf8" }).trim();
  const container = buildah("from", "--pull-never", "localhost/wagtail");
  try {
    buildah(
      "run",
      "--isolation=chroot",
      `--volume=${folder}:/app`,
      container,
      "wagtail",
      "start",
      "mysite",
      "/app",
    );
  } finally {
    buildah("rm", container);
  }
}

async function submit(
  browser: Browser,
  page: string,
  fields: Record<string, string>,
  file?: Upload,
): Promise<void> {
  const csrfmiddlewaretoken = await browser.field(page, "csrfmiddlewaretoken");
  const { status } = await browser.submit(page, { ...fields, csrfmiddlewaretoken }, file);
  if (status !== 302) throw new Error(`${page} must accept the form with a redirect, got ${status}`);
}

/** A page has 20 documents. Beyond the last page, Wagtail repeats that one. */
async function read(browser: Browser): Promise<string> {
  const pages: string[] = [];
  for (;;) {
    const page = await browser.follow(
      `/admin/documents/?q=report&p=${pages.length + 1}`,
      /\/documents\/\d+\/\w+\.txt/g,
    );
    if (pages.includes(page)) return pages.join("\n");
    pages.push(page);
  }
}
