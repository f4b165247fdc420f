import { SOCK_SHOP_SERVICES } from "../../../lib/sock-shop/services";
import { REHEARSAL_FAULTS, rehearsalFault } from "../../../simulation/rehearsal/rehearsal-faults";

const FAULTS = Object.entries(REHEARSAL_FAULTS);

describe("the faults of a rehearsal", () => {
  it.each(FAULTS)("%s has a text that identifies it, and one line for the list", (_, fault) => {
    expect(fault.texts.length).toBeGreaterThan(0);
    expect(fault.description).toMatch(/^\S[^\n]{10,80}$/);
  });

  it("affect tasks that Sock Shop has", () => {
    const hit = FAULTS.flatMap(([, { tasks = {} }]) => Object.keys(tasks));

    expect(SOCK_SHOP_SERVICES.map(({ name }) => name)).toEqual(expect.arrayContaining(hit));
  });

  it("are found by name", () => {
    expect(FAULTS.map(([name]) => rehearsalFault(name))).toEqual(
      FAULTS.map(([name, fault]) => ({ name, ...fault })),
    );
  });

  it.each(["none", "toString", ""])("are not found for %j", (name) => {
    expect(() => rehearsalFault(name)).toThrow(
      `rehearse: '--fault' must be one of ${FAULTS.map(([known]) => known).join(", ")}, got ${JSON.stringify(name)}; '--fault list'`,
    );
  });
});
