import { isPlainText } from "../../../../cli/deploy/summary/differences";

test.each([
  ["LEVEL", "debug"],
  ["TZ", "Europe/Berlin"],
  ["URL", "http://web.mesos:8080/api/v2"],
  ["HEAP", "512m"],
  ["START", "cd /app && node server.js --port=3000"],
  ["EMPTY", ""],
])("a plan shows %s=%s", (name, text) => {
  expect(isPlainText(`environment.${name}`, text)).toBe(true);
});

test.each([
  ["U", "postgres://app:Zm9v/YmFy+cQ==@db:5432/app"],
  ["U", "postgres://app:1/open@db/app"],
  ["START", "curl https://u:ab/cd@h/x"],
  ["DBPW", "sesame"],
  ["JDBC", "jdbc:oracle:thin:scott/tiger@db:1521/x"],
  ["H", "Bearer sesame"],
  ["URL", "https://x.example/?s=sesame"],
  ["SMTP", "me:sesame"],
  ["PING", "https://ping.example/5f3a9c1e-77aa-4b1c-9d2e-0a1b2c3d4e5f"],
  ["A", "hunter2"],
  ["A", "qWeRtY"],
  ["A", "12345678"],
])("a plan hides %s=%s", (name, text) => {
  expect(isPlainText(`environment.${name}`, text)).toBe(false);
});
