const { Pool } = require("pg");

/** Connections to the database that PGHOST, PGUSER and PGPASSWORD name. */
const pool = new Pool({ connectionTimeoutMillis: 5000 });
// Without a listener, a restart of the database would end this process.
pool.on("error", (error) => console.error(`lost a connection to the database: ${error.message}`));

let hasTable = false;

/** Creates the table at the first call. The lock keeps two replicas from doing so at the same time. */
async function createTable() {
  if (hasTable) return;
  await pool.query(`
    SELECT pg_advisory_xact_lock(1);
    CREATE TABLE IF NOT EXISTS notes (id serial PRIMARY KEY, text text NOT NULL, written timestamptz DEFAULT now())`);
  hasTable = true;
}

module.exports = { pool, createTable };
