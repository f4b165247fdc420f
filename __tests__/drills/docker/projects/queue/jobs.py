"""A job, and a scheduler that enqueues it whenever the clock reaches an even second. Two schedulers would enqueue it twice."""
import os
import signal
import sys
import time

from redis import Redis
from rq import Queue

redis = Redis("redis")
VERSION = os.environ["VERSION"]


def send_mail(tick: int, scheduler: str) -> None:
    redis.rpush("sent", f"{tick} {scheduler} {VERSION}")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    while True:
        due = int(time.time()) // 2 * 2 + 2
        time.sleep(max(0, due - time.time()) + 0.01)
        Queue(connection=redis).enqueue("jobs.send_mail", due, VERSION)
