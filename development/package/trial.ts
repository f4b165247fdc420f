import { runMain } from "../run-main";
import { leaveCertificatesToNpm } from "./certificates";
import { inEmptyProject, installPackages } from "./project";
import { tryCdktn } from "./try-cdktn";
import { tryCompose } from "./try-compose";
import { tryExamples } from "./try-examples";
import { tryGit } from "./try-git";
import { tryPnpm, tryYarn } from "./try-managers";
import { tryNew, tryReadme } from "./try-new";
import { tryPacked } from "./try-packed";
import { tryPython } from "./try-python";
import { tryTemplate } from "./try-template";

type Trials = Readonly<Record<string, (project: string) => void>>;

/** These share a project, in which the manual's command has installed the package. The last one moves it to cdktn. */
const INSTALLED: Trials = {
  packed: tryPacked,
  examples: tryExamples,
  compose: tryCompose,
  cdktn: tryCdktn,
};

/** Each of these begins in an empty folder. */
const OTHERS: Trials = {
  new: tryNew,
  readme: tryReadme,
  template: tryTemplate,
  git: tryGit,
  pnpm: tryPnpm,
  yarn: tryYarn,
  python: tryPython,
};

/** Runs the trials that are named, or all, with what `npm run build -- --python` wrote to `dist/`. */
function runTrials(names: readonly string[]): void {
  const known = Object.keys({ ...INSTALLED, ...OTHERS });
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) {
    throw new Error(`there is no trial ${JSON.stringify(unknown)}, only ${known.join(", ")}`);
  }
  const chosen = (trials: Trials) =>
    Object.entries(trials).flatMap(([name, trial]) =>
      names.length === 0 || names.includes(name) ? [trial] : [],
    );
  const shared = chosen(INSTALLED);
  if (shared.length > 0) {
    inEmptyProject((project) => {
      installPackages(project);
      for (const trial of shared) trial(project);
    });
  }
  chosen(OTHERS).forEach(inEmptyProject);
}

// No trial may ask a real registry.
process.env.CDKTF_MESOS_IMAGE_LOOKUP = "off";
leaveCertificatesToNpm(process.env);
runMain("package", () => runTrials(process.argv.slice(2)));
