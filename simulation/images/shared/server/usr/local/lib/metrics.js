/**
 * The metric `request_duration_seconds` of a service, by the source of the versions that are deployed.
 *
 * @see https://github.com/microservices-demo/front-end/blob/0.3.12/api/metrics/index.js
 * @see https://github.com/microservices-demo/orders/tree/0.4.7/src/main/java/works/weave/socks/orders/middleware
 */

/** Upper limits of the histogram, in seconds. */
const BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

const SERVICES = ["front-end", "catalogue", "user", "carts", "orders", "payment", "shipping"];

/** Written in Go, with labels of the library https://github.com/weaveworks/common. The others are in Java, except the front end. */
const IN_GO = ["catalogue", "user", "payment"];

/** The label `route` of a request: the front end has its path, the other services have the pattern that it matches. */
function routeLabel(service, url, pattern = "") {
  if (service === "front-end") return url.split("?")[0].toLowerCase();
  const path = pattern.replace(/^\w+ /, "");
  if (IN_GO.includes(service))
    return path
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, "_")
      .replace(/^_|_$/g, "");
  return path.replace(/^\/\w+\/:id/, "/{repository}/{id}").replace(/(?<=\}\/)\w+$/, "{property}");
}

const hasMetrics = (service) => SERVICES.includes(service);

/** Durations of the requests to a service, by method, route and status. */
class Metrics {
  constructor(service) {
    this.service = service;
    this.durations = new Map();
  }

  /** Measures a request until its answer is complete. */
  measure({ method, url }, response, pattern) {
    const start = process.hrtime.bigint();
    const route = routeLabel(this.service, url, pattern);
    response.on("finish", () => {
      const name = this.service === "front-end" ? method.toLowerCase() : method;
      const labels = `method="${name}",route="${route}",status_code="${response.statusCode}"`;
      const seconds = Number(process.hrtime.bigint() - start) / 1e9;
      this.durations.set(labels, [...(this.durations.get(labels) ?? []), seconds]);
    });
  }

  /** All durations in the text format of Prometheus. */
  text() {
    const lines = [...this.durations].flatMap(([labels, durations]) => {
      const upTo = (limit) => durations.filter((seconds) => seconds <= limit).length;
      const sum = durations.reduce((total, seconds) => total + seconds, 0);
      return [
        ...[...BUCKETS, Infinity].map((limit) => {
          const le = limit === Infinity ? "+Inf" : limit;
          return `request_duration_seconds_bucket{${labels},le="${le}"} ${upTo(limit)}`;
        }),
        `request_duration_seconds_sum{${labels}} ${sum}`,
        `request_duration_seconds_count{${labels}} ${durations.length}`,
      ];
    });
    return ["# TYPE request_duration_seconds histogram", ...lines, ""].join("\n");
  }
}

module.exports = { Metrics, hasMetrics };
