import type { Moto } from "../../simulation/aws/moto/moto";

const USER = "deployer";

/**
 * Creates a user who may only call some API actions, and makes moto check that from now on. moto compares no names of resources and
 * no conditions.
 *
 * @returns the user's keys, as environment variables
 */
export async function enforcePolicy(moto: Moto, actions: readonly string[]): Promise<NodeJS.ProcessEnv> {
  const policy = { Version: "2012-10-17", Statement: [{ Effect: "Allow", Action: actions, Resource: "*" }] };
  await iam(moto, { Action: "CreateUser", UserName: USER });
  await iam(moto, {
    Action: "PutUserPolicy",
    UserName: USER,
    PolicyName: "documented",
    PolicyDocument: JSON.stringify(policy),
  });
  const keys = await iam(moto, { Action: "CreateAccessKey", UserName: USER });
  await checkPolicies(moto, true);
  return {
    AWS_ACCESS_KEY_ID: /<AccessKeyId>([^<]+)/.exec(keys)?.[1],
    AWS_SECRET_ACCESS_KEY: /<SecretAccessKey>([^<]+)/.exec(keys)?.[1],
  };
}

/** Makes moto check policies, or obey everybody again. */
export async function checkPolicies(moto: Moto, enforced: boolean): Promise<void> {
  // the number of requests that are obeyed without a check
  await moto.send("moto", { path: "/moto-api/reset-auth", body: enforced ? "0" : "inf" });
}

function iam(moto: Moto, parameters: Record<string, string>): Promise<string> {
  return moto.send("iam", { body: new URLSearchParams({ Version: "2010-05-08", ...parameters }) });
}
