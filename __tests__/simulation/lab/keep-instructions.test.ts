import { howToReach } from "../../../simulation/lab/keep-instructions";

describe("howToReach", () => {
  it("prints how to deploy again, and how to log in to each machine", () => {
    const account = {
      privateKeyFile: "/my project/id_ed25519",
      sshPort: 22222,
      machines: () => [
        { id: "i-1", name: "master-1", addresses: ["127.20.0.2"] },
        { id: "i-2", name: "agent-1", addresses: [] },
      ],
      machine: (id: string) => ({ enter: () => ["nsenter", "--target", id, "--"] }),
    };
    const written: string[] = [];
    const project = {
      project: "/run/project",
      account,
      writeEnvironment: (file: string) => void written.push(file),
    };

    const lines = howToReach({
      project: project as never,
      directory: "/run",
      stacks: ["mesos"],
      settings: { CDKTF_MESOS_MASTER_COUNT: "1", CDKTF_MESOS_AGENT_COUNT: "2" },
    });

    expect(written).toEqual(["/run/environment.sh"]);
    expect(lines).toEqual([
      "Everything keeps running until you press Ctrl-C here, and is then destroyed. In another shell (bash):",
      "",
      "  export CDKTF_MESOS_MASTER_COUNT=1 CDKTF_MESOS_AGENT_COUNT=2",
      "  source /run/environment.sh",
      "  cd /run/project",
      "",
      "There you can run commands such as these:",
      "",
      "  npx cdktf-mesos status",
      "  npx cdktf-mesos logs SERVICE",
      "  npx cdktf-mesos deploy mesos",
      "  npx cdktf-mesos destroy mesos",
      "  terraform -chdir=cdktf.out/stacks/mesos state list",
      "",
      "That shell works in a copy of your project, which is deleted afterwards. To try a change, make it there.",
      expect.stringContaining("by a relative path is the exception: it is read from your real project"),
      expect.stringContaining("write an override file"),
      "",
      "The machines, by SSH, and as root without SSH:",
      "",
      "  master-1",
      expect.stringMatching(/^ {4}ssh -i '\/my project\/id_ed25519' -p 22222 .* ubuntu@127\.20\.0\.2$/),
      "    nsenter --target i-1 -- bash --login",
      "",
      "  agent-1",
      "    nsenter --target i-2 -- bash --login",
    ]);
  });
});
