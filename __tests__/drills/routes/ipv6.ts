/** Visitors over IPv6. The lab's network has none, so the first agent gets a second link, whose other end is in a network namespace. */
import { within } from "../../../simulation/lab/within";
import { bash, runScript } from "../lab-cluster";
import { LOGIN_LIMIT, NAMES, NOTES } from "./declared";
import type { RoutedStack } from "./routed-stack";
import { printed } from "./traffic";

const [ADMITTED, AGENT] = ["2001:db8:a::/48", "2001:db8:1::10"];

/** The first two share a /64, and so a limit. The last is outside of `router.cidrs`. */
const [BOT, BOT_AGAIN, VISITOR, STRANGER] = ["a:1::1", "a:1::2", "a:2::1", "b::1"].map(
  (end) => `2001:db8:${end}`,
) as [string, string, string, string];

/** As on AWS, the link is not configured for DHCPv6: the advertisements of its router start that, and give the only route. */
const CONNECT = String.raw`set -e; agent=$1; shift
ip netns add visitors
printf '[Match]\nName=wan6\n[Link]\nRequiredForOnline=no\n' >/run/systemd/network/05-wan6.network
networkctl reload
ip link add wan6 address 02:00:00:00:06:01 type veth peer name lan6 netns visitors
ip -netns visitors address add 2001:db8:1::1/64 dev lan6 nodad
for one; do ip -netns visitors address add "$one/128" dev lan6 nodad; done
ip -netns visitors link set lan6 up
systemd-run --quiet --unit=advertise ip netns exec visitors dnsmasq --keep-in-foreground --conf-file=/dev/null --port=0 --pid-file \
  --leasefile-ro --enable-ra --ra-param=lan6,4 --dhcp-range="$agent,$agent,64,2m"`;

const DISCONNECT = `systemctl stop advertise; ip link delete wan6; ip netns delete visitors
rm -f /run/systemd/network/05-wan6.network /run/root.pem; networkctl reload`;

/** Prints those TCP ports of the agent that the visitor reaches, of all on which something listens. */
const SCAN = String.raw`for port in $(ss -H -ltn | sed -E 's/^([^ ]+ +){3}[^ ]+:([0-9]+) .*/\2/' | sort -un); do
  ip netns exec visitors curl --silent --verbose --noproxy '*' --max-time 2 --interface "$1" "http://[$2]:$port" 2>&1 \
    | grep -E '^\* (Connected|Established)' >/dev/null && echo "$port" &
done | sort -n | xargs`;

/** The output of curl for a visitor with this address: by default the status, or 000 without a connection. */
async function visit(
  { agent }: RoutedStack,
  from: string,
  url = NOTES,
  ...options: string[]
): Promise<string> {
  const script = `ip netns exec visitors curl --silent --noproxy '*' --connect-timeout 3 --cacert /run/root.pem "$@" || true`;
  const shown = options.length > 0 ? options : ["--output", "/dev/null", "--write-out", "%{http_code} "];
  const target = ["--interface", from, "--connect-to", `::[${AGENT}]:`, ...shown, url];
  return (await runScript(agent, script, ...target)).trim();
}

export async function serveIpv6(stack: RoutedStack, report: (line: string) => void): Promise<void> {
  const { agent, cluster } = stack;
  const scan = async (from: string) => (await runScript(agent, SCAN, from, AGENT)).trim();
  try {
    await runScript(agent, 'echo "$1" >/run/root.pem', stack.ca);
    await runScript(agent, CONNECT, AGENT, BOT, BOT_AGAIN, VISITOR, STRANGER);
    await within(90, "the agent's address", async () => expect(await scan(VISITOR)).toMatch(/^22\b(?! 80)/));

    await cluster.whileTasksGoOn(() => stack.deploy({ ipv6Cidrs: [ADMITTED] }));
    await within(60, "the page", async () =>
      expect(await visit(stack, VISITOR, NOTES, "--fail")).toMatch(new RegExp(`^\\S+ https ${VISITOR}$`)),
    );
    expect(await visit(stack, VISITOR, `http://${NAMES.notes}/`)).toBe("308");
    expect(await visit(stack, VISITOR, `http://${NAMES.notes}/.well-known/acme-challenge/token`)).toBe("200");
    expect([await scan(VISITOR), await scan(STRANGER)]).toEqual(["22 80 443", "22"]);
    expect(await stack.sockShop("status")).toContain(`point AAAA records to ${AGENT}`);

    await limitAndBlock(stack, report);

    await cluster.whileTasksGoOn(() => stack.deploy({ ipv6Cidrs: [] }));
    expect(await scan(VISITOR)).toBe("22");
  } finally {
    await bash(agent, DISCONNECT);
  }
}

async function limitAndBlock(stack: RoutedStack, report: (line: string) => void): Promise<void> {
  const login = (from: string, times: number) => visit(stack, from, `${NOTES}login?try=[1-${times}]`);
  // The certificates of this drill are renewed every few minutes, and the reload for that resets the counts.
  await within(60, "the limit", async () => {
    const answers = await login(BOT, 30);
    report(
      `${answers.match(/200/g)?.length ?? 0} of 30 logins over IPv6 passed a limit of ${LOGIN_LIMIT.requests}`,
    );
    expect([answers.slice(-3), await login(BOT_AGAIN, 1), await login(VISITOR, 1)]).toEqual([
      "429",
      "429",
      "200",
    ]);
  });
  const logged = await printed<{ client: string }>(stack, "requests --since 5m --status 429");
  expect(logged.map(({ client }) => client)).toEqual(expect.arrayContaining([BOT, BOT_AGAIN]));

  await stack.sockShop("traffic", "block", BOT, "--for", "10m");
  expect([await visit(stack, BOT), await visit(stack, VISITOR)]).toEqual(["403", "200"]);
  await stack.sockShop("traffic", "block", BOT, "--for", "5s");
  await within(60, "the end of the block", async () => expect(await visit(stack, BOT)).toBe("200"));
}
