import { awaitBalancer } from "../../../../cli/commands/renew/await-balancer";
import { Sandbox } from "../../../rootfs/sandbox";

it.each([
  ["network", [[180_000]]],
  ["application", []],
])("renew waits after an agent only for a network load balancer: %s", async (type, waits) => {
  const [box, wait] = [new Sandbox(), jest.fn()];
  const resource = { aws_lb: { Balancer: { load_balancer_type: type } } };
  box.write("cdktf.json", "{}");
  box.write("cdktf.out/stacks/other/cdk.tf.json", JSON.stringify({ resource }));

  await awaitBalancer(box.directory, () => undefined, wait);

  expect(wait.mock.calls).toEqual(waits);
  box.remove();
});
