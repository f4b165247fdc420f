import type { Application } from "../application";

const CALENDAR = "/anna/meetings/";

/** Radicale behind nginx-proxy. An entry is an event of a calendar, which only the image's `VOLUME` keeps. */
export const RADICALE: Application = {
  name: "calendar",
  url: "http://anna:canary-of-radicale@calendar.example.com",
  images: { "docker.io/example/radicale:3": "radicale" },
  servers: ["radicale"],
  setUp: (browser) => browser.send(CALENDAR, { method: "MKCALENDAR", body: "" }),
  store: (browser, entry) => browser.send(`${CALENDAR}${entry}.ics`, { method: "PUT", body: event(entry) }),
  read: (browser) => browser.get(CALENDAR),
  release: {
    file: "config/config",
    read: async (browser) => String((await browser.send(CALENDAR)).headers["x-release"]),
    restarts: ["radicale"],
  },
  mistake: { service: "radicale", file: "config/config", from: "type = htpasswd", to: "type = htpassword" },
};

function event(entry: string): string {
  const lines = [
    "BEGIN:VEVENT",
    `UID:${entry}`,
    "DTSTART:20300101T090000Z",
    `SUMMARY:${entry}`,
    "END:VEVENT",
  ];
  return ["BEGIN:VCALENDAR", "VERSION:2.0", ...lines, "END:VCALENDAR", ""].join("\r\n");
}
