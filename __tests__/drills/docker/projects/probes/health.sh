#!/bin/sh
# Fails while /tmp/failures exists, and counts its runs there. The third waits for /tmp/go, so that a drill can look after exactly two.
test -e /data/unlocked || exit 1
test -e /tmp/failures || exit 0
echo >>/tmp/failures
while [ "$(wc -l </tmp/failures)" -ge 3 ] && [ ! -e /tmp/go ]; do sleep 1; done
exit 1
