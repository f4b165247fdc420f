import { join } from "node:path";
import { awsProvider } from "../../simulation/aws/provider/aws/aws-provider";
import { Bindings } from "../../simulation/aws/provider/bindings";
import { planChange } from "../../simulation/aws/provider/plan";
import type { Change } from "../../simulation/aws/provider/rules";
import type { Block } from "../../simulation/aws/provider/schema";
import { Schemas } from "../../simulation/aws/provider/schemas";
import { validateConfig } from "../../simulation/aws/provider/validate";
import type { Fields } from "../../simulation/aws/provider/value";
import type { QueriedAws, Kind, ObjectPlan } from "./queried-aws";
import type { Problem } from "../../simulation/aws/provider/problem";

const SETTINGS = { region: "eu-west-1", defaultTags: null };

/** The simulated AWS provider, asked without Terraform. */
export class SimulatedAws implements QueriedAws {
  private readonly schemas = new Schemas(new Bindings("aws", join(__dirname, "../..")), awsProvider);

  block(kind: Kind, type: string): Block | undefined {
    const [known] = this.schemas.known(kind, [type]);
    if (known === undefined) return undefined;
    return kind === "resource" ? this.schemas.resource(type) : this.schemas.data(type);
  }

  validate(kind: Kind, type: string, config: Fields): Promise<readonly Problem[]> {
    const block = kind === "resource" ? this.schemas.resource(type) : this.schemas.data(type);
    const rules = kind === "resource" ? awsProvider.rules(type) : awsProvider.dataRules(type);
    return Promise.resolve(validateConfig(block, rules, config));
  }

  plan(type: string, prior: Fields | null, proposed: Fields, config: Fields): Promise<ObjectPlan> {
    const block = this.schemas.resource(type);
    const complete = (change: Change) => awsProvider.completePlan(block, change, SETTINGS);
    return Promise.resolve(planChange(block, awsProvider.rules(type), { prior, proposed, config }, complete));
  }
}
