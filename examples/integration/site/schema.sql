create table customers (id integer primary key, name text not null, city text not null);
create table receipts (sha256 text primary key, vendor text not null, total numeric not null);
