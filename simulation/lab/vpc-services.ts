import * as fs from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import type * as net from "node:net";
import * as path from "node:path";
import type { CloudObject } from "../aws/provider";
import { AWS_HOSTS, AwsServices } from "./aws-services";
import { makeCertificate } from "./certificate";
import { circumstancesAt, type CircumstancesByAddress } from "./circumstances";
import { serveFiles } from "./file-server";
import { instanceMetadata } from "./instance-facts";
import type { LabNamespace } from "./lab-namespace";
import { METADATA_ADDRESS, MetadataService } from "./metadata-service";
import { NameServer } from "./name-server";
import { RESOLVER } from "./cloud-init-seed";

/** Address of the web server, from a range reserved for network tests. */
export const WEB_ADDRESS = "198.18.0.1";

/** Addresses of the services, which the lab itself must have. */
export const SERVICE_ADDRESSES = [METADATA_ADDRESS, RESOLVER, WEB_ADDRESS];

/** Host name of the package repository, as in the `sources.list` of the machines' image. */
const REPOSITORY_HOST = "packages.lab.internal";

/** Registries that a running lab can still get. Machines learn at their boot whom they trust. */
const PUBLIC_REGISTRIES = [
  "registry-1.docker.io",
  "ghcr.io",
  "quay.io",
  "gcr.io",
  "public.ecr.aws",
  "mcr.microsoft.com",
];

/** Folders of files that machines may download. */
export interface Downloads {
  /** The repository nodes install packages from. */
  readonly repository: string;
  /**
   * Folder with a subfolder for each host: machines get `<artifacts>/example.org/file` at `https://example.org/file`, and over
   * plain HTTP too.
   *
   * @default - none
   */
  readonly artifacts?: string;
}

/**
 * The services that a machine finds in its VPC and beyond: the metadata service, the resolver, and a web server with everything
 * nodes need.
 */
export class VpcServices {
  /**
   * Starts them in a lab's network.
   *
   * @param directory folder for their files
   */
  public static async start(
    lab: LabNamespace,
    directory: string,
    downloads: Downloads,
    circumstances: CircumstancesByAddress,
  ): Promise<VpcServices> {
    const names = await NameServer.start(lab, directory);
    const sites = sitesOf(downloads);
    const hosts = [...Object.keys(sites), ...AWS_HOSTS];
    for (const host of hosts) names.register(WEB_ADDRESS, host);
    const certificate = makeCertificate([...new Set([...hosts, ...PUBLIC_REGISTRIES])], directory);
    const services = new VpcServices(names, certificate.cert, circumstances, sites);
    services.serveOn(await lab.listen(80), http.createServer(services.handler(sites)));
    services.serveOn(await lab.listen(443), https.createServer(certificate, services.handler(sites)));
    return services;
  }

  /** The services of AWS that machines call. */
  public readonly aws = new AwsServices();
  private readonly metadata = new MetadataService();
  private readonly listeners: net.Server[] = [];

  private constructor(
    /** The resolver. */
    public readonly names: NameServer,
    /** Certificate that machines must trust to download over HTTPS, in PEM. */
    public readonly certificate: string,
    private readonly circumstances: CircumstancesByAddress,
    private readonly sites: Record<string, string>,
  ) {}

  /**
   * Serves a folder as a registry from now on.
   *
   * @throws Error if machines would not trust that host
   */
  public addRegistry(host: string, folder: string): void {
    if (host in this.sites) return;
    this.checkRegistry(host);
    this.sites[host] = folder;
    this.names.register(WEB_ADDRESS, host);
  }

  /** @throws Error if the lab does not have this registry, and cannot get it */
  public checkRegistry(host: string): void {
    if (host in this.sites || PUBLIC_REGISTRIES.includes(host)) return;
    throw new Error(`the lab has no registry ${host}; save the image, and start the lab with --image FILE`);
  }

  /** Registers an instance. */
  public register(instance: CloudObject): void {
    const address = String(instance.private_ip);
    this.metadata.register(address, { ...instanceMetadata(instance), ...this.aws.credentials(instance) });
    this.names.register(address, String(instance.private_dns));
  }

  /** Stops answering; the resolver ends with the lab. */
  public close(): void {
    for (const listener of this.listeners) listener.close();
  }

  private serveOn(listener: net.Server, server: http.Server | https.Server): void {
    listener.on("connection", (socket) => server.emit("connection", socket));
    this.listeners.push(listener);
  }

  private handler(sites: Readonly<Record<string, string>>): http.RequestListener {
    return (request, response) => {
      const circumstances = circumstancesAt(this.circumstances, request);
      const { hostsGone = [], hostsSilent = [], metadataOffSec, metadataSilent } = circumstances;
      if (request.socket.localAddress !== METADATA_ADDRESS) {
        if (hostsGone.includes(hostOf(request))) request.socket.destroy();
        else if (AWS_HOSTS.includes(hostOf(request)))
          this.aws.serve(request, response).catch(() => response.destroy());
        else if (!hostsSilent.includes(hostOf(request))) serveFiles(sites, request, response);
      } else if (!metadataSilent) {
        if (metadataOffSec !== undefined) response.setHeader("date", dateIn(metadataOffSec));
        this.metadata.serve(request, response, circumstances.metadata);
      }
    };
  }
}

function hostOf({ headers }: http.IncomingMessage): string {
  return (headers.host ?? "").replace(/:\d+$/, "");
}

function dateIn(seconds: number): string {
  return new Date(Date.now() + seconds * 1000).toUTCString();
}

function sitesOf({ repository, artifacts }: Downloads): Record<string, string> {
  const hosts = artifacts === undefined ? [] : fs.readdirSync(artifacts);
  const sites = hosts.map((host) => [host, path.join(artifacts ?? "", host)] as const);
  return { ...Object.fromEntries(sites), [REPOSITORY_HOST]: repository };
}
