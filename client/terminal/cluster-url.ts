/** Environment variable with the URL at which a cluster answers, if that differs from its outputs. */
const VARIABLE = "CDKTF_MESOS_URL";

/** The URL that the environment gives, if any. */
export function givenUrl(): string | undefined {
  return process.env[VARIABLE] || undefined;
}

/** @throws Error if the URL is only in a variable that commands do not read. They would send their requests elsewhere. */
export function refuseUnreadUrl(): void {
  if (process.env.SOCK_SHOP_URL && givenUrl() === undefined)
    throw new Error(`SOCK_SHOP_URL has no effect; rename that variable to ${VARIABLE}`);
}

/** Environment in which commands and users' scripts find a cluster at this URL. */
export function urlEnvironment(url: string): Record<string, string> {
  return { [VARIABLE]: url };
}
