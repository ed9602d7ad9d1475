BEGIN;
SELECT pg_advisory_xact_lock(hashtext('patroni_chaos_campaigns'));
CREATE SCHEMA IF NOT EXISTS patroni_chaos_campaigns;
CREATE TABLE IF NOT EXISTS patroni_chaos_campaigns.campaigns (
  id text PRIMARY KEY,
  record jsonb NOT NULL,
  scenario text NOT NULL,
  keep_all boolean NOT NULL
);
ALTER TABLE patroni_chaos_campaigns.campaigns ADD COLUMN IF NOT EXISTS argument text NOT NULL DEFAULT '';
CREATE TABLE IF NOT EXISTS patroni_chaos_campaigns.rounds (
  campaign text NOT NULL,
  cell integer NOT NULL,
  round integer NOT NULL,
  worker text NOT NULL,
  result jsonb NOT NULL,
  files bytea NOT NULL,
  PRIMARY KEY (campaign, cell, round)
);
CREATE TABLE IF NOT EXISTS patroni_chaos_campaigns.hosts (
  campaign text NOT NULL,
  host text NOT NULL,
  facts jsonb NOT NULL,
  PRIMARY KEY (campaign, host)
);
COMMIT;
