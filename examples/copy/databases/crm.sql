create table customers (id bigint primary key, name text not null, address jsonb);
insert into customers
select n, 'Customer ' || n, jsonb_build_object('street', n || ' High Street')
from generate_series(1, 25000) as n;
