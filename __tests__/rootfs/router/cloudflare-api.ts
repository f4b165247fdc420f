import * as http from "node:http";
import { json } from "node:stream/consumers";

interface DnsRecord {
  readonly id: string;
  readonly name: string;
  readonly content: string;
}

/** Simulates the part of Cloudflare's API that finds a zone and changes its TXT records. */
export class CloudflareApi {
  public records: DnsRecord[] = [];
  public readonly server = http.createServer(async (request, response) => {
    const success = request.headers.authorization === `Bearer ${this.token}`;
    const errors = success ? [] : [{ code: 9109, message: "Invalid access token" }];
    const result = success ? await this.answer(request) : null;
    response.writeHead(success ? 200 : 403).end(JSON.stringify({ success, errors, result }));
  });

  /** @param publish changes the name server */
  constructor(
    private readonly zone: string,
    private readonly token: string,
    private readonly publish: (call: "set" | "clear", host: string, value?: string) => Promise<unknown>,
  ) {}

  private async answer(request: http.IncomingMessage): Promise<unknown> {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
    const name = searchParams.get("name");
    if (pathname === "/zones") return name === this.zone ? [{ id: "z1", name }] : [];
    if (request.method === "GET") return this.records.filter((one) => one.name === name);
    if (request.method === "POST") {
      const record = { ...((await json(request)) as DnsRecord), id: `r${this.records.length}` };
      this.records.push(record);
      await this.publish("set", `${record.name}.`, record.content.replaceAll('"', ""));
      return record;
    }
    const record = this.records.find(({ id }) => pathname === `/zones/z1/dns_records/${id}`);
    this.records = this.records.filter((one) => one !== record);
    await this.publish("clear", `${record?.name}.`);
    return { id: record?.id };
  }
}
