/** Chooses the port that gets the route of a new project. */
import type { ListedPort } from "../../lib/compose/ports/summary";
import type { WebPort } from "../../lib/compose/web-port";
import type { Inspection } from "../../lib/compose/inspection";
import { routeLines } from "./compose-program";
import { answerTo, type Surroundings } from "./surroundings";

const nameOf = ({ service, port }: WebPort): string => `${service}:${port}`;

/**
 * The page from `--page`, or else from a question if there are several, or the only one is in doubt.
 *
 * @returns undefined if the inspection's own choice stays
 * @throws Error if the file has no such page
 */
export async function choosePage(
  given: string | undefined,
  inspection: Inspection,
  around: Surroundings,
): Promise<WebPort | undefined> {
  if (given !== undefined) return readPage(given, inspection);
  const { web, otherPages } = inspection;
  if (otherPages.length === 0) return undefined;
  const pages = [web ?? [], otherPages].flat();
  const names = pages.map(
    (one) => `${nameOf(one)}${isBound(one, inspection) ? " (private in the file)" : ""}`,
  );
  const [question, proposal] = [`Which is the web page: ${names.join(", ")}`, web && nameOf(web)];
  const answer = await answerTo(question, proposal, (text) => nameOf(readPage(text, inspection)), around);
  return answer === undefined || answer === proposal ? undefined : readPage(answer, inspection);
}

/** Whether the file publishes a port only on localhost, or on another single address. */
function isBound(page: WebPort, { ports }: Inspection): boolean {
  const isPage = ({ service, taskPort }: ListedPort) => service === page.service && taskPort === page.port;
  return ports.closed.some((one) => isPage(one) && one.isBound) && !ports.open.some(isPage);
}

/** The options that choose the likeliest of the other pages. */
export function pageFlags({ otherPages }: Inspection): string {
  const others = otherPages.slice(0, 3).map((one) => `--page ${nameOf(one)}`);
  return others.join(" or ") || "--page SERVICE:PORT";
}

/** Names the choice, and how to change it. */
export function pageNotes(inspection: Inspection): string[] {
  const { web } = inspection;
  if (web === undefined) return [];
  const note = `The page is port ${web.port} of ${web.service}. For another one, move the route in main.ts, or create the project with ${pageFlags(inspection)}.`;
  const warning =
    "warning: the file publishes that port on one address only, but the route opens it. If it must stay private, remove the route.";
  return isBound(web, inspection) ? [note, warning] : [note];
}

function readPage(text: string, inspection: Inspection): WebPort {
  const { web, otherPages, services, ports } = inspection;
  if (routeLines(inspection).length > 0)
    throw new Error("the Compose file has its own routes for a proxy; change those, and leave out --page");
  const [, service = "", digits] = /^([^:]+)(?::([1-9]\d{0,4}))?$/.exec(text) ?? [];
  const tasks = services.filter(({ isJob }) => !isJob);
  const task = tasks.find(({ name }) => name === service);
  if (task === undefined || Number(digits) > 65_535)
    throw new Error(
      `the page must be SERVICE or SERVICE:PORT, got ${JSON.stringify(text)}; the services are ${tasks.map(({ name }) => name).join(", ")}`,
    );
  const inner = task.ports.filter(({ protocol }) => protocol === "tcp").map(({ port }) => port);
  const usual = [web, ...otherPages].find((one) => one?.service === service)?.port ?? inner[0];
  const port = digits === undefined ? usual : Number(digits);
  if (port === undefined)
    throw new Error(
      `${service} publishes no TCP port; name the one at which it listens, as in ${service}:8000`,
    );
  // Of "8080:80", the user may name either number.
  const outer = [...ports.open, ...ports.closed].find((one) => one.service === service && one.port === port);
  return { service, port: inner.includes(port) ? port : (outer?.taskPort ?? port) };
}
