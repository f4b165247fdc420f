import { fromConda } from "../support/conda";
import { ourReading, theirReading } from "./docker-compose";
import { filesOf, READINGS, REFUSALS } from "./readings";

let program: string;
beforeAll(() => (program = fromConda("docker-compose", "docker-compose=5.5.1", "docker-compose")));

describe("Docker Compose reads this as we do:", () => {
  it.each(Object.entries(READINGS))("%s", (_, project) => {
    const files = filesOf(project);

    const theirs = theirReading(program, files, project.shell);

    expect(theirs).not.toBe("refused");
    expect(ourReading(files, project.shell)).toEqual(theirs);
  });
});

describe("Docker Compose refuses this, as we do:", () => {
  it.each(Object.entries(REFUSALS))("%s", (_, project) => {
    const files = filesOf(project);

    expect([ourReading(files), theirReading(program, files)]).toEqual(["refused", "refused"]);
  });
});
