import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/**
 * As much of HCP Terraform as a workspace needs to store its state, on loopback. It has one workspace, and makes no remote runs.
 *
 * @see https://github.com/hashicorp/terraform/tree/v1.11.4/internal/backend/remote
 */
export class SimulatedHcp {
  /** Starts one; close it when done. */
  static async start(): Promise<SimulatedHcp> {
    const hcp = new SimulatedHcp();
    await new Promise<void>((done) => hcp.server.listen(0, "127.0.0.1", done));
    return hcp;
  }

  executionMode: "local" | "remote" = "remote";
  state: string | undefined;
  private readonly server = createServer((request, response) => void this.answer(request, response));

  /** Options of the backend `remote`. */
  get options(): object {
    return { hostname: this.host, organization: "acme", token: "token", workspaces: { name: "app" } };
  }

  /** A file for `TF_CLI_CONFIG_FILE`. Without it, Terraform would look for the API over HTTPS. */
  get cliConfig(): string {
    const services = ["tfe.v2", "tfe.v2.1"].map((name) => `"${name}" = "http://${this.host}/api/v2/"`);
    return `host "${this.host}" {\n  services = {\n${services.join("\n")}\n  }\n}\n`;
  }

  /** Stops listening. */
  close(): Promise<void> {
    this.server.closeAllConnections();
    return new Promise((done) => this.server.close(() => done()));
  }

  private get host(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const path = request.url?.split("?")[0] ?? "";
    const body = (await request.toArray()).join("");
    const reply = (type: string, attributes: object) =>
      response.end(JSON.stringify({ data: { id: `${type}-1`, type, attributes } }));
    const file = `http://${this.host}/state`;
    const version = {
      "hosted-state-download-url": file,
      "hosted-state-upload-url": file,
      "hosted-json-state-upload-url": `${file}.json`,
    };
    response.setHeader("TFP-API-Version", "2.6");
    if (path.endsWith("/ping")) response.writeHead(204).end();
    else if (path.endsWith("/entitlement-set")) reply("entitlement-sets", { operations: true });
    else if (/\/workspaces\/app$|\/actions\/(un)?lock$/.test(path)) {
      const permissions = { "can-queue-run": true, "can-queue-apply": true };
      reply("workspaces", {
        name: "app",
        "execution-mode": this.executionMode,
        "terraform-version": "latest",
        permissions,
      });
    } else if (path.endsWith("/current-state-version") && this.state !== undefined)
      reply("state-versions", version);
    else if (path.includes("/state-versions")) reply("state-versions", version);
    else if (path === "/state" && request.method === "PUT") response.end(void (this.state = body));
    else if (path === "/state.json") response.end();
    else if (path === "/state") response.end(this.state);
    else response.writeHead(404).end();
  }
}
