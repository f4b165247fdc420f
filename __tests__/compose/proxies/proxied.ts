import { type ComposeApplicationProps, type TaskRoute } from "../../../lib";
import { applicationPlan } from "../../../lib/compose/application-plan";
import { findingLines, type Level } from "../../../lib/compose/reading/findings";
import { testCluster, testStack } from "../../support/stacks";
import { declare } from "../application";
import { withKnownImages } from "../known-images";
import { type Files, writeProject } from "../projects";

type Props = Partial<ComposeApplicationProps>;

export const SOCKET = "/var/run/docker.sock:/var/run/docker.sock:ro";
export const USER = "ann:$apr1$canary12$abcdefghijklmnopqrstuv";

/** A text as it is written in a Compose file. */
export const escaped = (text: string) => text.split("$").join("$$");

/** A Compose file with these services. */
export const file = (services: object, rest: object = {}) =>
  JSON.stringify({ services, ...rest }, undefined, 1);

/** A Traefik with the entry points `web` and `websecure`. */
export function traefik(flags: string[] = [], keys: object = {}): object {
  const usual = [
    "--providers.docker",
    "--entrypoints.web.address=:80",
    "--entryPoints.websecure.address",
    ":443",
  ];
  return {
    image: "traefik:v3.3",
    command: [...usual, ...flags],
    ports: ["80:80", "443:443"],
    volumes: [SOCKET],
    ...keys,
  };
}

/** A service with port 3000, and labels that are given without `traefik.http.`. */
export function app(...labels: string[]): object {
  return {
    image: "app:1",
    expose: ["3000"],
    labels: labels.map((one) => (one.startsWith("traefik.") ? one : `traefik.http.${one}`)),
  };
}

/** A plan adds nothing to it, so all share one. */
const cluster = testCluster(testStack());

/** The routes as the command `compose` prints them, the services that run, and the findings as texts. */
export function outcome(yaml: string, files: Files = {}, props: Props = {}) {
  const folder = writeProject({ "compose.yaml": yaml, ...files });
  const all = { cluster, applicationName: "blog", files: [folder], ...props };
  const plan = withKnownImages(() => applicationPlan(cluster, all));
  const services = plan.services.map(({ service: { name }, routes }) => ({ name, routes }));
  const text = (level: Level) =>
    findingLines(
      plan.findings().filter((one) => one.level === level),
      folder,
    ).join("\n");
  return {
    routes: services.flatMap(({ name, routes }) =>
      routes.map(({ url, effect }) => `${url}: ${name}, ${effect}`),
    ),
    running: services.map(({ name }) => name),
    refused: text("refused"),
    warning: text("warning"),
  };
}

/** The routes of the task of `web`. */
export function routesOf(yaml: string, files: Files = {}, props: Props = {}): TaskRoute[] {
  return declare(yaml, files, props).spec("web").routes;
}

/** The outcome of a file that gets no route, for this reason. */
export const refusal = (text: string) => ({ routes: [], refused: expect.stringContaining(text) });
export const closed = (text: string) => ({ routes: [], refused: "", warning: expect.stringContaining(text) });
