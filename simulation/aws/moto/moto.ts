import { type ChildProcessByStdio, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";

/** A simulated AWS for the real provider. */
export interface Moto {
  /** URL for the requests of every service. */
  readonly url: string;
  /** The API actions that were called, each with its HTTP status, in the order of the calls: `ec2:RunInstances 200`. */
  calls(): string[];
  /**
   * Changes something behind Terraform's back, as a user of the EC2 console does.
   *
   * @returns the XML of the answer
   * @throws Error when EC2 would refuse
   */
  ec2(
    action: string,
    parameters: Readonly<Record<string, string>>,
    options?: Ec2CallOptions,
  ): Promise<string>;
  /**
   * Sends a request to any service.
   *
   * @returns the body of the answer
   * @throws Error when AWS would refuse
   */
  send(service: string, request: AwsRequest): Promise<string>;
  /** Ends it, and waits until it has ended. */
  close(): Promise<void>;
}

/** Options for a call of EC2. */
export interface Ec2CallOptions {
  /** @default "eu-west-1" */
  readonly region?: string;
  /**
   * Id for the object that the call creates, because a stack refers to it.
   *
   * @default - a random one
   */
  readonly id?: string;
}

export interface AwsRequest {
  /** @default "POST" */
  readonly method?: string;
  /** @default "eu-west-1" */
  readonly region?: string;
  /** @default "/" */
  readonly path?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string | URLSearchParams;
}

/**
 * Installs moto if it is missing.
 *
 * @returns the folder with its Python packages
 * @throws Error if that fails; the reason has been printed
 */
function provideMoto(): string {
  const { status, stdout } = spawnSync("bash", [join(__dirname, "bin/private-moto")], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (status !== 0) throw new Error("moto could not be installed; see the reason above");
  return stdout.trimEnd();
}

/**
 * Starts moto on loopback.
 *
 * @param logFile file for the calls
 * @param env more variables for `server.py`
 */
export async function startMoto(logFile: string, env: Readonly<Record<string, string>> = {}): Promise<Moto> {
  const packages = provideMoto();
  const child = spawn("python3", ["-s", join(__dirname, "server.py"), logFile], {
    env: {
      PATH: process.env.PATH,
      PYTHONPATH: packages,
      PYTHONPYCACHEPREFIX: join(packages, "__pycache__"),
      AWS_EC2_METADATA_DISABLED: "true",
      // the name of the server is not that of a bucket
      S3_IGNORE_SUBDOMAIN_BUCKETNAME: "true",
      ...env,
    },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(child, "exit");
  const url = `http://127.0.0.1:${await firstLine(child)}`;
  return {
    url,
    calls: () => (existsSync(logFile) ? readFileSync(logFile, "utf8").trimEnd().split("\n") : []),
    ec2: (action, parameters, options) => callEc2(url, { Action: action, ...parameters }, options),
    send: (service, request) => send(url, service, request),
    close: async () => {
      child.stdin.end();
      await ended;
    },
  };
}

async function firstLine(child: ChildProcessByStdio<Writable, Readable, null>): Promise<string> {
  for await (const line of createInterface(child.stdout)) return line;
  throw new Error("moto ended before it listened; its output is above");
}

async function callEc2(
  url: string,
  parameters: Readonly<Record<string, string>>,
  { region = "eu-west-1", id }: Ec2CallOptions = {},
): Promise<string> {
  // the first call in a region creates its default VPC, which must not get that id
  if (id !== undefined) await callEc2(url, { Action: "DescribeVpcs" }, { region });
  return send(url, "ec2", {
    region,
    headers: id === undefined ? {} : { "x-given-id": id },
    body: new URLSearchParams({ Version: "2016-11-15", ...parameters }),
  });
}

async function send(
  url: string,
  service: string,
  { method = "POST", region = "eu-west-1", path = "/", headers, body }: AwsRequest,
): Promise<string> {
  // moto reads the service and the region from here, and checks no signature
  const authorization = `AWS4-HMAC-SHA256 Credential=AKIAEXAMPLE/20260101/${region}/${service}/aws4_request`;
  const response = await fetch(url + path, { method, headers: { authorization, ...headers }, body });
  const text = await response.text();
  if (!response.ok) throw new Error(`${service}: ${String(body).slice(0, 200)}: ${text}`);
  return text;
}
