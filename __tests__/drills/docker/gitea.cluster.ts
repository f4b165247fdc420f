import * as fs from "node:fs";
import * as path from "node:path";
import { print } from "../harness/session";
import { startAuthority } from "../routes/authority";
import { describeComparison } from "./describe-comparison";
import { requestAt } from "./probes/probe";
import { type Scene, until } from "./scene";
import { compose, raiseVersion, SERVER, type Side, write } from "./sides/side";
import { asVisitor, curl, statusOf } from "./sides/visitors";

const DOMAIN = "git.example.com";
const PROBE = "http://probe.example.com";
const PASSWORD = "of-the-drill";
const CERTIFICATE_SEC = 90 * 86_400;

/** Calls Gitea's API over HTTPS, and trusts only Pebble. */
function api(side: Side, resource: string, body?: object): Promise<string> {
  const json = body ? ["--json", JSON.stringify(body)] : [];
  return curl(side, `https://${DOMAIN}/api/v1/${resource}`, [
    "--cacert",
    "root.pem",
    "--user",
    `ada:${PASSWORD}`,
    ...json,
  ]);
}

/** Waits for Gitea, and returns the serial number of its certificate. */
function serial(side: Side): Promise<string> {
  return until("Gitea over HTTPS", async () => {
    const text = await curl(side, `https://${DOMAIN}/api/healthz`, [
      "--cacert",
      "root.pem",
      "--write-out",
      "%{certs}",
    ]);
    return /^Serial Number:.*/m.exec(text)?.[0];
  });
}

const DEPLOY: Scene = [
  async (side) => {
    side.addName(DOMAIN, SERVER);
    write(
      side,
      "root.pem",
      await startAuthority(side, [], { directory: side.folder, print }, CERTIFICATE_SEC),
    );
  },
  compose("up -d"),
  serial,
  compose(
    `exec gitea gitea -w /data -c /data/app.ini admin user create --admin --username ada --password ${PASSWORD} --email ada@example.com`,
  ),
  (side) => asVisitor(side, "guest", "ssh-keygen", "-t", "ed25519", "-N", "", "-f", "key"),
  (side) =>
    api(side, "user/keys", {
      title: "laptop",
      key: fs.readFileSync(path.join(side.folder, "key.pub"), "utf8"),
    }),
  (side) => api(side, "user/repos", { name: "notes", auto_init: true }),
  (side) =>
    api(side, "repos/ada/notes/hooks", {
      type: "gitea",
      active: true,
      events: ["push"],
      config: { url: "http://probe:8000/events", content_type: "json" },
    }),
];

const VISIT: Scene = [
  {
    what: "the redirects from HTTP",
    look: (side) =>
      curl(side, `http://${DOMAIN}/`, [
        "--cacert",
        "root.pem",
        "-Lo",
        "/dev/null",
        "--write-out",
        "%{num_redirects} %{url_effective} %{http_code}",
      ]),
  },
  { what: "the visitor's address", look: (side) => requestAt(side, PROBE, "x-forwarded-for") },
  { what: "a page for the LAN, from outside", look: (side) => statusOf(side, `${PROBE}/admin`) },
  { what: "the same from the LAN", look: (side) => statusOf(side, `${PROBE}/admin`, "neighbour") },
  ...[80, 443].map((port): Scene[number] => ({
    what: `port ${port}, for a stranger`,
    look: (side) => statusOf(side, `${PROBE}:${port}`, "stranger"),
    deliberate: ["closed-ports", "closed"],
  })),
];

const PUSH: Scene = [
  {
    what: "the commits after a push",
    look: (side) =>
      asVisitor(side, "guest", path.join(__dirname, "push-commit"), `ssh://app@${SERVER}:2222/ada/notes.git`),
  },
  { what: "the pushed file", look: (side) => api(side, "repos/ada/notes/raw/notes.txt") },
  {
    what: "a webhook, which Gitea sends only to private addresses",
    look: (side) =>
      until("the webhook", async () => (await curl(side, `${PROBE}/events`)).includes("Add a note"), 60),
  },
];

const UPDATE: Scene = [
  async (side) => side.notes.set("serial", await serial(side)),
  raiseVersion,
  compose("up -d"),
  {
    what: "whether Caddy keeps its certificate",
    look: async (side) => (await serial(side)) === side.notes.get("serial"),
  },
];

describeComparison({
  name: "docker-gitea",
  project: "gitea",
  images: ["gitea"],
  deploy: DEPLOY,
  drills: [
    ["gitea-visit", "Caddy has a certificate from Pebble, and sees the visitor's address", VISIT],
    ["gitea-push", "a push over SSH arrives, and calls a webhook", PUSH],
    ["gitea-update", "both still work after an update", [...UPDATE, ...VISIT, ...PUSH]],
  ],
});
