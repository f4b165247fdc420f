/** Environment variables with the URL at which a cluster answers, if that differs from its outputs. The first is the name of earlier releases. */
const VARIABLES = ["SOCK_SHOP_URL", "CDKTF_MESOS_URL"];

/** The URL that the environment gives, if any. */
export function givenUrl(): string | undefined {
  return VARIABLES.map((name) => process.env[name]).find(Boolean);
}

/** Environment in which commands and users' scripts find a cluster at this URL. */
export function urlEnvironment(url: string): Record<string, string> {
  return Object.fromEntries(VARIABLES.map((name) => [name, url]));
}
