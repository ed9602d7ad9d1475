"""Writes through the manual's recipe, and speaks the protocol of docs/reference/drivers.md."""
import itertools
import json
import os
import threading
import time

import psycopg
from db import transaction


def emit(**line):
    os.write(1, (json.dumps(line) + '\n').encode())


def write(number):
    emit(type='begin', id=number)
    try:
        with transaction() as connection:
            connection.execute(os.environ['CHAOS_SQL'].replace('$1', '%s'), [number])
        emit(type='ok', id=number)
    except psycopg.Error as error:
        emit(type='error', id=number, message=str(error))


emit(type='hello', protocol=1)
for next_number in itertools.count(1):
    threading.Thread(target=write, args=[next_number], daemon=True).start()
    time.sleep(0.2)
