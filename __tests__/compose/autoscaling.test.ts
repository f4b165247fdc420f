import { declare } from "./application";

const autoscaling = { maxReplicas: 3, targetCpuPercent: 70 };

function scaled(keys: string) {
  const props = { services: { web: { autoscaling } } };
  return declare(`services:\n  web: { ${keys} }\nvolumes: { data: {} }`, {}, props).spec("web");
}

test.each(["image: app:1, scale: 2", "image: app:1, scale: 0", "image: with-volume:1"])(
  "autoscaling replaces the number of replicas of a service with %s",
  (keys) => {
    expect(scaled(keys)).toMatchObject({ autoscaling, replicas: 3 });
  },
);

test("autoscaling allows no second writer without explicit permission", () => {
  expect(() => scaled("image: app:1, volumes: [data:/data]")).toThrow("only one replica may write");
});
