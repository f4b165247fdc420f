import { readFileSync } from "node:fs";
import { join } from "node:path";
import { EXECUTE_ADDRESS, MASTER_PORTS } from "../../lib/contracts/ports";

const read = (file: string) => readFileSync(join(__dirname, "../..", file), "utf8");
const RULES = read("machines/rootfs/agent/opt/cdktf-mesos/lib/master-ports.nft");

it("master-ports.nft closes exactly the masters' ports of the table", () => {
  expect(RULES).toContain(`define ports = { ${MASTER_PORTS.join(", ")} }`);
});

it("master-ports.nft closes the address of every mesos-execute", () => {
  expect(RULES).toContain(`ip daddr ${EXECUTE_ADDRESS} `);
});
