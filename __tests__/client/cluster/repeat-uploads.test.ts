import { repeatUploads, UploadSession } from "../../../client/cluster/volumes/uploads";

jest.mock("../../../client/terminal/print");

afterEach(() => (process.exitCode = undefined));

test.each([
  ["fails the command, but lets the services start, if the upload fails", __dirname, 1],
  ["only warns if the files have been edited since the last deploy", `${__dirname}/missing`, undefined],
])("the upload after a restore %s", async (_, directory, code) => {
  jest.spyOn(UploadSession.prototype, "request").mockRejectedValue(new Error("the disk is full"));

  await repeatUploads({} as never, { name: "data", host: "agent", uploads: [directory] } as never);

  expect(process.exitCode).toBe(code);
});
