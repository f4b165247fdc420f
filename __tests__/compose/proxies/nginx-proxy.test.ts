import { symlinkSync } from "node:fs";
import { inspect } from "../application";
import { writeProject } from "../projects";
import { closed, file, outcome, refusal, routesOf, SOCKET, USER } from "./proxied";

const HOST = "a.example.com";
const web = (environment: object = {}) => ({
  image: "app:1",
  expose: ["3000"],
  environment: { VIRTUAL_HOST: HOST, ...environment },
});
const proxy = (...folders: string[]) => ({
  image: "nginxproxy/nginx-proxy:1.6",
  ports: ["80:80", "443:443"],
  volumes: [
    "/var/run/docker.sock:/tmp/docker.sock:ro",
    ...folders.map((one) => `./${one}:/etc/nginx/${one}`),
  ],
});
const withFile = (path: string, text: string) =>
  outcome(file({ proxy: proxy(path.split("/")[0] as string), web: web() }), { [path]: text });

describe("nginx-proxy", () => {
  it.each([
    [
      { VIRTUAL_HOST: "a.lan, b.lan", VIRTUAL_PORT: 81 },
      ["http://a.lan: web, port 81", "http://b.lan: web, port 81"],
    ],
    [{ LETSENCRYPT_HOST: HOST }, [`https://${HOST}: web, port 3000, sets headers`]],
    [{ LETSENCRYPT_HOST: HOST, HTTPS_METHOD: "nohttps" }, [`http://${HOST}: web, port 3000`]],
    [{ VIRTUAL_PATH: "/api/", VIRTUAL_DEST: "/" }, [`http://${HOST}/api/: web, port 3000, changes the path`]],
    [{ VIRTUAL_PROTO: "grpc" }, [`http://${HOST}: web, port 3000, HTTP/2`]],
    [{ NETWORK_ACCESS: "internal" }, [`http://${HOST}: web, port 3000, only for some networks`]],
    [
      { VIRTUAL_HOST_MULTIPORTS: "a.lan:\nb.lan: {/x: {port: 81}}" },
      ["http://a.lan: web, port 3000", "http://b.lan/x: web, port 81"],
    ],
  ])("gives routes for %j", (variables, routes) => {
    expect(outcome(file({ proxy: proxy(), web: web(variables) }))).toEqual({
      routes,
      running: ["web"],
      refused: "",
      warning: "",
    });
  });

  it("sets X-Forwarded-Ssl for HTTPS", () => {
    expect(routesOf(file({ proxy: proxy(), web: web({ LETSENCRYPT_HOST: HOST }) }))).toMatchObject([
      { requestHeaders: { "X-Forwarded-Ssl": "on" } },
    ]);
  });

  it.each([
    [{ VIRTUAL_PROTO: "fastcgi" }, "plain HTTP"],
    [{ VIRTUAL_HOST: "~^a\\..*" }, "a host must be"],
    [{ VIRTUAL_PATH: "~^/(a|b)" }, "a path like"],
    [{ VIRTUAL_PORT: "http" }, "a port from"],
    [{ VIRTUAL_HOST_MULTIPORTS: "{" }, "mapping of hosts"],
  ])("refuses %j", (variables, text) => {
    expect(outcome(file({ proxy: proxy(), web: web(variables) }))).toMatchObject(refusal(text));
  });

  it.each([
    [`htpasswd/${HOST}`, USER, "port 3000, with a login"],
    ["htpasswd/other.lan", USER, "port 3000"],
    [
      `vhost.d/${HOST}_location`,
      "allow 10.0.0.0/8; # office\ndeny all;",
      "port 3000, only for some networks",
    ],
    [`vhost.d/${HOST}`, "return 301 $scheme://example.com$request_uri;", "redirects to https://example.com"],
    ["conf.d/uploads.conf", "client_max_body_size 10G;", "port 3000"],
  ])("carries out %s", (path, text, effect) => {
    expect(withFile(path, text).routes).toEqual([`http://${HOST}: web, ${effect}`]);
  });

  it.each([
    ["vhost.d/default", "auth_request /auth;", "auth_request"],
    [`vhost.d/${HOST}`, "location /admin { deny all; }", "location"],
    ["htpasswd/.gitkeep", "", "not on this computer"],
    ["htpasswd/README.md", `A line looks like this:\n${USER}`, "not on this computer"],
    [`htpasswd/${HOST}.sample`, USER, "not on this computer"],
    ["htpasswd/notes", "Usage: htpasswd -c HOST USER\nSee https://example.com", "not on this computer"],
    [`certs/${HOST}.ca.crt`, "", "client certificates"],
  ])("never drops the guard in %s", (path, text, reason) => {
    expect(withFile(path, text)).toMatchObject(refusal(reason));
  });

  it.each<[string, string, object, string[], object]>([
    ["an external volume", "rules", { external: true }, [], refusal("may limit access")],
    ["a volume that another service writes", "rules", {}, ["rules:/out"], refusal("may limit access")],
    ["a folder of another computer", "/srv/absent/vhost.d", {}, [], refusal("may limit access")],
    [
      "a volume that only it writes",
      "rules",
      {},
      ["rules:/in:ro"],
      { refused: "", warning: expect.stringContaining("no settings") },
    ],
  ])("never drops the guards in vhost.d from %s", (_, source, rules, volumes, expected) => {
    const nginx = { ...proxy(), volumes: [...proxy().volumes, `${source}:/etc/nginx/vhost.d`] };
    const services = { proxy: nginx, web: { ...web(), volumes } };

    expect(outcome(JSON.stringify({ services, volumes: { rules } }))).toMatchObject(expected);
  });

  const guarded = { routes: [`http://${HOST}: web, port 3000, with a login`] };

  it.each([
    ["users", guarded],
    ["/etc/nginx/htpasswd/users", guarded],
    ["/run/secrets/users", refusal("points to no mounted file")],
    [HOST, refusal("points to no mounted file")],
  ])("never drops a login that is a link to %s", (target, expected) => {
    const yaml = file({ proxy: proxy("htpasswd"), web: web() });
    const folder = writeProject({ "compose.yaml": yaml, "htpasswd/users": USER });
    symlinkSync(target, `${folder}/htpasswd/${HOST}`);

    expect(outcome(yaml, {}, { files: [folder] })).toMatchObject(expected);
  });

  it("is left out with docker-gen and acme-companion", () => {
    const helper = { volumes_from: ["nginx"], volumes: [SOCKET] };
    const { services, acmeEmail, findings } = inspect(
      file({
        nginx: { image: "nginx:1.27", ports: ["80:80", "443:443"] },
        gen: { image: "nginxproxy/docker-gen", ...helper },
        acme: {
          image: "nginxproxy/acme-companion",
          environment: { DEFAULT_EMAIL: "a@example.com" },
          ...helper,
        },
        web: web({ LETSENCRYPT_HOST: HOST }),
      }),
    );
    expect([services.map(({ routes }) => routes[0]?.url), acmeEmail, findings.refused]).toEqual([
      [`https://${HOST}`],
      "a@example.com",
      [],
    ]);
  });

  it("chooses the service with the port if an env_file gives several the same host", () => {
    const shared = { image: "app:1", env_file: "all.env" };
    const yaml = file({ proxy: proxy(), worker: shared, web: { ...shared, expose: ["81"] } });
    const files = { "all.env": "VIRTUAL_HOST=canary.lan,www.canary.lan\nVIRTUAL_PORT=81" };
    expect(routesOf(yaml, files).map(({ host }) => host)).toEqual(["canary.lan", "www.canary.lan"]);
    expect(JSON.stringify(inspect(yaml, files))).not.toContain("canary");
  });

  it("may be built, if its Dockerfile only copies files", () => {
    const yaml = file({ proxy: { ...proxy(), image: undefined, build: "proxy" }, web: web() });
    const built = (step: string) =>
      outcome(yaml, { "proxy/Dockerfile": `FROM jwilder/nginx-proxy\n${step}`, [`proxy/${HOST}`]: USER });
    expect(built(`COPY ${HOST} /etc/nginx/htpasswd/`).routes).toEqual([
      `http://${HOST}: web, port 3000, with a login`,
    ]);
    expect(built("RUN make-logins")).toMatchObject(refusal("Docker's socket"));
  });

  it("opens nothing that was closed", () => {
    expect(outcome(file({ web: web() }))).toMatchObject(closed("no proxy"));
    expect(outcome(file({ proxy: { ...proxy(), ports: ["127.0.0.1:80:80"] }, web: web() }))).toMatchObject(
      closed("does not publish"),
    );
    const apart = file({ proxy: proxy(), web: { ...web(), networks: ["back"] } }, { networks: { back: {} } });
    expect(outcome(apart)).toMatchObject(closed("shares no network"));
  });
});
