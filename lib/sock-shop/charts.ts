import type { MonitoringChart } from "../monitoring/monitoring-props";

/** Charts of the shop as customers see it: the front end counts their requests. */
export const SOCK_SHOP_CHARTS: readonly MonitoringChart[] = [
  {
    title: "Orders per minute",
    query:
      '60 * sum(rate(request_duration_seconds_count{job="front-end", method="post", route="/orders", ' +
      'status_code="201"}[1m])) or vector(0)',
  },
  {
    title: "Requests of customers per second, by status",
    query: 'sum by (status_code) (rate(request_duration_seconds_count{job="front-end"}[1m]))',
  },
];
