import { setTimeout as sleep } from "node:timers/promises";
import { requireText } from "../../require-text";
import type { Application } from "../application";
import type { Browser } from "../browser";

const TIDDLERS = "/recipes/default/tiddlers";

/** TiddlyWiki answers first, and writes the file about a second later. Its API does not show when. In milliseconds. */
const WRITE_MS = 3000;

/** TiddlyWiki at a path behind Traefik. An entry is a note, and each run of the service `welcome` adds another. */
export const TIDDLYWIKI: Application = {
  name: "notes",
  url: "http://anna:canary-of-tiddlywiki@tools.example.com/notes",
  images: { "docker.io/example/tiddlywiki:5.3": "tiddlywiki" },
  servers: ["tiddlywiki"],
  store: (browser, entry) => save(browser, entry, "a note"),
  read,
  release: {
    file: "wiki/tiddlers/About.tid",
    read: (browser) => browser.get(`${TIDDLERS}/About`),
    restarts: ["tiddlywiki"],
  },
  conflict: {
    file: "wiki/tiddlers/Plans.tid",
    write: (browser) => save(browser, "Plans", "from-the-editor"),
    check: async (browser) =>
      requireText("the plans", await browser.get(`${TIDDLERS}/Plans`), /from-the-editor/),
  },
  mistake: { service: "tiddlywiki", file: "compose.yaml", from: "--listen", to: "--lisen" },
};

async function save(browser: Browser, title: string, text: string): Promise<void> {
  const headers = { "x-requested-with": "TiddlyWiki" };
  await browser.send(`${TIDDLERS}/${title}`, { method: "PUT", headers, body: JSON.stringify({ text }) });
  await sleep(WRITE_MS);
}

async function read(browser: Browser): Promise<string> {
  const list = await browser.get(`${TIDDLERS}.json`);
  const runs = list.match(/welcome-\d+/g)?.length ?? 0;
  if (runs !== 1) throw new Error(`the service welcome must run once, got ${runs} runs`);
  return list;
}
