"""A small load through libpq itself, which looks for the end of an outage as the harness's own load does. It speaks the
protocol of docs/guides/application.md. CHAOS_LOAD describes the load (src/scenario/clients/libpq-load.ts)."""
import itertools
import json
import os
import queue
import random
import signal
import sys
import threading
import time

import psycopg2

CONFIG = json.loads(os.environ['CHAOS_LOAD'])
SETTINGS = json.loads(os.environ['CHAOS_SETTINGS'])
DRAIN_S = 5
# Between attempts to find the end of an outage, and how often a session is replaced: only new ones show the route.
PROBE_EVERY_S = CONFIG['outageIntervalMs'] / 1000
ROTATE_EVERY_S = CONFIG['rotateEveryMs'] / 1000
# After an attempt that a server turned away. libpq logs in at each replica to learn that it is one.
ANSWERED_EVERY_S = 1 / CONFIG['newPerSecond']

stopped = threading.Event()
printing = threading.Lock()
ids = itertools.count(1)


def emit(event):
    with printing:
        sys.stdout.write(json.dumps(event) + '\n')
        sys.stdout.flush()


def code_of(error):
    """The SQLSTATE, or the word that the harness has for what libpq only says in its message."""
    if getattr(error, 'pgcode', None):
        return error.pgcode
    text = str(error)
    known = (
        ('the database system is', '57P03'),
        ('read-only', 'READ_ONLY_SESSION'),
        ('timeout expired', 'TIMEOUT'),
        ('timed out', 'TIMEOUT'),
        ('refused', 'ECONNREFUSED'),
        ('closed', 'CLOSED'),
    )
    return next((code for part, code in known if part in text), 'UNKNOWN')


class Load:
    """A pool of sessions at a fixed pace, and one connection that looks for the end of an outage."""

    def __init__(self, kind):
        self.kind = kind
        self.settings = CONFIG[kind]
        self.interval = 1 / self.settings['perSecond']
        self.lock = threading.Lock()
        self.due = time.monotonic()
        self.last_ok = time.monotonic()
        self.next_probe = 0
        self.spare = queue.Queue()
        self.under_way = set()
        # Those beyond the pool.
        self.workers = 0
        for slot in range(self.settings['sessions']):
            threading.Thread(target=self.work, args=(slot,), daemon=True).start()
        threading.Thread(target=self.look_for_end, args=(self.settings['sessions'],), daemon=True).start()

    def is_down(self):
        return time.monotonic() - self.last_ok > 2 * self.interval + 0.05

    def open(self):
        hosts = list(zip(os.environ['PGHOST'].split(','), os.environ['PGPORT'].split(',')))
        if self.settings['isBalanced']:
            random.shuffle(hosts)
        session = psycopg2.connect(
            host=','.join(host for host, _ in hosts), port=','.join(port for _, port in hosts),
            **{**self.settings['connection'], **SETTINGS})
        session.autocommit = True
        return {'session': session, 'nth': 0, 'openedNs': time.monotonic_ns()}

    def attempt(self, slot, held, start):
        """Opens a session if there is none, and runs one statement. Returns the session if it can be used again."""
        number = next(ids)
        begin = {'type': 'begin', 'id': number, 'ns': start, 'read': self.kind == 'read', 'session': slot}
        event = {'id': number}
        try:
            if held is None:
                held = self.open()
            held['nth'] += 1
            if held['nth'] == 1:
                event['openedNs'] = held['openedNs']
            with self.lock:
                # Nothing may start during the drain.
                if stopped.is_set():
                    return held
                self.under_way.add(slot)
            # Not before the session is open: what has begun and has no answer at the end is in doubt.
            emit({**begin, 'nth': held['nth']})
            with held['session'].cursor() as cursor:
                cursor.execute(self.settings['sql'], self.parameters(slot, number, start))
                row = cursor.fetchone() if cursor.description else []
            self.last_ok = time.monotonic()
            # The warning of a commit that no longer waited for its standby.
            local = any('synchronous replication' in notice for notice in held['session'].notices)
            held['session'].notices.clear()
            event.update(type='ok', row=list(row), **({'localOnly': True} if local else {}))
        except psycopg2.Error as error:
            event.update(type='error', sent=held is not None, code=code_of(error), message=str(error).strip()[:300])
            if event['code'] in ('57P03', 'READ_ONLY_SESSION'):
                self.next_probe = max(self.next_probe, start / 1e9 + ANSWERED_EVERY_S)
            if held is None:
                emit(begin)
            else:
                held['session'].close()
            held = None
        emit({**event, 'ns': time.monotonic_ns()})
        self.under_way.discard(slot)
        return held

    def parameters(self, slot, sequence, start):
        sent_us = round((start - int(CONFIG['originNs'])) / 1000)
        return {'p1': CONFIG['writer'] + slot, 'p2': sequence, 'p3': sent_us}

    def take_turn(self):
        """Waits for the next paced time. Those that nothing could serve are left out."""
        with self.lock:
            now = time.monotonic()
            self.due = max(self.due + self.interval, now - self.interval)
            wait = self.due - now
        if wait > 0:
            stopped.wait(wait)
        return time.monotonic_ns()

    def work(self, slot, held=None):
        failures, rotated = 0, time.monotonic()
        while not stopped.is_set():
            start = self.take_turn() if held else time.monotonic_ns()
            if stopped.is_set():
                return
            if held and slot == 0 and time.monotonic() - rotated > ROTATE_EVERY_S and not self.is_down():
                held['session'].close()
                held, rotated = None, time.monotonic()
            held = self.attempt(slot, held, start)
            failures = 0 if held else failures + 1
            if not held:
                held = self.back_off(failures)

    def back_off(self, failures):
        """Waits to reconnect, unless the connection that looked for the end of the outage can be taken over."""
        longest = min(CONFIG['backoffMaxMs'], CONFIG['backoffInitialMs'] * 2 ** (failures - 1))
        try:
            return self.spare.get(timeout=longest / 1000 * (0.5 + random.random()))
        except queue.Empty:
            return None

    def look_for_end(self, slot):
        while not stopped.wait(PROBE_EVERY_S):
            try:
                # All workers hang, or one would have taken it: another one goes on with it.
                held = self.spare.get_nowait()
                self.workers += 1
                threading.Thread(target=self.work, args=(slot + self.workers, held), daemon=True).start()
                continue
            except queue.Empty:
                pass
            if not self.is_down() or time.monotonic() < self.next_probe:
                continue
            held = self.attempt(slot, None, time.monotonic_ns())
            if held:
                self.spare.put(held)


# Blocked before any thread starts, so that only sigwait gets it.
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
libpq = psycopg2.extensions.libpq_version()
emit({'type': 'hello', 'protocol': 1, 'driver': f'libpq {libpq // 10000}.{libpq % 100}', 'ns': time.monotonic_ns()})
loads = [Load(kind) for kind in ('write', 'read') if kind in CONFIG]
signal.sigwait([signal.SIGTERM])
stopped.set()
deadline = time.monotonic() + DRAIN_S
while time.monotonic() < deadline and any(load.under_way for load in loads):
    time.sleep(0.05)
with printing:
    os._exit(0)
