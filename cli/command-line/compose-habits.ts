/** Advice for the commands and options of Docker Compose that we lack, and for those that are gone. */
import { COMMAND } from "../../client/terminal/print";

const NPX = `npx ${COMMAND}`;

/** Each row has the names that share an advice, separated by blanks. */
type Advice = readonly (readonly [names: string, advice: string])[];

const COMMANDS: Advice = [
  ["up create", `To create or update your services, run: ${NPX} deploy`],
  ["down", `To stop all services, run: ${NPX} stop --all\nTo remove the whole cluster, run: ${NPX} destroy`],
  ["pull", `To update the images, run: ${NPX} deploy --pull`],
  ["build push", `A deploy builds and uploads the images that have changed: ${NPX} deploy`],
  ["config", `To check a Compose file, run: ${NPX} compose FILE`],
  ["stats top", `To see the CPUs and memory in use, run: ${NPX} status --usage`],
  ["kill pause", `To stop a service, run: ${NPX} stop SERVICE`],
  ["unpause", `To start a service, run: ${NPX} start SERVICE`],
  ["rm", "To remove a service, delete it from the Compose file or your program, and deploy."],
  ["ls port", `To see the services, volumes, routes and ports, run: ${NPX} status`],
  ["volume", `To list or delete the data of volumes, run: ${NPX} volumes`],
  ["attach", `To follow a service's output, run: ${NPX} logs --follow SERVICE`],
  ["version", `To see the version, run: ${NPX} --version`],
];

const GRACE: Advice = [["-t --timeout", "Set stop_grace_period in the Compose file instead, and deploy."]];

/** By our command. */
const OPTIONS: Readonly<Record<string, Advice>> = {
  [COMMAND]: [["-f --file --env-file --profile", "Set this for the ComposeApplication in your main.ts."]],
  deploy: [
    [
      "-d --detach --wait",
      "Leave it out: a deploy ends when the services are healthy, and they keep running.",
    ],
    ["--build", "Leave it out: a deploy builds the images that have changed."],
    ["--remove-orphans", "Leave it out: a deploy removes the services that you have deleted."],
    ["--force-recreate", `To get new containers, run: ${NPX} restart`],
    ["--scale", `To change the number of replicas, run: ${NPX} scale SERVICE=NUMBER`],
    ["--dry-run", `To see only the plan, run: ${NPX} diff`],
    ["-y --yes", "To skip the question, add --auto-approve."],
  ],
  logs: [["--lines", "Write --tail instead."]],
  run: [
    ["-v --volume", `Pipe your data into the command, or copy it to a volume first with: ${NPX} cp`],
    ["-d --detach", "To run a command in the background, deploy it as a job."],
    ["-p --publish -P --service-ports", `To reach a port of the service itself, run: ${NPX} connect SERVICE`],
  ],
  restart: GRACE,
  stop: GRACE,
};

/** Adds the advice to an error of Commander, in place of its guess at a misspelling. Other errors stay as they are. */
export function withAdvice(command: string, error: string): string {
  const [line, kind, name = ""] = /^error: unknown (command|option) '([^'=]+).*/.exec(error) ?? [];
  const rows = kind === "command" ? COMMANDS : OPTIONS[command];
  const advice = rows?.find(([names]) => names.split(" ").includes(name))?.[1];
  return advice === undefined ? error : `${line}\n${advice}\n`;
}
