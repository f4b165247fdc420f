import { reportLines } from "../../../cli/commands/compose/report";
import { inspect } from "../application";
import { app, file, outcome, refusal, traefik, SOCKET } from "./proxied";

const RULE = "routers.web.rule=Host(`example.com`)";
const proxy = traefik(["--providers.docker.exposedbydefault=false"], {
  container_name: "edge",
  volumes: [SOCKET, "./acme:/letsencrypt"],
});
const warningOf = (keys: object) => outcome(file({ proxy, other: { image: "app:1", ...keys } })).warning;
const behind = (middleware: string) =>
  file({
    proxy: traefik(),
    web: { ...app(RULE, "routers.web.middlewares=m", `middlewares.m.${middleware}`), ports: ["3000"] },
  });

it.each([
  [{ environment: { API: "http://proxy/api" } }, "environment.API: has a name of the proxy"],
  [{ environment: { TRUSTED: "edge" } }, "environment.TRUSTED: has a name of the proxy"],
  [{ command: "tunnel --url edge:80" }, "command: has a name of the proxy"],
  [{ volumes: ["./acme/live:/tls:ro"] }, "/tls gets no certificates"],
])("warns that a service with %j needs the proxy", (keys, text) => {
  expect(warningOf(keys)).toContain(text);
});

it("does not mistake other words for the proxy", () => {
  const keys = {
    command: "proxy",
    environment: { A: "http://proxy.example.com/edge" },
    volumes: ["./acme2:/a"],
  };

  expect(warningOf(keys)).not.toContain("the proxy");
});

it("proposes no route that would lack a refused login", () => {
  const report = reportLines(inspect(behind("forwardauth.address=http://login")), []).join("\n");

  expect(report).toContain("cannot carry out this login");
  expect(report).not.toContain("routes: [{ port");
});

it("explains that large uploads need no middleware", () => {
  expect(outcome(behind("buffering.maxRequestBodyBytes=9000000"))).toMatchObject(
    refusal("requests of any size"),
  );
});

it.each([
  ["app.localhost", true],
  ["localhost.example.com", false],
])("warns that browsers miss %s: %s", (host, warns) => {
  const { warning } = outcome(file({ proxy: traefik(), web: app(RULE.replace("example.com", host)) }));

  expect(warning.includes("their own computer")).toBe(warns);
});

it("reads the settings that a Dockerfile copies to a relative path", () => {
  const files = {
    Dockerfile: "FROM traefik:v3.3\nCOPY live.yml ./etc/traefik/traefik.yml\n",
    "live.yml": "providers: {docker: {}}\nentryPoints: {main: {address: ':443', http: {tls: {}}}}\n",
  };
  const built = { build: ".", ports: ["443:443"], volumes: [SOCKET] };

  expect(outcome(file({ proxy: built, web: app(RULE) }), files)).toMatchObject({
    refused: "",
    routes: ["https://example.com: web, port 3000"],
  });
});
