import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";
import { AGENTS, ClusterModel, MASTERS } from "../../__tests__/monitoring/cluster-model";
import { PrometheusServer } from "../../__tests__/monitoring/prometheus-server";
import { findOriginal } from "../../client/terminal/find-program";

/** The shortest range of the page's charts. Prometheus must run that long to fill them. */
const RANGE_MINUTES = 15;

/** Long enough for the alert to be sent. */
const OUTAGE_MINUTES = 3;

/** Photographs the monitoring page of a real Prometheus, which scrapes the model of the page's tests while its database is down. */
export async function monitoringPicture(folder: string): Promise<void> {
  const cluster = new ClusterModel(1, Math.floor(Date.now() / 1000));
  const prometheus = new PrometheusServer(cluster);
  try {
    await prometheus.open();
    await sleep((RANGE_MINUTES + 1 - OUTAGE_MINUTES) * 60_000);
    Object.assign(cluster, { failing: 1 }).running.db = 0;
    await prometheus.follow();
    await sleep(OUTAGE_MINUTES * 60_000);
    const names = [`${MASTERS[0]}=master-1`, ...AGENTS.map((agent, index) => `${agent}=agent-${index + 1}`)];
    const url = `${prometheus.url}/consoles/services.html?${names.join("&")}#range=${RANGE_MINUTES}m`;
    await photograph(url, join(folder, "monitoring.png"));
  } finally {
    prometheus.remove();
  }
}

/** Saves the page down to the end of its machines. */
async function photograph(url: string, path: string): Promise<void> {
  const browser = await chromium.launch({ executablePath: findOriginal("chromium") });
  try {
    const page = await browser.newPage({ viewport: { width: 1400, height: 645 }, timezoneId: "UTC" });
    await page.goto(url);
    await page.waitForSelector("#overview >> text=db is down");
    await page.waitForSelector("#charts svg");
    await page.screenshot({ path });
  } finally {
    await browser.close();
  }
}
