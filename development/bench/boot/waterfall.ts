import type { Span } from "./boot-run";

/** A row of a waterfall: spans that may follow each other, but not overlap. */
export interface Row {
  readonly name: string;
  readonly spans: readonly Span[];
}

const [LEFT, WIDTH, HEIGHT, TOP] = [130, 1000, 22, 30];
const COLOURS = ["#4e79a7", "#f28e2b", "#59a14f", "#b07aa1", "#edc948", "#76b7b2"];
const TICKS_PERCENT = [0, 20, 40, 60, 80];

/** Draws rows over a common time axis, in percent of the whole time, as SVG. */
export function waterfall(rows: readonly Row[]): string {
  const seconds = Math.max(...rows.flatMap(({ spans }) => spans.map(({ end }) => end)));
  const scale = (WIDTH - LEFT) / seconds;
  const bottom = TOP + rows.length * HEIGHT;
  const names = [...new Set(rows.flatMap(({ spans }) => spans.map(({ name }) => name)))];
  const lines = TICKS_PERCENT.flatMap((tick) => {
    const x = (LEFT + (tick / 100) * (WIDTH - LEFT)).toFixed(1);
    return [
      `<line x1="${x}" y1="${TOP - 6}" x2="${x}" y2="${bottom}" stroke="#ccc"/>`,
      text(Number(x), TOP - 12, `${tick} %`),
    ];
  });
  const bars = rows.flatMap(({ name, spans }, row) => {
    const y = TOP + row * HEIGHT;
    return [
      text(4, y + 15, name),
      ...spans.map((span) => bar(span, { y, scale, fill: colour(names, span) })),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${bottom + 6}" font-family="sans-serif" font-size="11">`,
    '<rect width="100%" height="100%" fill="white"/>',
    ...lines,
    ...bars,
    "</svg>\n",
  ].join("\n");
}

function colour(names: readonly string[], { name }: Span): string {
  return COLOURS[names.indexOf(name) % COLOURS.length] as string;
}

/** A bar with its name, which is cut off if the bar is too short for it. */
function bar(
  { name, begin, end }: Span,
  { y, scale, fill }: { readonly y: number; readonly scale: number; readonly fill: string },
): string {
  const width = (end - begin) * scale;
  const shown = name.slice(0, Math.max(0, Math.floor(width / 6.5) - 1));
  const x = LEFT + begin * scale;
  const box = `<rect x="${x.toFixed(1)}" y="${y + 2}" width="${width.toFixed(1)}" height="${HEIGHT - 4}" fill="${fill}"/>`;
  return `<g><title>${escaped(name)}: ${((100 * width) / (WIDTH - LEFT)).toFixed(1)} %</title>${box}${text(x + 3, y + 15, shown)}</g>`;
}

function text(x: number, y: number, words: string): string {
  return `<text x="${x.toFixed(1)}" y="${y}">${escaped(words)}</text>`;
}

function escaped(words: string): string {
  return words.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
}
