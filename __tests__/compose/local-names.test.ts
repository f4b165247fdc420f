import { inspect, web } from "./application";

const [HOSTS, MAIL] = ["may refuse browsers", "to send mail"];

it.each([
  ["DJANGO_ALLOWED_HOSTS=localhost 127.0.0.1 [::1]", HOSTS],
  ['ALLOWED_HOSTS=[".localhost", "web"]', HOSTS],
  ["NEXTCLOUD_TRUSTED_DOMAINS=localhost:8080", HOSTS],
  ["CSRF_TRUSTED_ORIGINS=http://localhost:1,https://127.0.0.1", HOSTS],
  ["DOMAIN=localhost", HOSTS],
  ["ALLOWED_HOSTS=localhost,example.com", undefined],
  ["ALLOWED_HOSTS=localhost,*", undefined],
  ["DB_HOST=localhost", undefined],
  ["MAIL_HOST=smtp.example.com", MAIL],
  ["MAILER_DSN=smtp://me:pw@192.0.2.1:587", MAIL],
  ["MAIL_HOST=127.0.0.1", undefined],
  ["MAILER_DSN=smtp://first.last:pw@web:1025", undefined],
  ["EMAIL_HOST_USER=me@example.com", undefined],
])("the warning for %s is: %s", (variable, text) => {
  expect(inspect(web(`environment: ['${variable}']`)).findings.warning).toEqual(
    text ? [expect.stringContaining(text)] : [],
  );
});
