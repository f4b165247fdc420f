"""Keeps writing an object that is named after this process, and exits at the first error: client.py BUCKET [KEY]

With a key, it writes that object once.
"""

import sys
import time
import uuid

import boto3

s3 = boto3.client("s3")
is_once = len(sys.argv) > 2
key = sys.argv[2] if is_once else f"process-{uuid.uuid4()}"
while True:
    s3.put_object(Bucket=sys.argv[1], Key=key, Body=b"hello")
    if is_once:
        break
    time.sleep(3)
