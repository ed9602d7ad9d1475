"""A small application. `BUGS=blind-retry pytest` takes its fix away."""
import os
import time
import uuid

import psycopg

SCHEMA = "DROP TABLE IF EXISTS orders; CREATE TABLE orders (item text NOT NULL, request_id text UNIQUE)"
INSERT = "INSERT INTO orders VALUES (%s, %s) ON CONFLICT (request_id) DO NOTHING"
RETRY_FOR_SECONDS = 120


def connect(url):
    return psycopg.connect(url, connect_timeout=5, tcp_user_timeout=10_000, autocommit=True)


def create_tables(url):
    with connect(url) as connection:
        connection.execute(SCHEMA)


def list_orders(url):
    with connect(url) as connection:
        return [item for (item,) in connection.execute("SELECT item FROM orders ORDER BY item")]


def place_order(url, item):
    # An attempt that failed may have committed all the same. With one id for all attempts, only the first counts.
    request_id = None if os.environ.get("BUGS") == "blind-retry" else str(uuid.uuid4())
    deadline = time.monotonic() + RETRY_FOR_SECONDS
    while True:
        try:
            with connect(url) as connection:
                connection.execute(INSERT, (item, request_id))
            return
        except (psycopg.OperationalError, psycopg.errors.ReadOnlySqlTransaction):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)
