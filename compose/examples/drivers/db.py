# db.py; needs `pip install 'psycopg[binary,pool]'`.
import contextlib
import os
import socket
import threading

from psycopg_pool import ConnectionPool

pool = ConnectionPool(
    os.environ['DATABASE_URL'],
    kwargs=dict(connect_timeout=2, target_session_attrs='read-write'),
    timeout=2,
    reconnect_timeout=2,
    open=True,
)


@contextlib.contextmanager
def transaction(deadline=5):
    """Usage: with transaction() as connection: connection.execute('INSERT …')"""
    with pool.connection() as connection:
        # psycopg has no timeout for an answer. Shutting the socket down ends the wait.
        with socket.socket(fileno=os.dup(connection.fileno())) as own:
            timer = threading.Timer(deadline, own.shutdown, [socket.SHUT_RDWR])
            timer.start()
            try:
                with connection.transaction():
                    yield connection
            finally:
                timer.cancel()
