\set password `cat /run/secrets/app-password`
CREATE USER notes PASSWORD :'password';
CREATE DATABASE notes OWNER notes;
\connect notes notes
CREATE TABLE notes (id serial, note text);
INSERT INTO notes (note) VALUES ('initialized');
