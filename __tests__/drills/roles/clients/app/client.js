// Keeps writing an object that is named after this process, and exits at the first error: client.js BUCKET
const { randomUUID } = require("node:crypto");
const { setTimeout: sleep } = require("node:timers/promises");
const { PutObjectCommand, S3Client } = require("@aws-sdk/client-s3");

async function main(Bucket) {
  const s3 = new S3Client();
  const Key = `process-${randomUUID()}`;
  for (;;) {
    await s3.send(new PutObjectCommand({ Bucket, Key, Body: "hello" }));
    await sleep(3000);
  }
}

main(process.argv[2]);
