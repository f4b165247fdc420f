import { readDockerfile } from "../../../lib/task/images/dockerfile";

describe("readDockerfile", () => {
  const STAGES =
    "ARG V=16\nFROM --platform=x postgres:${V} AS Base\nVOLUME /a\nFROM go AS tool\nVOLUME /b\nFROM base\nVOLUME /c";

  test("follows the stages that the target starts from", () => {
    expect(readDockerfile(STAGES)).toMatchObject({ base: "postgres:16", volumes: ["/a", "/c"] });
    expect(readDockerfile(STAGES, { target: "tool" })).toMatchObject({ base: "go", volumes: ["/b"] });
    expect(readDockerfile(STAGES, { buildArgs: { V: "17" } })?.base).toBe("postgres:17");
    expect(readDockerfile(STAGES, { target: "other" })).toBeUndefined();
    expect(readDockerfile("FROM a-$TARGETARCH")).toMatchObject({ base: undefined });
  });

  test.each([
    ['VOLUME ["/a b", "/c/"]', ["/a b", "/c"]],
    ["volume /a \\\r\n# comment\n\n  /b", ["/a", "/b"]],
    ['ENV A=/a B="/b c"\nENV A=/x C=$A\nVOLUME $C "${B}"', ["/a", "/b c"]],
    ["ENV A /a\nARG A=/b\nVOLUME $A/'$A'", ["/a/$A"]],
    ["ARG G\nARG E=\nVOLUME ${E:-$G}/x${G:+y}", ["/g/xy"]],
    ["RUN <<A cat <<-'B'\nVOLUME /no\nA\nFROM no\n\tB\nVOLUME /a", ["/a"]],
    ['RUN echo "a <<B" $((1<<2))\nONBUILD VOLUME /no\nVOLUME /a', ["/a"]],
  ])("reads %j", (text, volumes) => {
    expect(readDockerfile(`ARG G=/g\nFROM a\n${text}`)).toMatchObject({ volumes, unknownVolumes: [] });
  });

  test("accepts another escape character", () => {
    expect(readDockerfile("# escape=`\nFROM a\nVOLUME /a `\n /b")?.volumes).toEqual(["/a", "/b"]);
  });

  test("does not guess the settings of the base image", () => {
    const text = "FROM a\nVOLUME $HOME/x\nCOPY . .";
    expect(readDockerfile(text)).toEqual({
      base: "a",
      exposed: [],
      volumes: [],
      unknownVolumes: ["$HOME/x"],
      steps: [{ sources: ["."] }],
    });
    expect(readDockerfile(text, { base: { env: { HOME: "/h" }, workdir: "/w" } })).toMatchObject({
      volumes: ["/h/x"],
      steps: [{ destination: "/w/" }],
    });
  });

  test("lists the steps that change files", () => {
    const text =
      "FROM a\nWORKDIR /a\nWORKDIR b\nCOPY --chown=1 ./x/ y ./\nRUN z\nCOPY --from=c x y\nADD x.tgz /";
    expect(readDockerfile(text)?.steps).toEqual([
      { sources: ["x", "y"], destination: "/a/b/" },
      { sources: [] },
      { sources: [], destination: "/a/b/y", from: { stage: "c", paths: ["/x"] } },
      { sources: [], destination: "/" },
    ]);
  });

  test("stops variables that double themselves", () => {
    const text = `FROM a\nENV A=x\n${"ENV A=$A$A\n".repeat(100)}VOLUME $A`;
    expect(readDockerfile(text)?.unknownVolumes).toEqual(["$A"]);
  });
});
