import { type Agent, requestFile } from "../../machines/agent/registry/request-file";

const FILE = "https://a.example/v2/app/blobs/1";
const BEARER =
  'WWW-Authenticate: Basic realm="x"\r\nWWW-Authenticate: Bearer realm="https://a.example/token"\r\n';
const FIRST = { location: "", authorization: "", onlyIpv4: false };

const answer = (status: number, body = "", headers = "", url = FILE) =>
  `HTTP/1.1 200 Connection established\r\n\r\nHTTP/2 ${status}\r\n${headers}\r\n${body}\nanswered by ${url}`;

/** An agent whose curl prints these answers, each behind that of a proxy. It fails where one is empty. */
function agentWith(login: string, ...answers: string[]) {
  const calls: { args: string; input?: string }[] = [];
  const agent: Agent = {
    loginFor: () => ({ login, source: "in the file" }),
    run: ([program, ...args], input) => {
      if (program === "curl") calls.push({ args: args.join(" "), input });
      const stdout = (program === "curl" && answers.shift()) || "";
      return { status: stdout === "" ? 7 : 0, stdout, stderr: "" };
    },
  };
  const get = (isHead = false, last = FIRST) =>
    requestFile(agent, "app", { url: FILE, headers: [], isHead }, last);
  return { get, calls };
}

test.each([
  ["secret", "Authorization: Basic secret"],
  ["", ""],
])(
  "an agent with the login %j gets one token for several files, and none is in an argument",
  (login, header) => {
    const token = answer(200, '{"access_token":"secret"}');
    const { get, calls } = agentWith(login, answer(401, "", BEARER), token, answer(200), answer(200, "{}\n"));

    expect(get(false, get()).body).toBe("{}\n");
    const bearer = "Authorization: Bearer secret";
    expect(calls.map(({ input }) => input)).toEqual(["", header, bearer, bearer]);
    expect(calls.map(({ args }) => args).join()).not.toContain("secret");
  },
);

test("a refused HEAD leaves the verdict to the download, but a refused token does not", () => {
  expect(agentWith("x", answer(403)).get(true).location).toBe(FILE);
  expect(() => agentWith("x", answer(401, "", BEARER), answer(401)).get(true)).toThrow(
    "a.example refuses the login in the file: it gives no reason",
  );
});

test("no login follows a redirect from HTTPS to HTTP", () => {
  const { get, calls } = agentWith("x", answer(401, "", BEARER, "http://b.example/1"));

  expect(get).toThrow("wants a login without HTTPS");
  expect(calls).toHaveLength(1);
});

test("a machine without IPv4 returns to IPv6 after a rate limit", () => {
  const { get, calls } = agentWith("", answer(429), "", answer(200));

  expect(get().onlyIpv4).toBe(false);
  expect(calls.map(({ args }) => args.includes("--ipv4"))).toEqual([false, true, false]);
});
