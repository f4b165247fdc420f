import { differences } from "../../../../tools/deploy/summary/differences";
import { type Routes, routeSettings } from "../../../../tools/deploy/summary/settings";

const [OFFICE, SECRET, ALL] = ["192.0.2.0/24", "198.51.100.0/24", "0.0.0.0/0"];
const site = (more: object = {}): Routes => ({ routes: [{ host: "a.example", ...more }] });
const port = (cidr: string, keepClientAddress?: boolean): Routes => ({
  ports: [{ protocol: "tcp", port: 25, taskPort: 25, cidrs: [cidr], keepClientAddress }],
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
  [`opens tcp 25 to EVERYONE (${ALL}) instead of (not shown)`, port(SECRET), port(ALL)],
  ["limits a.example to (not shown)", site({ cidrs: [ALL] }), site({ cidrs: [SECRET] })],
  ["opens tcp 25 to (not shown) instead of (not shown)", port(OFFICE), port(SECRET)],
  ["tcp 25 no longer sees its clients' addresses", port(ALL, true), port(ALL)],
  ["closes tcp 25", port(ALL), {}],
])("a plan says: %s", (text, before, after) => {
  const discretion = { sensitive: [SECRET, "covert"], knowsOld: false };

  expect(differences(routeSettings(before), routeSettings(after), discretion).certain).toEqual([text]);
});
