import { type ComposeApplicationProps, DefaultsVersion, type TaskRoute } from "../../../lib";
import { declare, inspect } from "../application";
import type { Files } from "../projects";

type Props = Partial<ComposeApplicationProps>;

export const SOCKET = "/var/run/docker.sock:/var/run/docker.sock:ro";
export const USER = "ann:$apr1$canary12$abcdefghijklmnopqrstuv";
export const V10 = { defaultsVersion: DefaultsVersion.V10 };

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

/** The routes as the command `compose` prints them, the services that run, and the findings as texts. */
export function outcome(yaml: string, files: Files = {}, props: Props = {}) {
  const { services, findings } = inspect(yaml, files, props);
  return {
    routes: services.flatMap(({ name, routes }) =>
      routes.map(({ url, effect }) => `${url}: ${name}, ${effect}`),
    ),
    running: services.map(({ name }) => name),
    refused: findings.refused.join("\n"),
    warning: findings.warning.join("\n"),
  };
}

/** The routes of the task of `web`. */
export function routesOf(yaml: string, files: Files = {}, props: Props = {}): TaskRoute[] {
  return declare(yaml, files, { ...V10, ...props }).spec("web").routes;
}

/** The outcome of a file that gets no route, for this reason. */
export const refusal = (text: string) => ({ routes: [], refused: expect.stringContaining(text) });
export const closed = (text: string) => ({ routes: [], refused: "", warning: expect.stringContaining(text) });
