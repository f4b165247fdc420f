/** Records the rules of the real AWS provider for the simulated one: `npm run rules`, or `npm run rules -- aws_lb` for some types. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { AWS_RULES } from "../../simulation/aws/provider/aws/aws-provider";
import { DATA_SOURCES } from "../../simulation/aws/provider/aws/data-sources";
import { Bindings } from "../../simulation/aws/provider/bindings";
import { deriveSchema } from "../../simulation/aws/provider/derive-schema";
import {
  RECORDED_FILE,
  type RecordedRules,
  recordedRules,
} from "../../simulation/aws/provider/recorded-rules";
import type { Kind } from "./queried-aws";
import { providerProgram, REQUIRED_VERSION } from "./installed";
import { RealAws } from "./real-aws";
import { recordRules } from "./record-rules";
import { recordedText } from "./recorded-text";

/** Types without other rules. */
const OTHERS = ["aws_autoscaling_lifecycle_hook", "aws_autoscaling_schedule", "aws_ssm_parameter"];

const TYPES: Readonly<Record<Kind, readonly string[]>> = {
  resource: [...Object.keys(AWS_RULES), ...OTHERS].sort(),
  data: Object.keys(DATA_SOURCES).sort(),
};

async function recordAll(wanted: readonly string[]): Promise<void> {
  // nothing listens there: a provider that is only asked needs no AWS
  const aws = await RealAws.start(providerProgram(), "http://127.0.0.1:9");
  const bindings = new Bindings("aws", join(__dirname, "../.."));
  const record = (kind: Kind, type: string) => {
    const schema = kind === "resource" ? deriveSchema(bindings.source(kind, type)) : undefined;
    return recordRules(aws, kind, type, schema);
  };
  const rules = async (kind: Kind) => {
    const found: [string, RecordedRules][] = [];
    for (const type of TYPES[kind]) {
      const isWanted = wanted.length === 0 || wanted.includes(type);
      found.push([type, isWanted ? await record(kind, type) : recordedRules(kind, type)]);
      if (isWanted) process.stdout.write(`${kind} ${type}\n`);
    }
    return Object.fromEntries(found.filter(([, recorded]) => Object.keys(recorded).length > 0));
  };
  const content = { version: REQUIRED_VERSION, resource: await rules("resource"), data: await rules("data") };
  writeFileSync(RECORDED_FILE, recordedText(content));
  aws.close();
}

recordAll(process.argv.slice(2)).catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
