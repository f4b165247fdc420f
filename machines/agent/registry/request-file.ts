/** Asks a registry for one file of an image, with the logins of this agent. */
import {
  type RegistryResponse,
  hostOf,
  originOf,
  RegistryClient,
  type Request,
} from "../../../lib/contracts/registry-client";
import { IMAGE_NOT_FOUND } from "../../protocol/script-lines";
import { parseJson } from "../../runtime/model/definition";
import { Curl, type Run } from "./curl";

/** How the last file was reached. The next request, or the download of a layer, starts from that. */
export interface Access {
  readonly location: string;
  /** The header for that URL; empty if it needs none. */
  readonly authorization: string;
  readonly onlyIpv4: boolean;
}

/** The parts of an agent that a request needs. */
export interface Agent {
  readonly run: Run;
  /** The login for a host, empty if there is none, and its source, like "in 'registryAuth'". */
  readonly loginFor: (host: string) => { readonly login: string; readonly source: string };
}

/** @throws Error with the reason, for the message of the task */
export function requestFile(
  agent: Agent,
  repository: string,
  request: Request,
  last: Access,
): RegistryResponse & Access {
  let usedLogin: string | undefined;
  const find = (host: string) => {
    const { login, source } = agent.loginFor(host);
    usedLogin = login === "" ? undefined : source;
    return login;
  };
  const client = new RegistryClient(repository, { find, arePersonal: false });
  if (last.authorization !== "") client.authorizations.set(originOf(last.location), last.authorization);
  const curl = new Curl(agent.run, last.onlyIpv4);
  const dialogue = client.get(request);
  let [exchange, sent] = [dialogue.next(), request];
  while (!exchange.done) {
    sent = exchange.value;
    exchange = dialogue.next(curl.send(sent));
  }
  const [response, { location }] = [exchange.value, client];
  if (response.problem !== undefined) throw new Error(response.problem);
  // The storage behind a registry may refuse HEAD, and still allow the download.
  if (response.status !== 200 && !sent.isHead)
    throw new Error(`${hostOf(location)} ${registryRefusal(response, usedLogin)}`);
  const authorization = client.authorizations.get(originOf(location)) ?? "";
  return { ...response, location, authorization, onlyIpv4: curl.onlyIpv4 };
}

function registryRefusal({ status, body }: RegistryResponse, usedLogin: string | undefined): string {
  const reason = reasonIn(body) || "it gives no reason";
  if (status === 404) return `has no such image or tag: ${reason} ${IMAGE_NOT_FOUND}`;
  if (status !== 401 && status !== 403) return `answers ${status}: ${reason}`;
  return usedLogin === undefined
    ? `needs a login, or has no such image: ${reason}; set 'registryAuth' ${IMAGE_NOT_FOUND}`
    : `refuses the login ${usedLogin}: ${reason}`;
}

function reasonIn(body: string): string | undefined {
  const { errors, details } = parseJson<{ errors?: Record<string, string>[]; details?: string }>(body) ?? {};
  return errors?.[0]?.message ?? errors?.[0]?.code ?? details;
}
