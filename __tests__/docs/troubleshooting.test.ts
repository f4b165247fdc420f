import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

const ROOT = join(__dirname, "../..");
const PAGE = readFileSync(join(ROOT, "docs/troubleshooting.md"), "utf8");

/** Messages of other programs: AWS, Terraform, cdktf, npm, ts-node, ssh, curl, Linux, systemd, Docker registries and Mesos. */
const OF_OTHERS = [
  "502 Bad Gateway",
  "AccessDenied",
  "AddressLimitExceeded",
  "Cannot find module '../build/Release/pty.node'",
  "Cannot read properties of undefined (reading 'fileExists')",
  "Command exited with status …",
  "Connection refused",
  "Connection timed out during banner exchange",
  "Connection timed out",
  "Could not retrieve providers for locking",
  "ERESOLVE",
  "Host key verification failed",
  "InvalidKeyPair.NotFound",
  "Invoking Terraform CLI failed with exit code 1",
  "No route to host",
  "No space left on device",
  "No user exists for uid …",
  "Permission denied",
  "Permission denied (publickey)",
  "Provider configuration not present",
  "Resource temporarily unavailable",
  "UnauthorizedOperation",
  "Unknown argument: mesos…",
  "VcpuLimitExceeded",
  "Warning: The unit file … changed on disk",
  "curl: (28)",
  "curl: (7)",
  'error executing "…": Process exited with status 1',
  "execvp(3) failed.: No such file or directory",
  "iam:CreateServiceLinkedRole",
  "no available releases match the given constraints ~> 6.37",
  "not eligible for Free Tier",
];

/** Messages that our code composes of shorter parts. */
const COMPOSED: Readonly<Record<string, readonly string[]>> = {
  "… answers 429": ["`answers ${status}: "],
  "no sufficient offer within …": ["sufficient offer", "within"],
};

/** The messages of each table with this head, row by row. */
function tables(head = "| message | what to do |"): string[][][] {
  return PAGE.split(`\n${head}\n|---|---|\n`)
    .slice(1)
    .map((text) => (text.split("\n\n")[0] ?? "").trimEnd().split("\n"))
    .map((rows) =>
      rows.map((row) => {
        const [, cell = ""] = row.split(" | ")[0]?.split("| ") ?? [];
        return [...cell.matchAll(/`([^`]+)`/g)].map(([, message = ""]) => message);
      }),
    );
}

/** The text of each source file, in which a message that is written in several parts is whole. */
function sources(): string[] {
  return ["lib", "machines", "client", "cli", "simulation", "tools"]
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { encoding: "utf8", recursive: true }).map((name) =>
        join(ROOT, folder, name),
      ),
    )
    .filter((file) => !/\.(?:js|d\.ts|json)$/.test(file) && statSync(file).isFile())
    .map((file) => readFileSync(file, "utf8"))
    .map((text) => text.replace(/["'`]\s*\+\s*["'`]/g, "").replace(/" \\\n\s*"/g, " "));
}

describe("docs/troubleshooting.md", () => {
  const messages = [
    ...tables("| symptom | next step |"),
    ...tables("| reason | what to do |"),
    ...tables(),
  ].flat(2);

  it("lists messages as the code prints them", () => {
    const texts = sources();
    const unknown = messages
      .filter((message) => !OF_OTHERS.includes(message))
      .filter((message) => {
        const parts = COMPOSED[message] ?? message.split("…").filter((part) => /\w/.test(part));
        return !texts.some((text) => parts.every((part) => text.includes(part)));
      });

    expect(messages.length).toBeGreaterThan(50);
    expect(unknown).toEqual([]);
  });

  it("orders each table by message", () => {
    const keys = tables().map((rows) =>
      rows.map(([first = ""]) => first.replace(/^[^A-Za-z0-9]+/, "").toLowerCase()),
    );

    expect(keys).toEqual(keys.map((table) => [...table].sort()));
  });

  it("exempts only third-party messages that the page lists", () => {
    expect(OF_OTHERS.filter((message) => !messages.includes(message))).toEqual([]);
  });
});
