import * as fs from "node:fs";
import * as path from "node:path";
import type { LabMachine } from "../../../simulation/lab";
import { mesosAnswers } from "../recovery/new-secrets";
import { mustSucceed, runScript } from "../lab-cluster";
import { requireText } from "../require-text";
import { SECRETS_FILE } from "../../../cli/new-project/secrets";
import type { EverydayDrill, EverydayProject } from "./everyday-project";

const CHANGE = "npx cdktf-mesos change-passwords --auto-approve";

/** Prints the new fingerprint, as the user would read it in the machine's console. */
const NEW_HOST_KEYS = `
set -e
rm /etc/ssh/ssh_host_*
ssh-keygen -A >&2
systemctl try-reload-or-restart ssh
ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub | cut -d ' ' -f 2`;

/** Host keys and passwords. The deploy of the second drill also shows that Terraform accepts the key of the first. */
export const UPKEEP: readonly EverydayDrill[] = [
  {
    name: "everyday-host-key",
    title: "a host with new keys is refused until accept-host-key gets its fingerprint",
    play: acceptHostKey,
  },
  {
    name: "everyday-passwords",
    title:
      "change-passwords finishes after Ctrl-C, the old passwords are refused, and a second computer is asked for the new secret",
    play: changePasswords,
  },
];

async function acceptHostKey(project: EverydayProject): Promise<void> {
  const agent = project.cluster.agents.find((one) => one !== project.master) as LabMachine;
  const [login, accept] = ["npx cdktf-mesos ssh agent-1 true", "npx cdktf-mesos accept-host-key"];
  const fingerprint = (await runScript(agent, NEW_HOST_KEYS)).trim();
  let advice: string | undefined;
  try {
    const shown = await project.type(accept, 2);
    requireText("the new key", /old: SHA256:.*\n +new: (\S+)/.exec(shown)?.[1] ?? shown, fingerprint);
    advice = /npx cdktf-mesos accept-host-key \S+/.exec(await project.type(login, 255))?.[0];
    requireText("the advice of the error", advice ?? "", /./);
  } finally {
    await project.type(`${advice ?? `${accept} agent-1`} --fingerprint ${fingerprint}`);
  }
  await project.type(login);
}

async function changePasswords(project: EverydayProject): Promise<void> {
  const old = await mustSucceed(project.master, "cat", "/etc/cdktf-mesos/secrets/curl");
  // The master has its new passwords by then, and the agent its old ones.
  const first = project.start(CHANGE, (line) => {
    if (/(?:agent-|\.12)\S*: joining/.test(line)) first.signal("SIGINT");
  });
  const interrupted = (await first.ended).output;
  const output = await project.type(CHANGE);
  requireText("the interrupted run", interrupted, /stopped; to continue/);
  await mesosAnswers(project.cluster, "401", old);
  await project.cluster.untilServing();

  const read = (file: string) => fs.readFileSync(path.join(project.folder, file), "utf8");
  const secrets = read(SECRETS_FILE).match(/\b[0-9a-f]{64}\b/g) ?? [""];
  if (secrets.some((one) => (interrupted + output + read("terraform.sites.tfstate")).includes(one)))
    throw new Error(`the secrets must be in ${SECRETS_FILE}, and in no output or state`);
  requireText(
    "the deploy of a computer without the secret",
    await project.type("npx cdktf-mesos deploy --auto-approve --skip-synth --var mesos_cluster_secrets="),
    /no changes/i,
  );
  requireText("the next plan", await project.type("npx cdktf-mesos diff --skip-synth"), /no changes/i);
}
