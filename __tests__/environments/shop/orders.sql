CREATE TABLE IF NOT EXISTS orders (id int PRIMARY KEY, item varchar(20), address varchar(50));
