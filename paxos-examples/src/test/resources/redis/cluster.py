# SPDX-License-Identifier: Apache-2.0
"""Writes and reads keys of all groups with redis-py, once for each input line. Prints "ok" or the error.

The argument is the port of one host.
"""
import sys

import redis

cluster = redis.RedisCluster(host="127.0.0.1", port=int(sys.argv[1]))
keys = [f"redis-py:{i}" for i in range(16)]
for line in sys.stdin:
    try:
        for key in keys:
            cluster.set(key, line)
        values = cluster.mget_nonatomic(keys)
        assert values == [line.encode()] * len(keys), values
        print("ok", flush=True)
    except Exception as error:
        print(repr(error), flush=True)
