# SPDX-License-Identifier: Apache-2.0
"""Uses the server with redis-py. The argument is its port."""
import sys

import redis

for options in [{}, {"protocol": 3}] if redis.VERSION >= (5,) else [{}]:
    client = redis.Redis("127.0.0.1", int(sys.argv[1]), **options)
    assert client.info()["loading"] == 0
    assert sorted(client.info()["peer_n1"]) == ["address", "state"]
    assert client.get("py:a") is None
    assert client.set("py:a", 10, ex=900)
    assert client.decr("py:a") == 9
    assert 0 < client.ttl("py:a") <= 900
    assert client.pipeline().incr("py:a").get("py:b").setnx("py:b", 1).execute() == [10, None, True]
    with client.pipeline() as transaction:
        transaction.watch("py:a")
        client.incr("py:a")
        transaction.multi()
        try:
            transaction.set("py:a", 0).execute()
            raise AssertionError("the transaction ran although its watched key changed")
        except redis.WatchError:
            assert client.get("py:a") == b"11"
    assert sorted(client.scan_iter("py:*", count=1)) == [b"py:a", b"py:b"]
    assert client.unlink("py:a", "py:b") == 2
