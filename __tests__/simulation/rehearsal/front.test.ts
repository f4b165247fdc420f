import { describeFront } from "../../../simulation/rehearsal/front";

const URL = "http://127.0.0.1:4000";

it("announces no application while nothing answers at the URL", () => {
  expect(describeFront({ routers: () => [], placements: () => [] }, URL)).toEqual([
    `Your cluster serves no routes yet. If you add one, it answers at: ${URL}`,
  ]);
});

it("announces the application and its routes once a router serves them", () => {
  expect(describeFront({ routers: () => ["i-1"], placements: () => [] }, URL)).toEqual([
    `Your application: ${URL}`,
    `Any route, over HTTP: curl --header 'Host: NAME' ${URL}`,
  ]);
});
