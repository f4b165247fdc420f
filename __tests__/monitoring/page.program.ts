import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { type Browser, chromium, type Page } from "playwright-core";

import { testWith } from "../rootfs/test-with";
import { AGENTS, ClusterModel, MASTERS } from "./cluster-model";
import { PrometheusServer } from "./prometheus-server";
import { until } from "./started-task";

/** A folder for pictures of each state, if you want to look at them. */
const { PAGE_PICTURES: PICTURES } = process.env;

const SCREENS = [
  { viewport: { width: 1400, height: 800 }, colorScheme: "light" },
  // without the bars of a phone's browser
  { viewport: { width: 390, height: 660 }, colorScheme: "dark" },
] as const;

const CHART = { title: "Notes <b>&</b> {{ .X }} per minute", query: "60 * sum(route:requests:rate)" };

/** Script that reads the overview, where it ends, and the width of the page. */
const OVERVIEW = `({
  headlines: [...overview.querySelectorAll("h2, h3")].map(({ innerText }) => innerText),
  text: overview.innerText,
  bottom: scrollY + overview.getBoundingClientRect().bottom,
  width: document.documentElement.scrollWidth,
})`;

const cluster = new ClusterModel(1, Math.floor(Date.now() / 1000));
const prometheus = new PrometheusServer(cluster);
let browser: Browser | undefined;
const pages: Page[] = [];
const errors: string[] = [];

afterAll(async () => {
  await browser?.close();
  prometheus.remove();
});

async function open(): Promise<void> {
  const executablePath = execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim();
  const global = { scrape_interval: "2s", scrape_timeout: "2s", evaluation_interval: "2s" };
  [browser] = await Promise.all([
    chromium.launch({ executablePath, timeout: 0 }),
    prometheus.open({ charts: [CHART], config: { global } }),
  ]);
  for (const screen of SCREENS) {
    const page = await browser.newPage({ ...screen, timezoneId: "UTC" });
    page.setDefaultTimeout(0);
    page.on("pageerror", ({ message }) => errors.push(message));
    pages.push(page);
  }
  await until(async () => expect(await prometheus.count("task:copies:running and task:cpus:used")).toBe(3));
  await Promise.all(pages.map((page) => page.goto(`${prometheus.url}/consoles/services.html#range=15m`)));
}

/** Waits until both screens have a headline and no other problem, and checks that all of the overview is on the first screen. */
async function overviews(headline: string, hurry = true): Promise<string[]> {
  expect(pages).toHaveLength(SCREENS.length);
  await prometheus.follow();
  const texts = pages.map(async (page) => {
    // In one step, as the page may change at any time.
    const { text, bottom, width } = await until(async () => {
      // It then updates at once, and not within 5 seconds.
      if (hurry) await page.evaluate('dispatchEvent(new Event("hashchange"))');
      await sleep(500);
      const seen = (await page.evaluate(OVERVIEW)) as {
        headlines: string[];
        text: string;
        bottom: number;
        width: number;
      };
      expect(seen.headlines).toEqual([headline]);
      return seen;
    });
    const screen = page.viewportSize() ?? { width: 0, height: 0 };
    if (PICTURES !== undefined)
      await page.screenshot({ path: join(PICTURES, `${headline}-${screen.width}.png`), fullPage: true });

    expect(bottom).toBeLessThan(screen.height);
    expect(width).toBe(screen.width);
    return text.replace(/\s+/g, " ");
  });
  const found = await Promise.all(texts);
  expect(errors).toEqual([]);
  return found;
}

/** Checks that both screens name a cause, its start, what it affects and the next command. */
async function expectProblem(cause: string, affects: string, command: string): Promise<void> {
  for (const text of await overviews(cause)) {
    expect(text).toMatch(/ Since (\w+ \d+ )?\d\d:\d\d, for \d+ (s|min)/);
    expect(text).toContain(` Affects ${affects} Next npx cdktf-mesos ${command} `);
  }
}

/** Waits until the wide screen shows texts. */
async function shows(...texts: string[]): Promise<void> {
  await until(async () => {
    const shown = (await (pages[0] as Page).innerText("body")).replace(/\s+/g, " ");
    for (const text of texts) expect(shown).toContain(text);
  });
}

describe("the monitoring page, in a browser at 1400 and 390 px", () => {
  testWith(
    "chromium",
    "shows a healthy cluster with its load, free resources, tasks, routes, volumes and jobs",
    async () => {
      await open();
      await shows(
        ...[
          CHART.title,
          "Deployed db 2 h ago",
          "Reserved, with 0.4 CPUs and 3.4 GiB left CPUs 80%",
          `Master ${MASTERS[0]} leads`,
        ],
        ...["of 0.5 505 of 512 MiB", "Close to its memory limit", "notes.example.com web", "59 days left"],
        ...[`db-data ${AGENTS[0]} 40%, 6 GiB free 10 h ago`, "report idle 10 h ago"],
      );

      expect(await overviews("All is well")).toEqual(
        SCREENS.map(() => "All is well 7 services · 3 agents · 1 master"),
      );
      const backgrounds = pages.map((page) =>
        page.evaluate("getComputedStyle(document.body).backgroundColor"),
      );
      expect(await Promise.all(backgrounds)).toEqual(["rgb(243, 245, 247)", "rgb(16, 19, 23)"]);
    },
  );

  testWith("chromium", "shows the machine names from its URL", async () => {
    const page = await (browser as Browser).newPage();
    await page.goto(`${prometheus.url}/consoles/services.html?${MASTERS[0]}=master-1&${AGENTS[0]}=agent-1`);

    await until(async () => {
      expect(await page.locator("#details h3").allInnerTexts()).toEqual([
        ...[`agent-1 (${AGENTS[0]})`, `Agent ${AGENTS[1]}`, `Agent ${AGENTS[2]}`],
        `master-1 (${MASTERS[0]})`,
      ]);
    });
    expect(await page.innerText("#details")).toMatch(/db-data\s+agent-1 \(/);
    await page.close();
  });

  testWith("chromium", "names a stopped database, and not the requests that fail", async () => {
    Object.assign(cluster, { failing: 1 }).running.db = 0;

    await expectProblem("db is down", "api, web", "logs db");
  });

  testWith("chromium", "names a lost agent, and keeps listing it", async () => {
    // An alert that has fired stays on the page, and on a slow machine that of the database has.
    Object.assign(cluster, { failing: 0 }).running.db = 1;
    await prometheus.follow();
    await until(async () => expect(await prometheus.count('ALERTS{alertname="CopiesMissing"}')).toBe(0));
    cluster.agents.set(AGENTS[0], "silent");
    await until(async () => expect(await prometheus.count(`agent:lost{agent="${AGENTS[0]}"} == 1`)).toBe(1));
    cluster.agents.set(AGENTS[0], "gone");
    Object.assign(cluster, { failing: 1 }).running.db = 0;

    await expectProblem(
      `Agent ${AGENTS[0]} does not answer`,
      "Its tasks move to other agents, if these have capacity. Tasks with these volumes are down until it is back: db-data",
      "status",
    );
    await shows(`Agent ${AGENTS[0]} lost`, `db-data ${AGENTS[0]} is away`);
  });

  testWith("chromium", "names a lost master", async () => {
    cluster.agents.set(AGENTS[0], "up");
    cluster.masters.set(MASTERS[0], "down");

    await expectProblem(
      "The only master is down",
      "Tasks go on, but none is restarted if it ends, no job starts, and deploys fail",
      "ssh master-1 sudo /opt/cdktf-mesos/bin/node-status",
    );
  });

  testWith("chromium", "shows a service over 30 days, and says when Prometheus is gone", async () => {
    const [page] = pages as [Page];
    await page.click("td >> text=api");
    // A chart under the pointer shows the values of another time.
    await page.mouse.move(0, 0);
    const asked = page.waitForRequest((request) => request.url().includes(`step=${(30 * 86_400) / 180}`));
    await page.selectOption("#range", "30 days");
    await asked;
    await shows("notes › api", "Memory of the largest replica in use 140 MiB reserved 256 MiB");
    process.kill(prometheus.pid as number, "SIGKILL");

    expect((await overviews("Prometheus does not answer", false))[0]).toContain(
      "Next npx cdktf-mesos open --monitoring",
    );
  });
});
