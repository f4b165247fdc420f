/** Random numbers that follow from a seed (Mulberry32). */
export class Random {
  constructor(private state: number) {}

  public between(least: number, most: number): number {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return least + (((bits ^ (bits >>> 14)) >>> 0) / 2 ** 32) * (most - least);
  }

  /** A period for which each order of magnitude is equally likely. */
  public period(least: number, most: number): number {
    return least * (most / least) ** this.between(0, 1);
  }

  public chance(probability: number): boolean {
    return this.between(0, 1) < probability;
  }

  public pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new Error("there is nothing to pick from");
    return items[Math.floor(this.between(0, items.length))] as T;
  }

  public shuffled<T>(items: readonly T[]): T[] {
    const keyed = items.map((item) => ({ item, key: this.between(0, 1) }));
    return keyed.sort((a, b) => a.key - b.key).map(({ item }) => item);
  }
}
