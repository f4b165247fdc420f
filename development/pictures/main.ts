import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { Argument, Command } from "commander";
import { runMain } from "../run-main";
import { monitoringPicture } from "./monitoring";
import { shopPictures } from "./shop";

const FOLDER = join(__dirname, "../../docs/pictures");

/** Each program is in the Debian package of the same name. */
const PARTS = {
  shop: { make: shopPictures, programs: ["termtosvg"] },
  monitoring: { make: monitoringPicture, programs: ["busybox", "chromium", "prometheus"] },
};

type Name = keyof typeof PARTS;

async function main(names: readonly Name[]): Promise<void> {
  const parts = names.map((name) => PARTS[name]);
  const missing = parts.flatMap(({ programs }) => programs).filter((one) => spawnSync(one, ["--help"]).error);
  if (missing.length > 0) throw new Error(`programs are missing; run: sudo apt install ${missing.join(" ")}`);
  for (const { make } of parts) await make(FOLDER);
}

const command = new Command("npm run pictures --")
  .description(
    "Make the pictures in docs/pictures from real runs. shop records a rehearsal, with its times, so use an idle " +
      "computer. monitoring takes 16 minutes, until its charts are full.",
  )
  .addArgument(new Argument("[parts...]").choices(Object.keys(PARTS)).default(Object.keys(PARTS)))
  .action(main);
runMain("pictures", () => command.parseAsync());
