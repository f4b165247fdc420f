import { setTimeout as sleep } from "node:timers/promises";

/** The answer of web or the worker about itself. */
export interface Running {
  readonly version: number;
  readonly setting: number;
  readonly password: string;
  /** Differs with each start. */
  readonly run: string;
}

export type Site = Readonly<Record<"web" | "worker", Running>>;

/** Uses the site through its URL, and remembers each write that the site has acknowledged. */
export class Visitor {
  private readonly acknowledged = new Set<string>();
  private count = 0;

  constructor(private readonly url: string) {}

  /** @throws Error if one of them does not answer */
  public async look(): Promise<Site> {
    const ask = async (path: string) => JSON.parse(await this.get(path)) as Running;
    return { web: await ask("self"), worker: await ask("cgi-bin/ask?worker") };
  }

  /** @throws Error unless the site acknowledges it */
  public async write(): Promise<void> {
    const record = String(++this.count);
    if ((await this.get(`cgi-bin/ask?${record}`)) !== "stored\n")
      throw new Error("the store does not answer");
    this.acknowledged.add(record);
  }

  /** Tries a write every two seconds during some work. */
  public async writingDuring<T>(work: Promise<T>): Promise<T> {
    const ended = Promise.allSettled([work]);
    do await this.write().catch(() => undefined);
    while (!(await Promise.race([ended, sleep(2000, false, { ref: false })])));
    return work;
  }

  /** The acknowledged records that the store lacks. */
  public async lost(): Promise<string[]> {
    const lost = [];
    for (const place of ["volume", "folder"]) {
      const kept = new Set((await this.get(`cgi-bin/ask?${place}`)).split("\n"));
      const missing = [...this.acknowledged].filter((record) => !kept.has(record));
      if (missing.length > 0) lost.push(`in the ${place}: ${missing.join(" ")}`);
    }
    return lost;
  }

  /** Forgets all writes, so that a loss fails only one test. */
  public forget(): void {
    this.acknowledged.clear();
  }

  private async get(path: string): Promise<string> {
    const response = await fetch(new URL(path, this.url), { signal: AbortSignal.timeout(10_000) });
    const text = await response.text();
    if (!response.ok) throw new Error(`/${path} answers with ${response.status}`);
    return text;
  }
}
