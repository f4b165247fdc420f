import { NodeSandbox } from "./node-sandbox";

const TRIAL = "cdktf-mesos-firewall-trial";

describe("firewall", () => {
  let sandbox: NodeSandbox;

  beforeEach(() => {
    sandbox = new NodeSandbox("agent", "host");
    sandbox.command("nft", `if [[ $1 == --file ]]; then cat >'${sandbox.path("loaded")}'; fi`);
    sandbox.command("systemd-run", "");
    sandbox.program("usr/sbin/sshd", "echo port 22");
    sandbox.write("new", "tcp dport $ssh_ports accept\n");
  });

  afterEach(() => sandbox.remove());

  const firewall = (...args: string[]) => sandbox.node("firewall", ...args);

  it("loads new rules on trial, with the port of SSH", async () => {
    sandbox.command("systemctl", "if [[ $* == *ssh.socket* ]]; then echo '[::]:2222 (Stream)'; fi");

    expect(await firewall("try", sandbox.path("new"))).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.read("loaded")).toMatch(
      /^define ssh_ports = \{ 22,2222 \}\ntcp dport \$ssh_ports accept\n$/,
    );
    expect(sandbox.calls("systemd-run")).toEqual([
      expect.arrayContaining([`--unit=${TRIAL}`, "--on-active=60", "restore"]),
    ]);
  });

  it("keeps the port of SSH open also if its settings depend on the port", async () => {
    sandbox.program(
      "usr/sbin/sshd",
      "[[ $* == *lport=* ]] && printf 'port 2222\\nlistenaddress [::]:2222\\n'",
    );

    expect((await firewall("try", sandbox.path("new"))).stderr).toBe("");
    expect(sandbox.read("loaded")).toMatch(/^define ssh_ports = \{ 2222 \}\n/);
  });

  it("keeps them once somebody has logged in again", async () => {
    expect(await firewall("keep", sandbox.path("new"))).toMatchObject({ code: 0, stderr: "" });
    expect(sandbox.read("etc/cdktf-mesos/firewall.nft")).toBe("tcp dport $ssh_ports accept\n");
    expect(sandbox.calls("systemctl")).toEqual([
      ["stop", `${TRIAL}.timer`],
      ["enable", "--quiet", "--now", "cdktf-mesos-firewall.service"],
    ]);
  });

  it("does not keep rules that were rolled back", async () => {
    sandbox.command("systemctl", "[[ $1 != stop ]]");

    expect(await firewall("keep", sandbox.path("new"))).toMatchObject({
      code: 1,
      stderr: "firewall: with the new rules nobody could log in for 60 s, so they were taken back\n",
    });
  });

  it("rolls back new rules, and loads the old ones", async () => {
    sandbox.write("etc/cdktf-mesos/firewall.nft", "old\n");

    expect((await firewall("restore")).code).toBe(0);
    expect(sandbox.calls("nft")).toEqual([
      ["delete", "table", "inet", "cdktf_mesos"],
      ["--file", "-"],
    ]);
    expect(sandbox.read("loaded")).toMatch(/\nold\n$/);
  });

  it("removes the host's firewall permanently", async () => {
    sandbox.write("etc/cdktf-mesos/firewall.nft", "old\n");

    expect((await firewall("open")).code).toBe(0);
    expect((await firewall("start")).code).toBe(0);
    expect(sandbox.calls("nft")).toEqual([["delete", "table", "inet", "cdktf_mesos"]]);
    expect(sandbox.calls("systemctl")).toEqual([
      ["disable", "--quiet", "--now", "cdktf-mesos-firewall.service"],
    ]);
  });

  it("prints its usage", async () => {
    expect(await firewall("close")).toMatchObject({ code: 2 });
  });
});
