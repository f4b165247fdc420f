import { execFileSync, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { Inbox } from "../drills/alerts/messages";
import { TaskSecret } from "../../lib";
import { URL_CHANNELS } from "../../lib/monitoring/alert-options";
import { alertsTask } from "../../lib/monitoring/own-tasks";
import { alertReport, testReport } from "../../cli/commands/alerts";
import { responsesIn, requestArgs, type ServiceClient } from "../../client/cluster/monitoring/service-client";
import { endSilences, silence } from "../../client/cluster/monitoring/silences";
import { testWith } from "../rootfs/test-with";
import { StartedTask, until } from "./started-task";

const REPOSITORY = join(__dirname, "../..");

/** The version of the image, if you have it. Debian's is older, and needs the changes that the simulated image makes. */
const OWN = spawnSync("sh", ["-c", "command -v alertmanager"], { encoding: "utf8" }).stdout.trim();
const PROGRAM = OWN || "prometheus-alertmanager";
const OLDER = `node ${REPOSITORY}/simulation/images/prom/alertmanager-linux-amd64/usr/local/lib/older-config.js alertmanager.yml; set -- "\${@:1:$#-1}"`;

const CHANNELS = ["mail", "/slack", "/discord", "/ntfy", "/webhook", ...(OWN ? ["/teams"] : [])];
const PAGE = "https://status.example.com/consoles/services.html";

const alertmanager = new StartedTask();
let inbox: Inbox;
let ask: ServiceClient;

afterAll(() => {
  alertmanager.remove();
  (inbox as Inbox | undefined)?.close();
});

async function open(): Promise<void> {
  inbox = await Inbox.open(([program = "", ...args]) => spawn(program, args), ["127.0.0.1", 0, 0]);
  const task = alertsTask(
    {
      mail: {
        to: ["me@example.com"],
        sender: "notes@example.com",
        server: "127.0.0.1",
        port: inbox.mailPort,
        // On loopback, it logs in without TLS too.
        requireTls: false,
        user: "me",
        password: TaskSecret.fromParameter("mail"),
      },
      ...Object.fromEntries(URL_CHANNELS.map((name) => [name, TaskSecret.fromParameter(name)])),
    },
    1,
  );
  const config = JSON.parse(task.environment?.CONFIG as string) as { route: object };
  alertmanager.command(
    "alertmanager",
    `${OWN ? "" : OLDER}\nexec ${PROGRAM} "$@" --web.listen-address=127.0.0.1:0 --cluster.listen-address=`,
  );
  const url = await alertmanager.launch(task, {
    PEERS: "127.0.0.1:1",
    SECRET_mail: `canary "$HOME" \\`,
    CONFIG: JSON.stringify({ ...config, route: { ...config.route, group_wait: "0s", group_interval: "1s" } }),
    ...Object.fromEntries(
      URL_CHANNELS.map((name) => [`SECRET_${name}`, `${inbox.url}/${name}?token=canary`]),
    ),
  });
  ask = (request) => {
    const args = requestArgs("127.0.0.1", Number(new URL(url).port), request);
    return responsesIn(
      execFileSync(join(REPOSITORY, "client/cluster/bin/ask-replicas"), args, { encoding: "utf8" }),
      "alertmanager",
    );
  };
}

/** Sends alerts as Prometheus does, in one request. */
function raise(alertname: string, whos: readonly string[], lastsSec = 3_600): void {
  const body = whos.map((who) => ({
    labels: { alertname, who, cluster: "notes", page: PAGE },
    annotations: {
      summary: `${who} is down`,
      since: "Jan 1 00:01 UTC",
      affects: "api, web",
      next: `npx cdktf-mesos logs ${who}`,
    },
    startsAt: new Date(Date.now() - 60_000).toISOString(),
    endsAt: new Date(Date.now() + lastsSec * 1000).toISOString(),
  }));
  ask({ path: "/api/v2/alerts", body });
}

const about = (channel: string, text: string) =>
  inbox.textsTo(channel).filter((message) => message.includes(text));
const allHave = (count: number, text: string) =>
  until(() => expect(CHANNELS.filter((channel) => about(channel, text).length < count)).toEqual([]));

describe("Alertmanager with our configuration", () => {
  testWith(PROGRAM, "sends each channel one message for an incident, and one when it is over", async () => {
    await open();
    raise("Heartbeat", ["heart"]);
    raise("CopiesMissing", ["db"]);
    await allHave(1, "db is down");
    raise("CopiesMissing", ["db"]);
    expect(alertReport(ask)).toEqual({
      lines: [
        "db is down",
        "  CopiesMissing of db, since Jan 1 00:01 UTC",
        "  next: npx cdktf-mesos logs db",
      ],
      ok: false,
    });
    raise("CopiesMissing", ["db"], 0);
    await allHave(2, "db is down");
    await until(() => expect(inbox.textsTo("/heartbeat")).not.toEqual([]));

    for (const channel of CHANNELS)
      expect(inbox.textsTo(channel).map((text) => text.includes("resolved"))).toEqual([false, true]);
    expect(inbox.textsTo("login")[0]).toBe(`\0me\0canary "$HOME" \\`);
    const [first, last] = inbox.textsTo("mail");
    expect(first).toContain("Subject: notes: db is down\n");
    expect(first).toContain(
      `db is down\nSince: Jan 1 00:01 UTC\nAffects: api, web\nNext: npx cdktf-mesos logs db\n\nMonitoring page: ${PAGE}\n`,
    );
    expect(last).toContain("Subject: notes: resolved: db is down\n");
    expect(inbox.messages.find(({ to }) => to.startsWith("/ntfy"))?.to).toMatch(
      /^\/ntfy\?token=canary&tpl=yes&title=/,
    );
    expect(alertReport(ask)).toEqual({ lines: ["no alert fires"], ok: true });
  });

  testWith(PROGRAM, "has no secret in its environment or its arguments", () => {
    const seen = ["environ", "cmdline"].map((file) =>
      readFileSync(`/proc/${alertmanager.pid}/${file}`, "utf8"),
    );
    // the older one shows the URLs of webhooks
    const status = OWN ? ask({ path: "/api/v2/status" }) : [];

    expect([...seen, ...status, alertmanager.log].join()).not.toContain("canary");
  });

  testWith(PROGRAM, "holds back silenced alerts until the silence ends", async () => {
    expect(silence(ask, { what: "cache", seconds: 60, by: "me" })).toMatch(
      /^cache is silenced until \S+, by me$/,
    );
    silence(ask, { what: "cache", seconds: 3_600, by: "me" });
    raise("Restarts", ["cache", "queue"]);
    await allHave(1, "queue is down");

    expect(about("mail", "cache")).toEqual([]);
    expect(alertReport(ask).lines).toContain("cache is down (silenced)");
    expect(endSilences(ask, "cache")).toBe(1);
    await allHave(1, "cache is down");
  });

  testWith(PROGRAM, "sends a test message, also while all alerts are silenced", async () => {
    silence(ask, { what: "all", seconds: 3_600, by: "renew" });
    const { lines, ok } = await testReport(ask);
    await allHave(1, "This is a test");

    expect(about("mail", "This is a test")[0]).toContain(PAGE);
    expect(ok).toBe(true);
    expect(lines.filter((line) => line.endsWith(" sent"))).toHaveLength(CHANNELS.length);
    alertmanager.write("tmp/alerts/slack", `${inbox.url}/refused`);
    expect(await testReport(ask)).toEqual({
      lines: expect.arrayContaining(["slack    failed", "mail     sent"]),
      ok: false,
    });
  });
});
