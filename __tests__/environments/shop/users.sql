CREATE TABLE IF NOT EXISTS users (id int PRIMARY KEY, name text, mail text);
