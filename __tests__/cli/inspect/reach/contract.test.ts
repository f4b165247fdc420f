import { LOCAL_PORTS, RESERVED_RULES } from "../../../../lib/contracts/ports";
import { type Reach, reachability } from "../../../../cli/inspect/reach";
import type { Template } from "../../../../client/stacks/template";
import { configurationOf } from "../../../support/template";
import { allowed, breaches } from "./contract";
import { type Shape, SHAPES } from "./shapes";

/** Ports nobody outside may reach, whatever the shape, as numbers a person can check. */
const INNER_PORTS = [53, 2181, 2888, 3888, 5050, 5051, 6781, 6782, 6783, 6784, 8123];

function fromInternet(template: Template): Reach[] {
  return reachability(template).filter(({ outside, over }) => outside === "from" && over === "internet");
}

function holds({ traffic: { first, last, name } }: Reach, port: number): boolean {
  return name === undefined && first <= port && port <= last;
}

describe.each<[string, Shape]>(Object.entries(SHAPES))("%s", (_, shape) => {
  const template: Template = configurationOf(shape.build());

  it("allows exactly the traffic that the table of ports and the cluster's options declare", () => {
    expect(breaches(template, allowed(shape))).toEqual([]);
  });

  it("lets everybody reach the web, and nothing else", () => {
    const everybody = fromInternet(template).filter(({ from }) => from === "internet");

    expect(
      everybody.filter(({ traffic }) => ![80, 443].includes(traffic.first) || traffic.first !== traffic.last),
    ).toEqual([]);
  });

  it("closes the cluster's internal ports to the outside", () => {
    const outside = reachability(template).filter(({ to, from }) =>
      [to, from].some((end) => ![`${shape.owner}-masters`, `${shape.owner}-agents`].includes(end)),
    );
    const into = outside.filter(({ to }) => to.startsWith(`${shape.owner}-`));

    expect(into.filter((reach) => INNER_PORTS.some((port) => holds(reach, port)))).toEqual([]);
  });
});

describe("the ports nobody outside may reach", () => {
  it("are those of the table", () => {
    const between = RESERVED_RULES.flatMap(({ ports = [] }) => [...ports]);
    const local = LOCAL_PORTS.map(({ port }) => port);

    expect([...new Set([...between, ...local])].sort((a, b) => a - b)).toEqual(INNER_PORTS);
  });

  it("are also closed to other machines if they are local to one", () => {
    const local = LOCAL_PORTS.filter(({ port, protocol }) =>
      RESERVED_RULES.some(
        ({ protocol: other, ports: [first, last] = [0, 0] }) =>
          other === protocol && first <= port && port <= last,
      ),
    );

    expect(local).toEqual([]);
  });
});
