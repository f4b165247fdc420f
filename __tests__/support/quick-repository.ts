import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const PASSWORD = "sesame";

const KEY = JSON.stringify({
  kdf: "scrypt",
  N: 16,
  r: 1,
  p: 1,
  salt: "WKrwiNrtLBuGCtx97j5JBGjsa/tqo4Q+0q7DFpO1zcCxA+reF9xGpPnXqR/Wa9iScdyzlUHHlQ5468XRrRwVCQ==",
  data: "+IEQaA55A8X34ZtwKZmIRwblxzl+Op0+s43QH3W0hb2+PCykfif17/UiPWNY1KkWGPiNhFi5+M8DBOnaaPzElnoKSI+1FhzqvM5RgfLBFwMAIl+C7iRiyomhu4fcjt2lDEDrlh9lpoWeevf9iQMwBVmxlB/wbEJhVswyfWjeogos8bXohKUG+/3lRxlknYcYcBMOTxzVcAKbFH78qfyHag==",
});
const CONFIG =
  "MBKLeAaKJGSeAZ7WmeK16v+Wh3lFygoWy5C8RP3F9ea763juMX6wjFpNewQ5pOwEjk8dfjs1VGX4gWrs7HXZhjAAeGpIymyX/2ax82VHMoyjhbHOUZewVN5Teded2vxljRi+n06dKhr89FnHaiqTmTSscMao4VuRqbSFV71n0GDoour5FhgAQXVFQIzQgSsuvSdJ7D6PFIHJz4U=";

/** Creates an empty repository of restic with a weak key. With that of `restic init`, each call takes half a second. */
export function createQuickRepository(folder: string): void {
  for (const part of ["data", "index", "keys", "locks", "snapshots"])
    mkdirSync(join(folder, part), { recursive: true });
  writeFileSync(join(folder, "keys", createHash("sha256").update(KEY).digest("hex")), KEY);
  writeFileSync(join(folder, "config"), CONFIG, "base64");
}
