import { EXIT_CODES } from "../../../../machines/protocol/exit-codes";
import type { ProvisionerEvent } from "../../../../machines/protocol/provisioner-events";
import { explain } from "../../../../cli/deploy/failure";
import { TerraformFailure } from "../../../../client/terraform/run-terraform";
import type { Template } from "../../../../client/stacks/template";
import { addressIn, sampleStack } from "../progress/sample-stack";
import { stepLine } from "../progress/step-lines";

const sample = sampleStack();
const at = (path: string) => addressIn(sample, path);

function explanation(
  errors: string,
  output: string[] = [],
  more: Template = {},
  hasSeveralClusters = false,
): string {
  const failure = new TerraformFailure("test", "apply", { code: 1, output, errors: errors.split("\n") });
  return explain(failure, {
    again: "deploy",
    command: "deploy",
    folder: "out/test",
    template: { ...sample, ...more },
    hasSeveralClusters,
  });
}

/** An error as Terraform prints it. */
function error(summary: string, detail: string, address?: string): string {
  const frame = `${address === undefined ? "" : `  with ${address},\n`}  on cdk.tf.json line 3, in resource.a.b:\n   3: "quoted source"`;
  return `\nError: ${summary}\n\n${frame}\n    ├────────────────\n    │ var.size is 0\n\n${detail}\n`;
}

function script(address: string, ...lines: (string | ProvisionerEvent)[]): string[] {
  return [
    `${address}: Creating...`,
    `${address}: Provisioning with 'local-exec'...`,
    ...lines.map((line) => `${address} (local-exec): ${stepLine(line)}`),
  ];
}

const LOCAL = "Error running command 'bash\n\"./install-service\" web': exit status 1. Output: ";
const REMOTE = 'error executing "/tmp/terraform_1.sh": Process exited with status 1';

describe("the explanation of a failed script", () => {
  const web = at("Web/Resource");

  it("has the cause, the task's log and the next commands", () => {
    const details = [
      "last attempt: TASK_FAILED, Command exited with status 1",
      ...["end of what web-1 wrote to its standard error:", "  \u001b[31mno database\u0007", "  Error: mine"],
    ];
    const output = script(
      web,
      { text: "web-1 is not running", isRoutine: true },
      { failure: { service: "web", reason: "web-1 is not running after 15s", details } },
      { rollsBack: true },
      { aftermath: "the previous version runs on all replicas again, until the next deploy" },
    );

    expect(explanation(error("local-exec provisioner error", LOCAL, web), output))
      .toBe(`the stack test has failed

web: web-1 is not running after 15s
  last attempt: TASK_FAILED, Command exited with status 1
  end of what web-1 wrote to its standard error:
    no database
    Error: mine
  the previous version runs on all replicas again, until the next deploy

Next:
  npx cdktf-mesos logs web --since 30m
  npx cdktf-mesos events web
  npx cdktf-mesos status
  deploy`);
  });

  it("names the service for which a step has waited, and not that step", () => {
    const run = at("Migrate/Run");
    const output = script(run, { failure: { service: "web", reason: "web-1 is not healthy", details: [] } });

    expect(explanation(error("local-exec provisioner error", LOCAL, run), output)).toContain(
      "\n\nweb: web-1 is not healthy\n\nNext:\n  npx cdktf-mesos logs web\n",
    );
  });

  it("says what a failed job means for its services", () => {
    const run = at("Migrate/Run");
    const output = script(
      run,
      { text: "migrate-1-2026 is TASK_RUNNING", step: "running the job", isRoutine: true },
      { text: "migrate-1 stderr | no such column", isRoutine: true },
      { text: "migrate-1-2026 is TASK_FAILED after 1 s: Command exited with status 3" },
      { text: "migrate has failed", failure: { job: "migrate" } },
    );

    expect(explanation(error("local-exec provisioner error", LOCAL, run), output))
      .toContain(`migrate: failed while running the job
  migrate-1 stderr | no such column
  migrate-1-2026 is TASK_FAILED after 1 s: Command exited with status 3
  migrate has failed, so no service that waits for it was started or updated
`);
  });

  it("names all machines that have the same cause at once, and each other failure", () => {
    const [one, two, master] = ["Agent1", "Agent2", "Master1"].map((id) => at(`Cluster/Join/${id}`)) as [
      string,
      string,
      string,
    ];
    const errors = [
      ...[two, one].map((address) => error("remote-exec provisioner error", REMOTE, address)),
      error("file provisioner error", "timeout - last error: i/o timeout", master),
    ];
    const output = [one, two].flatMap((address) =>
      script(address, "ok       secrets    handed over", "FAILED   weave      no peers"),
    );

    const text = explanation(errors.join(""), [...output, ...script(master)], {}, true);

    expect(text).toContain(
      "\n\nagent-1, agent-2: failed while joining the cluster\n  FAILED   weave      no peers\n\n",
    );
    expect(text).toContain(
      "\n\nmaster-1: failed while joining the cluster\n  timeout - last error: i/o timeout\n\n",
    );
    expect(text).toContain(
      "npx cdktf-mesos --cluster demo ssh master-1 sudo /opt/cdktf-mesos/bin/node-status",
    );
  });

  it("suggests no script of ours on a host that was refused", () => {
    const address = at("Cluster/Join/Master1");
    const output = script(address, "check-host: this host cannot be set up", "- too little memory");
    const detail = REMOTE.replace(/1$/, `${EXIT_CODES.unfitHost}`);

    const text = explanation(error("remote-exec provisioner error", detail, address), output);

    expect(text).toContain("- too little memory");
    expect(text).not.toContain("node-status");
  });

  it("takes output that Terraform has suppressed from the error, without the command", () => {
    const output = script("null_resource.mine", "(output suppressed due to sensitive value in config)");

    expect(
      explanation(error("local-exec provisioner error", `${LOCAL}no luck`, "null_resource.mine"), output),
    ).toContain("\n\nnull_resource.mine: its script has failed\n  no luck\n\n");
  });

  it("does not mistake a line of a build for another error", () => {
    const image = at("Cluster/Launcher/Images/web/Resource");
    const failure = error("local-exec provisioner error", `${LOCAL}STEP 1\n\nError: no such file`, image);

    expect(explanation(failure, script(image, "web:1f: building with podman", "Error: no such file"))).toBe(
      "the stack test has failed\n\nimage web: failed while preparing the image\n  web:1f: building with podman\n  Error: no such file\n\nNext:\n  deploy",
    );
  });

  it("shows the output of five failures, and names the rest", () => {
    const addresses = [1, 2, 3, 4, 5, 6, 7].map((index) => `null_resource.mine[${index}]`);
    const errors = addresses.map((address) => error("local-exec provisioner error", LOCAL, address));

    const text = explanation(
      errors.join(""),
      addresses.flatMap((address) => script(address, `log of ${address}`)),
    );

    expect([text.match(/its script has failed/g)?.length, text.match(/log of/g)?.length]).toEqual([7, 5]);
  });
});

describe("the explanation of another error", () => {
  const lock =
    "\nError: Error acquiring the state lock\n\nError message: held\nLock Info:\n  ID:        a79e\n  Who:       ann@desk\n  Created:   2026-12-29 07:50:26.64 +0000 UTC\n";
  const missing = (name: string) =>
    error(
      "No value for required variable",
      `The root module input variable "${name}" is not set, and has no default value.`,
    );

  it.each([
    [
      error(
        "Resource precondition failed",
        "s/A: 'n' must not be 2, which is a long message that Terraform will certainly\nwrap; run: npx cdktf-mesos replace agent-1\n\nmore",
      ),
      "s/A: 'n' must not be 2, which is a long message that Terraform will certainly wrap; run: npx cdktf-mesos replace agent-1\n  more\n\nNext:\n  deploy",
    ],
    [
      error(
        "Invalid value for variable",
        "must be above 0\n\nThis was checked by the validation rule at cdk.tf.json:3,14-15.",
      ),
      "size: must be above 0\n\nNext:\n  deploy",
    ],
    [
      missing("size"),
      "the variable size has no value; set TF_VAR_size, or give it one in terraform.tfvars, or pass --var size=VALUE\n\nNext:\n  deploy",
    ],
    [
      missing("password"),
      "the variable password has no value; set TF_VAR_password, or give it one in secrets.auto.tfvars\n\nNext:\n  deploy",
    ],
    [
      lock,
      "the state is locked by ann@desk since 2026-12-29 07:50:26 UTC\n  Wait until that deploy has ended.\n\nNext:\n  deploy",
    ],
    [
      "\nError: Backend configuration changed\n\nUse terraform init.",
      "the backend that keeps the state has changed; undo that change, or move the state there\n\nNext:\n  deploy --migrate-state",
    ],
    [
      "\nError: Saved plan is stale\n",
      "another deploy has changed the state since the plan was made, so nothing was applied\n\nNext:\n  deploy",
    ],
    [
      error("creating EC2 Instance: quota", "Ask AWS.", at("Cluster/Agents/Agent1/Resource")),
      "agent-1: creating EC2 Instance: quota\n  Ask AWS.\n  var.size is 0\n\nNext:\n  deploy",
    ],
    [
      error("Something new", "Never seen."),
      "Something new\n  Never seen.\n  var.size is 0\n  in cdk.tf.json line 3, in resource.a.b\n\nNext:\n  deploy",
    ],
    ["panic: nil\n\ngoroutine 1", "panic: nil\n  goroutine 1\n\nNext:\n  deploy"],
    [
      "╷\n│ Warning: no matter\n╵\n",
      "Terraform ended with exit code 1 and no message; it may have been killed\n\nNext:\n  deploy",
    ],
  ])("is right for error %#", (errors, expected) => {
    const variable = { password: { default: undefined, ephemeral: true } };

    expect(explanation(errors, [], { variable })).toBe(`the stack test has failed\n\n${expected}`);
  });

  it("says how to remove a lock in S3, and how to give credentials", () => {
    expect(explanation(lock, [], { terraform: { backend: { s3: {} } } })).toMatch(
      / -chdir=out\/test force-unlock a79e\n/,
    );
    expect(explanation("\nError: No valid credential sources found\n")).toContain("set AWS_PROFILE");
  });

  it("has an unsaved state pushed first, and keeps the reason", () => {
    const text = explanation(
      "\nError: Failed to save state\n\nError saving state: AccessDenied\n\nError: Failed to persist state to backend\n\nSee errored.tfstate",
    );

    expect(text).toContain("AccessDenied");
    expect(text).toMatch(/Next:\n.* -chdir=out\/test state push errored\.tfstate\n {2}deploy$/);
  });
});

it.each([
  ["Masters/Master1/Machine", /master-1: AWS's free plan.*\n {2}Set masterType/],
  ["Agents/Agent1", /agent-1: AWS's free plan.*\n {2}Set agentType/],
])("the advice for the free plan names the property of %s", (path, advice) => {
  const summary = "creating EC2 Instance: The specified instance type is not eligible for Free Tier.";

  expect(explanation(error(summary, "", at(`Cluster/${path}/Resource`)))).toMatch(advice);
});

it("a refusal that offers two commands proposes both", () => {
  const [recover, move] = ["  npx cdktf-mesos recover", "  npx cdktf-mesos move-volume"];
  const text = explanation(error("Resource precondition failed", `If lost:\n${recover}\nOr else:\n${move}`));

  expect(text.split("Next:\n")[1]).toBe(`${recover}\n  or: ${move.trim()}`);
});

it.each(["move-volume", "add-masters"])(
  "a refusal that names %s does not propose the deploy again",
  (name) => {
    const text = explanation(error("Resource precondition failed", `Run:\n  npx cdktf-mesos ${name}`));

    expect(text.split("Next:\n")[1]).toBe(`  npx cdktf-mesos ${name}`);
  },
);

it("leaves out the code of a condition, which is for commands", () => {
  const text = explanation(error("Resource postcondition failed", "It is too old.\n\n[old-format]"));

  expect(text).toContain("It is too old.\n\nNext:");
});
