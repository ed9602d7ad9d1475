"""An application with psycopg 3 and its pool. It speaks the protocol of docs/guides/application.md."""
import contextlib
import inspect
import itertools
import json
import os
import socket
import threading
import time

import psycopg
import psycopg_pool
from psycopg_pool import ConnectionPool

SQL = os.environ['CHAOS_SQL'].replace('$1', '%s')
SETTINGS = json.loads(os.environ['CHAOS_SETTINGS'])
DEADLINE_S = float(SETTINGS.pop('deadline', 0))

attempts = itertools.count(1)
printing = threading.Lock()
workers = threading.Semaphore(int(os.environ['CHAOS_WORKERS']))


def emit(**line: object) -> None:
    with printing:
        print(json.dumps(line), flush=True)


class ReportingConnection(psycopg.Connection):
    @classmethod
    def connect(cls, *args, **kwargs) -> psycopg.Connection:
        number, state = next(attempts), 'error'
        emit(type='connect', id=number, state='begin')
        try:
            connection = super().connect(*args, **kwargs)
            state = 'ok'
            return connection
        finally:
            emit(type='connect', id=number, state=state)


def take_settings_of(function) -> dict:
    return {name: SETTINGS.pop(name) for name in inspect.signature(function).parameters if name in SETTINGS}


def open_pool() -> ConnectionPool:
    """Settings that neither the pool nor `connect` knows go to libpq, which refuses unknown ones."""
    check = ConnectionPool.check_connection if SETTINGS.pop('check', False) else None
    of_pool = {'open': True, 'connection_class': ReportingConnection, **take_settings_of(ConnectionPool.__init__)}
    of_connect = take_settings_of(psycopg.connect)
    of_libpq = {name: int(value) if isinstance(value, bool) else value for name, value in SETTINGS.items()}
    return ConnectionPool(psycopg.conninfo.make_conninfo(**of_libpq), kwargs=of_connect, check=check, **of_pool)


@contextlib.contextmanager
def deadline(connection: psycopg.Connection):
    """psycopg has no limit on the wait for an answer. Shutting its socket down ends the wait with an error."""
    with socket.socket(fileno=os.dup(connection.fileno())) as own:
        timer = threading.Timer(DEADLINE_S, own.shutdown, [socket.SHUT_RDWR])
        timer.start()
        try:
            yield
        finally:
            timer.cancel()


def write(number: int) -> None:
    sent = False
    emit(type='begin', id=number)
    try:
        with pool.connection() as connection, deadline(connection) if DEADLINE_S else contextlib.nullcontext():
            sent = connection.autocommit
            connection.execute(SQL, [number])
            sent = True
            connection.commit()
        emit(type='ok', id=number)
    except psycopg.Error as error:
        emit(type='error', id=number, code=error.sqlstate or type(error).__name__, message=str(error), sent=sent)
    finally:
        workers.release()


emit(type='hello', protocol=1, driver=f'psycopg {psycopg.__version__}, psycopg_pool {psycopg_pool.__version__}')
pool = open_pool()
for next_number in itertools.count(1):
    workers.acquire()
    threading.Thread(target=write, args=[next_number], daemon=True).start()
    time.sleep(int(os.environ['CHAOS_INTERVAL_MS']) / 1000)
