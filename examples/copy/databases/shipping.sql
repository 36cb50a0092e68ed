create table recipients (id bigint primary key, name text not null, address jsonb);
