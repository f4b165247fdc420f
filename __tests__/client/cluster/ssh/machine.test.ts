import { Machine } from "../../../../client/cluster/ssh/machine";
import { ALL_KEYS_AT, keysIn, refusedRoute } from "../../../../client/cluster/ssh/records";
import { runSession, type Session } from "../../../../client/cluster/ssh/session";
import { Sandbox } from "../../../rootfs/sandbox";

jest.mock("node:os", () => ({ ...jest.requireActual<object>("node:os"), homedir: () => home.directory }));
jest.mock("node:timers/promises", () => ({ setTimeout: async (ms: number) => void (now += ms) }));
jest.mock("../../../../client/cluster/ssh/session");

let home: Sandbox;
let now: number;
let printed: string[];

beforeEach(() => {
  [home, now, printed] = [new Sandbox(), 0, []];
  jest.mocked(runSession).mockReset();
  jest.spyOn(Date, "now").mockImplementation(() => now);
  jest.spyOn(process.stderr, "write").mockImplementation((text) => printed.push(String(text)) > 0);
});
afterEach(() => {
  jest.restoreAllMocks();
  home.remove();
});

const LOGIN = { address: "10.0.0.4", port: "22", user: "me", keyFile: "/key", record: "i-4" };
const DONE: Session = { status: 0, stdout: "", stderr: "", log: "", greeting: "" };
const failed = (log: string): Session => ({ ...DONE, status: 255, log, greeting: undefined });
const tries = () => jest.mocked(runSession).mock.calls.length;

/** A machine whose sessions end like these. The last one repeats. */
function machine(sessions: Session[], { isGone = false, terraformPid = process.pid } = {}): Machine {
  jest
    .mocked(runSession)
    .mockImplementation(async () => (sessions[tries() - 1] ?? sessions.at(-1)) as Session);
  const context = { agents: new Map(), scratch: home.directory, terraformPid, timeoutSec: 900 };
  return new Machine({ machine: LOGIN }, context, "web", LOGIN.address, isGone);
}

describe("a command", () => {
  it.each([
    "kex_exchange_identification: read: Connection reset by peer",
    "Connection timed out during banner exchange",
  ])("is tried five times if sshd is busy: %s", async (log) => {
    const { failure, isLost } = await machine([failed(log)]).run("true");

    expect([tries(), isLost, failure?.message]).toEqual([5, true, expect.stringContaining(log)]);
  });

  it.each([
    ["has no route", "No route to host", {}, {}],
    ["is gone", "Connection reset", { isGone: true }, {}],
    ["refuses it, if the caller wants that", "Connection refused", {}, { failsIfRefused: true }],
  ])("is tried once if the machine %s", async (_, log, settings, options) => {
    expect(await machine([failed(log)], settings).run("true", options)).toMatchObject({ status: 255 });
    expect(tries()).toBe(1);
  });

  it("outwaits a firewall that counts connections for 30 seconds", async () => {
    expect((await machine([failed("Connection refused"), DONE]).run("true")).failure).toBeUndefined();
    expect(now).toBeGreaterThan(30_000);
  });

  it("names the firewall after four minutes of refusals", async () => {
    const { failure } = await machine([failed("Connection refused")]).run("true");

    expect([failure?.message, printed.length]).toEqual([expect.stringContaining("sudo ufw allow ssh"), 1]);
    expect(now).toBeGreaterThanOrEqual(240_000);
  });

  it("fails if the login shell does not run it", async () => {
    expect(await machine([{ ...DONE, status: 254, greeting: undefined }]).run("true")).toMatchObject({
      status: 254,
      isLost: false,
      failure: { kind: "no-shell" },
    });
  });
});

describe("a patient command", () => {
  it("waits through a reboot, and prints each reason once", async () => {
    const down = failed("Connection refused");

    expect(await machine([{ ...DONE, status: 143 }, down, down, DONE]).runWhenUp("true")).toMatchObject({
      status: 0,
    });
    expect(printed).toEqual([expect.stringContaining("Connection refused")]);
  });

  it("gives up at the time limit", async () => {
    expect(await machine([failed("No route to host")]).runWhenUp("true")).toMatchObject({ isLost: true });
    expect(Math.floor(now / 60_000)).toBe(15);
  });

  it("gives up at once if Terraform was killed, or the command has failed", async () => {
    await machine([failed("No route to host")], { terraformPid: 99_999_999 }).runWhenUp("true");
    await machine([{ ...DONE, status: 1 }]).runWhenUp("true");

    expect([tries(), now]).toEqual([2, 0]);
  });
});

describe("a machine with the key of another record", () => {
  const KEY = "ssh-ed25519 AAAAC3";
  const refusal = (record: string) =>
    failed(
      `${keysIn(`x ${KEY}`)[0]?.fingerprint}.\nHost key for ${record} has changed and you have requested strict checking.`,
    );

  it.each([
    ["was replaced if that was recorded at its address", "i-4", "i-9", "10.0.0.4", "i-9"],
    ["was replaced if that is an instance without an address", "i-4", "i-9", undefined, "i-9"],
    ["has exchanged its address if that was recorded at another", "i-4", "i-9", "10.0.0.9", undefined],
    ["has exchanged its address if that is a host of your own", "i-4", "10.0.0.9", undefined, undefined],
    ["was not replaced if it is the bastion", "jump:22", "i-9", "10.0.0.4", undefined],
  ])("%s", async (_, refused, owner, place, successor) => {
    home.write(
      `.cdktf-mesos/known_hosts.d/${owner}`,
      `${place ? `${ALL_KEYS_AT}${place}\n` : ""}${owner} ${KEY}\n`,
    );

    const { failure, isLost } = await machine([refusal(refused)]).runWhenUp("true");

    expect([failure, isLost, tries()]).toEqual([
      expect.objectContaining({ kind: "host-key", successor }),
      false,
      1,
    ]);
    expect(refusedRoute("i-4")?.machine.address).toBe(refused === "i-4" ? "10.0.0.4" : undefined);
  });
});
