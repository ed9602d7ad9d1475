"""With the libfaketime of Debian 12, time.sleep() fails: it shifts a deadline on the monotonic clock."""
import select
import time


def sleep(seconds: float) -> None:
    select.select([], [], [], seconds)


try:
    time.sleep(0.000001)
except OSError:
    time.sleep = sleep
