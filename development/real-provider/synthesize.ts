/** Synthesizes the app with different settings, and the examples: `synthesize.ts FOLDER`. Each gets a folder of its own in there. */
import { existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { REPOSITORY } from "../repository";

const require = createRequire(__filename);

/** Every setting that creates something in AWS. */
const EVERYTHING = {
  clusterName: "large",
  masterCount: 3,
  clusterTags: "team=shop",
  agentGroups: {
    Spot: { agentType: "m7i.large", agentCount: 1, spot: true },
    Burst: { agentType: "m7i.xlarge", minCount: 1, maxCount: 2 },
  },
  loadBalancer: true,
  domainName: "shop.example.com",
  hostedZoneId: "Z0123456789ABC",
  certificateArn: "arn:aws:acm:eu-west-1:123456789012:certificate/00000000-0000-4000-8000-000000000000",
  accessLogBucket: "my-logs",
  flowLogDays: 30,
  taskLogDays: 30,
  outbound: [
    { port: 587, cidrs: ["0.0.0.0/0"] },
    { port: 8125, lastPort: 8126, protocol: "udp", cidrs: ["192.0.2.0/24"] },
  ],
};

function synthesize(folder: string, program: string, context: object): void {
  process.env.CDKTF_OUTDIR = folder;
  process.env.CDKTF_CONTEXT_JSON = JSON.stringify(context);
  const file = require.resolve(join(REPOSITORY, program));
  // the same program runs once for each context
  Reflect.deleteProperty(require.cache, file);
  require(file);
}

const [folder = ""] = process.argv.slice(2);
if (folder === "") throw new Error("the folder for the stacks must be given");
synthesize(join(folder, "default"), "main.ts", {});
synthesize(join(folder, "everything"), "main.ts", EVERYTHING);
for (const example of readdirSync(join(REPOSITORY, "examples"))) {
  // Its provider has an alias, so it cannot be a module beside the others. existing-vpc.cluster.ts deploys it.
  if (example === "existing-vpc") continue;
  // It needs Hetzner's provider.
  if (example === "hetzner") continue;
  const program = join("examples", example, "main.ts");
  if (existsSync(join(REPOSITORY, program))) synthesize(join(folder, example), program, {});
}
