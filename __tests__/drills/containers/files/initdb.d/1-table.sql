CREATE TABLE notes (note text);
