// The nightly job. It runs in the same image as the server, and fails if it exits with another code than 0.
const { createTable, pool } = require("./database");

async function deleteOldNotes() {
  await createTable();
  const { rowCount } = await pool.query("DELETE FROM notes WHERE written < now() - interval '30 days'");
  console.log(`deleted ${rowCount} notes older than 30 days`);
}

deleteOldNotes().finally(() => pool.end());
