import type { DeployedCluster } from "../../../../client/cluster/deployed-cluster";
import { LauncherError } from "../../../../client/cluster/launcher/session";
import { NotDeployed } from "../../../../client/cluster/not-deployed";
import { missingProgram, onHost } from "../../../../client/cluster/ssh/run";
import { fetchWorkloads, type Workloads } from "../../../../cli/commands/change-passwords/workloads";
import { answerRequests } from "../../../support/fake-launcher";

jest.mock("../../../../client/cluster/launcher/sessions");
jest.mock("../../../../client/cluster/ssh/run");

const ALL = ["web", "backup"];
const WORKLOADS: Workloads = { services: ["web"], jobs: ["backup"] };

/** @param masters the names that each has: the job `backup` and services. One without a list has no launcher */
function ask(
  masters: Record<string, string[] | undefined>,
  { isRepeated = false, mesosAnswers = true, stopped = false } = {},
): Promise<Workloads> {
  const cause = isRepeated ? { kind: "change of passwords" } : undefined;
  answerRequests((request, { mustAnswer }, host) => {
    const names = masters[host];
    if (names === undefined) throw new LauncherError(host, "no-launcher", "");
    if (mustAnswer && !mesosAnswers) throw new LauncherError(host, "no-leader", "");
    if (request === "declarations")
      return names.map((name) => ({ name, isJob: name === "backup", isStopped: stopped, stoppedFor: cause }));
    const unit = stopped ? "inactive" : "active";
    return names
      .filter((name) => name !== "backup")
      .map((service) => ({ service, unit, stopped_for: cause, state: "", mesos: [] }));
  });
  jest.mocked(onHost).mockResolvedValue({ host: "", status: 127, stdout: "", stderr: "" });
  jest.mocked(missingProgram).mockReturnValue(new NotDeployed());
  return fetchWorkloads({ masters: Object.keys(masters), agents: [] } as unknown as DeployedCluster);
}

describe("the services and jobs that change-passwords stops", () => {
  it("are those of the first master, if the others have them too", async () => {
    expect(await ask({ m1: ALL, m2: ALL, m3: [...ALL, "shop"] })).toEqual(WORKLOADS);
  });

  it("are refused if a master lacks one, or has no launcher, as after a failed add-masters", async () => {
    await expect(ask({ m1: ALL, m2: ["web"], m3: undefined })).rejects.toThrow(
      /^nothing was changed.*\n {2}master-2: backup\n {2}master-3: web, backup\nIf add-masters has failed/,
    );
  });

  it("are not refused after an interruption, or if Mesos does not answer", async () => {
    const masters = { m1: ALL, m2: [], m3: [] };

    expect(await ask(masters, { isRepeated: true, stopped: true })).toEqual(WORKLOADS);
    expect(await ask(masters, { mesosAnswers: false })).toEqual(WORKLOADS);
  });

  it("leave out those that the user has stopped, which the other masters may lack", async () => {
    expect(await ask({ m1: ALL, m2: [], m3: [] }, { stopped: true })).toEqual({ services: [], jobs: [] });
  });
});
