INSERT INTO notes VALUES ('from initdb.d');
