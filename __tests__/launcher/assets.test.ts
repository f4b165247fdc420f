import { linkAsset, unlinkAsset } from "../../machines/launcher/commands/assets";
import { withNamedLock } from "../../machines/launcher/commands/command";
import { TestHost } from "./support/test-host";

it("lists an asset's link for removal while another command is adding its own", async () => {
  const host = new TestHost();
  const list = `${host.paths.root}/etc/assets`;
  host.mesos.read = async () => '{"flags":{"webui_dir":"/webui"}}';
  host.processes.run = async () => ({ code: 0, stdout: "", stderr: "" });
  host.files.makeFolder("/webui/assets", 0o755);
  host.files.put(list, "");

  const other = withNamedLock(host, "assets", async () => {
    const before = host.files.read(list);
    await host.clock.sleep(1);
    host.files.write(list, `${before}/webui/assets/names\n`);
  });
  await host.clock.until(Promise.all([other, linkAsset(host, "images", "/images")]));

  expect(host.files.read(list)).toBe("/webui/assets/names\n/webui/assets/images\n");
});

it("removes no folder while another command is making a link in it", async () => {
  const host = new TestHost();
  const calls: string[] = [];
  host.mesos.read = async () => '{"flags":{"webui_dir":"/webui"}}';
  host.processes.run = async (program) => {
    await host.clock.sleep(program === "ln" ? 2 : 0);
    calls.push(program);
    return { code: 0, stdout: "", stderr: "" };
  };
  host.files.makeFolder("/webui", 0o755);
  host.files.put(`${host.paths.root}/etc/assets`, "");

  const removal = host.clock.sleep(1).then(() => unlinkAsset(host, "names"));
  await host.clock.until(Promise.all([linkAsset(host, "images", "/images"), removal]));

  expect(calls).toEqual(["ln", "rmdir"]);
});
