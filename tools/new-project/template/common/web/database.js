const { Pool } = require("pg");

/** Connections to the database that PGHOST, PGUSER and PGPASSWORD name. */
const pool = new Pool({ connectionTimeoutMillis: 5000 });
// Without a listener, a restart of the database would end this process.
pool.on("error", (error) => console.error(`lost a connection to the database: ${error.message}`));

/** Creates the table. The lock makes copies that start at the same time take turns. */
async function createTable() {
  await pool.query(`
    SELECT pg_advisory_xact_lock(1);
    CREATE TABLE IF NOT EXISTS notes (id serial PRIMARY KEY, text text NOT NULL, written timestamptz DEFAULT now())`);
}

module.exports = { pool, createTable };
