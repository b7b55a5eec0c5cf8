# SPDX-License-Identifier: Apache-2.0
"""Logs in with redis-py. The arguments are the port, the password file of "reader", and for TLS the CA file."""
import sys

import redis

tls = {"ssl_ca_certs": sys.argv[3]} if len(sys.argv) > 3 else {}


def connect(password):
    return redis.Redis.from_url(f"redis{'s' if tls else ''}://reader:{password}@127.0.0.1:{sys.argv[1]}", **tls)


def assert_fails(call, error):
    try:
        call()
    except error:
        return
    raise AssertionError(f"expected {error}")


assert_fails(connect("wrong").ping, redis.AuthenticationError)
with open(sys.argv[2], encoding="utf-8") as file:
    client = connect(file.read().strip())
assert client.acl_whoami() == "reader"
assert_fails(lambda: client.set("k", "v"), redis.exceptions.NoPermissionError)
