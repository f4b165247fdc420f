import { run } from "./programs";

/** Reports a success to `heartbeatUrl`. The URL is a secret, so it is no argument, and curl's messages are not shown. */
export async function sendHeartbeat(): Promise<void> {
  const url = process.env.BACKUP_HEARTBEAT_URL?.replace(/\s/g, "");
  if (!url) return;
  const args = [
    ...[
      "--disable",
      "--config",
      "-",
      "--globoff",
      "--proto",
      "=http,https",
      "--silent",
      "--fail",
      "--location",
    ],
    ...["--max-time", "10", "--retry", "3", "--retry-max-time", "60"],
    ...["--data", "", "--output", "/dev/null", "--write-out", "%{http_code}"],
  ];
  const { code, stdout } = await run("curl", args, `url = ${url}\n`);
  if (code === 0) return;
  console.error(
    `warning: the backup is stored, but its heartbeat failed with curl's exit code ${code} and HTTP status ${stdout}; check 'heartbeatUrl'`,
  );
}
