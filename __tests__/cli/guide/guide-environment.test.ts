import { guideEnvironment } from "../../../cli/guide/guide-environment";

const KEYS = ["TF_VAR_access_key", "TF_VAR_secret_key"];

describe("guideEnvironment", () => {
  it("needs no keys where a profile is set, and passes that on", () => {
    expect(guideEnvironment({ AWS_PROFILE: "work", OTHER: "x" }, KEYS, [])).toEqual({
      CI: "true",
      AWS_PROFILE: "work",
      TF_VAR_access_key: "",
      TF_VAR_secret_key: "",
    });
  });

  it("passes on keys with their session token, and no other credentials", () => {
    const keys = { TF_VAR_access_key: "ASIA", TF_VAR_secret_key: "x", TF_VAR_session_token: "y" };

    expect(guideEnvironment({ ...keys, AWS_PROFILE: "work" }, KEYS, [])).toEqual({ CI: "true", ...keys });
  });

  it("lists the missing variables without a profile or keys", () => {
    expect(() => guideEnvironment({}, KEYS, [])).toThrow("got none for TF_VAR_access_key, TF_VAR_secret_key");
  });
});
