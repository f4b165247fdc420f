import { readFileSync } from "node:fs";
import { join } from "node:path";
import { containerSpec } from "../../lib/task/properties/container-spec";
import type { ContainerSpec } from "../../lib/contracts/container-spec";
import { HealthCheck } from "../../lib";
import { taskInfo } from "../support/task-info";
import { declare } from "./application";
import { writeProject } from "./projects";

const web = (keys: string): string => `services: {web: {image: app, ${keys}}}`;
const caseOf = (name: string): string => readFileSync(join(__dirname, "cases", name, "compose.yaml"), "utf8");

const containerOf = (yaml: string, service = "web") => containerSpec(declare(yaml).spec(service)) ?? {};

it("gives a service Docker's container", () => {
  expect(containerOf(caseOf("hostname-variable"), "show")).toMatchObject({
    init: "follows",
    seccomp: true,
    addedCapabilities: ["AUDIT_WRITE", "SETFCAP"],
    identity: { numberedFrom: 1 },
  });
});

it.each<[string, keyof ContainerSpec, unknown]>([
  ["init: true", "init", "stays"],
  ["init: false", "init", "none"],
  ["healthcheck: {test: grep -q postgres /proc/1/comm}", "init", "none"],
  ["healthcheck: {test: check >/proc/1/fd/1}", "init", "follows"],
  ["cap_drop: [ALL]", "addedCapabilities", undefined],
  ["cap_drop: [ALL], cap_add: [cap_audit_write]", "addedCapabilities", ["AUDIT_WRITE"]],
  ["security_opt: ['seccomp:unconfined']", "seccomp", undefined],
  ["security_opt: [seccomp=builtin]", "seccomp", true],
  ["hostname: mail", "identity", { containerName: "blog-web" }],
  ["volumes: [/data]", "identity", { containerName: "blog-web", numberedFrom: 2 }],
  ["environment: {CDKTF_MESOS_USER: root}", "user", undefined],
])("%s sets %s to %j", (keys, name, value) => {
  expect(containerOf(web(keys))[name]).toEqual(value);
});

it.each([
  ["shop-db", caseOf("container-name")],
  ["my_shop-db", "{name: my_shop, services: {db: {image: app}}}"],
  ["blog-db", `{name: ${"long".repeat(20)}, services: {db: {image: app}}}`],
  ["blog-db", "services: {db: {image: app}}"],
])("names the replicas %s-N", (name, yaml) => {
  expect(declare(yaml).spec("db").aliases).toEqual(["db", `_replicas.${name}`]);
});

it.each([
  ["my_site-web-1", "my_site-web"],
  ["web", "blog-web"],
])("uses the folder's name only if the file does: %s", (seed, name) => {
  const folder = writeProject({ "my_site/compose.yaml": web(`environment: {SEED: ${seed}}`) });

  expect(declare("", {}, { files: [join(folder, "my_site")] }).spec("web").aliases).toContain(
    `_replicas.${name}`,
  );
});

it.each([
  [["3000"], HealthCheck.tcp(3000)],
  [["3000", "/up"], HealthCheck.http(3000, "/up")],
])("checks %j at whichever address the program listens", (words, healthCheck) => {
  const spec = declare(web(""), {}, { services: { web: { healthCheck } } }).spec("web");

  expect(taskInfo(spec, "any-1").health_check).toMatchObject({
    type: "COMMAND",
    command: { arguments: [expect.any(String), "check-port", ...words] },
  });
});

it.each([
  ["mode=700,uid=999", { mode: "700", uid: 999, gid: 0 }],
  ["mode=770,gid=33", { mode: "770", uid: 0, gid: 33 }],
  ["mode=700,uid=app", { mode: "1777" }],
  ["mode=700", { mode: "700" }],
])("a tmpfs with %s is mounted with %j", (options, wanted) => {
  expect(containerOf(web(`tmpfs: "/run:${options}"`)).mounts).toContainEqual({
    kind: "tmpfs",
    path: "/run",
    ...wanted,
  });
});

it.each([
  ["a", "0444"],
  ["{source: a, mode: 0400}", "0400"],
])("the config %s has the mode %s", (grant, mode) => {
  const yaml = `${web(`configs: [${grant}]`)}\nconfigs: {a: {content: text}}`;

  expect(declare(yaml).spec("web").files?.["/a"]?._options).toEqual({ mode });
});
