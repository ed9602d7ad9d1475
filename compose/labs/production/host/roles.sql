CREATE ROLE app LOGIN PASSWORD '${APP_PASSWORD}';
CREATE DATABASE shop;

CREATE ROLE pgbouncer LOGIN;
CREATE SCHEMA pgbouncer;
GRANT USAGE ON SCHEMA pgbouncer TO pgbouncer;
CREATE FUNCTION pgbouncer.login_of(name) RETURNS TABLE (name name, password text)
  LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog
  AS 'SELECT usename, passwd FROM pg_shadow WHERE usename = $1 AND NOT usesuper';
