import { UNKNOWN } from "../../../../cli/deploy/summary/changes";
import { differences } from "../../../../cli/deploy/summary/differences";
import { type Routes, routeSettings } from "../../../../cli/deploy/summary/settings";

const [OFFICE, SECRET, ALL] = ["192.0.2.0/24", "198.51.100.0/24", "0.0.0.0/0"];
const SOME_IPV6 = "2001:db8::/32";
const site = (more: object = {}): Routes => ({ routes: [{ host: "a.example", ...more }] });
const port = (cidrs: string | string[], keepClientAddress?: boolean): Routes => ({
  ports: [{ protocol: "tcp", port: 25, taskPort: 25, cidrs: [cidrs].flat(), keepClientAddress }],
});

test.each<[string, Routes, Routes]>([
  [`opens a.example to EVERYONE instead of ${OFFICE}`, site({ cidrs: [OFFICE] }), site()],
  ["opens a.example to EVERYONE instead of (not shown)", site({ cidrs: [SECRET] }), site()],
  [`limits (sensitive) to ${OFFICE}`, site({ host: "covert" }), site({ host: "covert", cidrs: [OFFICE] })],
  ["a.example NO LONGER asks for a password", site({ hasPassword: true }), site()],
  ["a.example now asks for a password", site(), site({ user: "me" })],
  [`opens tcp 25 to ${OFFICE}`, {}, port(OFFICE)],
  [`opens tcp 25 to EVERYONE (${ALL}) instead of ${OFFICE}`, port(OFFICE), port(ALL)],
  [`limits tcp 25 to ${OFFICE}`, port(ALL), port(OFFICE)],
  ["opens tcp 25 to EVERYONE instead of (not shown)", port(SECRET), port(ALL)],
  ["opens tcp 25 to EVERYONE instead of (not shown)", port(SECRET), port([SECRET, ALL])],
  ["opens tcp 25 to EVERYONE", {}, port([SECRET, ALL])],
  ["tcp 25 stays open to EVERYONE", port(ALL), port([ALL, SECRET])],
  ["limits tcp 25 to (not shown)", port([ALL, SECRET]), port(SECRET)],
  [`a.example stays open to EVERYONE (${ALL})`, site(), site({ cidrs: [ALL] })],
  ["a.example stays open to EVERYONE", site({ cidrs: [ALL] }), site()],
  ["limits a.example to (not shown)", site({ cidrs: [ALL] }), site({ cidrs: [SECRET] })],
  ["opens tcp 25 to (not shown) instead of (not shown)", port(OFFICE), port(SECRET)],
  ["tcp 25 no longer sees its clients' addresses", port(ALL, true), port(ALL)],
  [`opens a.example to EVERYONE instead of ${OFFICE} ::/0`, site({ cidrs: [OFFICE, "::/0"] }), site()],
  [`opens a.example to EVERYONE (${ALL}) instead of ::/0`, site({ cidrs: ["::/0"] }), site({ cidrs: [ALL] })],
  ["limits a.example to ::/0 (EVERYONE on IPv6)", site(), site({ cidrs: ["::/0"] })],
  ["limits a.example to (not shown) (EVERYONE on IPv6)", site(), site({ cidrs: [SECRET, "::/0"] })],
  [`a.example stays open to EVERYONE (${ALL} ::/0)`, site(), site({ cidrs: [ALL, "::/0"] })],
  ["opens tcp 25 to EVERYONE instead of (not shown)", port(OFFICE), port([UNKNOWN, ALL])],
  [`limits a.example to ${ALL} ${SOME_IPV6} (EVERYONE on IPv4)`, site(), site({ cidrs: [ALL, SOME_IPV6] })],
  [`opens a.example to EVERYONE instead of ${ALL} ${SOME_IPV6}`, site({ cidrs: [ALL, SOME_IPV6] }), site()],
  [`limits a.example to ${OFFICE}`, site({ cidrs: [ALL, SOME_IPV6] }), site({ cidrs: [OFFICE] })],
  ["limits a.example to (not shown)", site({ cidrs: [SECRET, "::/0"] }), site({ cidrs: [SECRET] })],
  [`opens a.example to ${OFFICE} instead of ::/0`, site({ cidrs: ["::/0"] }), site({ cidrs: [OFFICE] })],
  [
    "opens a.example to (not shown) (EVERYONE on IPv6) instead of (not shown)",
    site({ cidrs: [OFFICE] }),
    site({ cidrs: [UNKNOWN, "::/0"] }),
  ],
  ["closes tcp 25", port(ALL), {}],
])("a plan says: %s", (text, before, after) => {
  const discretion = { sensitive: [SECRET, "covert"], knowsOld: false };

  expect(differences(routeSettings(before), routeSettings(after), discretion).certain).toEqual([text]);
});

test("a plan does not call a sensitive network with all addresses a limit, and does not print it", () => {
  const [before, after] = [routeSettings(site()), routeSettings(site({ cidrs: [ALL] }))];

  expect(differences(before, after, { sensitive: [ALL], knowsOld: true }).certain).toEqual([
    "a.example stays open to EVERYONE",
  ]);
});

test.each([
  [[OFFICE], [UNKNOWN]],
  [[ALL], [ALL, UNKNOWN]],
  [[ALL], ["::/0", UNKNOWN]],
])("a change from %j to networks that are not known yet is only possible", (before, after) => {
  const redaction = { sensitive: [], knowsOld: true };

  expect(differences(routeSettings(port(before)), routeSettings(port(after)), redaction)).toEqual({
    certain: [],
    possible: ["tcp 25"],
  });
});
