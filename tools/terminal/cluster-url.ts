/** Environment variable with the URL at which a cluster answers, if that differs from its outputs. */
const VARIABLE = "CDKTF_MESOS_URL";

/** The URL that the environment gives, if any. */
export function givenUrl(): string | undefined {
  return process.env[VARIABLE] || undefined;
}

/** Environment in which commands and users' scripts find a cluster at this URL. */
export function urlEnvironment(url: string): Record<string, string> {
  return { [VARIABLE]: url };
}
