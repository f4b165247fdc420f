import { own } from "../reading/tree";
import type { ComposeService } from "./service";

const LOCAL_URL = /^(?:http|ws)(s?):\/\/(?:localhost|127\.0\.0\.1)(?::(\d{1,5}))?(?:\/|$)/;

/**
 * Warns of variables like `APP_URL=http://localhost:8080`, with a port that the file publishes. Applications build their links and
 * redirects from these, so they start well and then send browsers to the wrong computer.
 */
export function reportLocalUrls(services: readonly ComposeService[]): void {
  const published = new Set(services.flatMap(({ keys }) => keys.ports ?? []).map((port) => port.published));
  for (const service of services) {
    const { environment, secrets } = service.options;
    for (const [name, value] of Object.entries(service.keys.environment ?? {})) {
      const [url, secure, port = secure ? "443" : "80"] = LOCAL_URL.exec(value ?? "") ?? [];
      if (!url || !published.has(port) || (own(environment, name) ?? own(secrets, name)) !== undefined)
        continue;
      service.report(
        "warning",
        ["environment", name],
        "points to a port that Docker would publish on your computer; if browsers use it, set it to the address of a route with the property environment",
      );
    }
  }
}
