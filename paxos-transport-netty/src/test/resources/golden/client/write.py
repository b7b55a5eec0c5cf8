#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Writes the golden files from docs/reference/client-protocol.md alone, without the library's code.

Run here:  python3 write.py
"""
import struct


def crc32c(data):
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def u8(n): return struct.pack(">B", n)
def u16(n): return struct.pack(">H", n)
def u32(n): return struct.pack(">I", n)
def u64(n): return struct.pack(">Q", n & 0xFFFFFFFFFFFFFFFF)
def text(s): return u16(len(s)) + s.encode("ascii")
def data(b): return u32(len(b)) + b
def position(slot, index): return u64(slot) + u32(index)
def leader(node, host, port): return u32(node) + text(host) + u16(port)
def command(kind, sequence, below, payload):
    return u8(kind) + SESSION + u64(1) + u64(sequence) + u64(below) + data(payload)


SESSION = u64(0) + u64(0x1122334455667788)
OPENING = u64(0x0102030405060708) + u64(0x090A0B0C0D0E0F10) + u64(120_000) + u64(243_456)

MESSAGES = {
    1: ("hello", u16(1) + u16(1) + u32(4 << 20) + text("orders") + text("till-7")),
    2: ("welcome", u16(1) + text("orders") + u32(1) + u32(4 << 20) + u32(4096) + u32(16 << 20) + u32(1024)
        + u32(1 << 20) + u64(123_456) + leader(2, "b.example", 7400)),
    3: ("refusal", u8(3) + text("as many clients as are allowed")),
    4: ("attach", SESSION + u64(1)),
    5: ("attached", SESSION + u64(43) + u64(123_456)),
    6: ("detach", SESSION),
    7: ("submit", u32(3) + command(4, 1, 1, OPENING) + command(1, 44, 43, b"add 5") + command(5, 45, 43, b"")),
    8: ("results", SESSION + u32(3)
        + u64(43) + u8(1) + position(1000, 2) + data(b"5")
        + u64(44) + u8(2) + position(0, 0) + data(b"")
        + u64(45) + u8(3) + position(1001, 0) + data(b"")),
    9: ("gap", SESSION + u64(44)),
    10: ("refused", SESSION + u64(44) + u8(2)),
    11: ("ended", SESSION + text("the node stops")),
    12: ("reads", u32(2)
         + u64(7) + u8(1) + u64(0) + u32(5000) + data(b"sum")
         + u64(8) + u8(3) + u64(1000) + u32(250) + data(b"sum")),
    13: ("answers", u32(2)
         + u64(7) + u8(1) + u64(1002) + u64(0) + data(b"5")
         + u64(8) + u8(2) + u64(0) + u64(-1) + data(b"no leader confirmed")),
    14: ("leader", leader(0, "", 0)),
    15: ("ping", u64(0x0011223344556677)),
    16: ("pong", u64(0x0011223344556677) + u64(123_457)),
    17: ("rejected", SESSION + u64(44) + u8(1) + text("no such account")),
    18: ("subscribe", u64(-7) + data(b"sum")),
    19: ("unsubscribe", u64(-7)),
    20: ("founded", u64(0x0102030405060708) + u64(-2)),
    21: ("fetch", u64(9) + position(1000, 2) + u32(1000)),
    22: ("locate", u64(10) + u8(1)),
    23: ("hold", u64(11) + text("billing") + position(1000, 2) + u64(3) + u64(-4)),
    24: ("page", u64(9) + u8(1) + position(1002, 0) + u64(1005) + text("") + u32(2)
         + position(1000, 2) + u64(123_456) + SESSION + data(b"add 5")
         + position(1001, 0) + u64(123_457) + SESSION + data(b"")
         + u64(3) + u64(-4) + u32(2) + u32(2) + u32(5)),
    25: ("login", text("billing") + data("s\u00e9same".encode("utf-8"))),
    26: ("logged_in", u8(2)),
    27: ("group", u32(7)),
    28: ("routes_wanted", u64(41) + u64(2)),
    29: ("routes", u64(42) + u64(2) + u32(2) + leader(2, "b.example", 7400) + leader(5, "", 0) + u32(2)
         + u32(1) + u64(3) + u64(-4) + u16(0) + u16(16_384) + u32(2) + u32(2) + u32(5) + u32(1) + u32(6)
         + u32(7) + u64(0) + u64(0) + u16(0) + u16(0) + u32(0) + u32(0)),
    30: ("join", u64(3) + u64(-4)),
    31: ("joined", u64(3) + u64(-4) + u32(1_024) + u32(1 << 20) + u32(2)),
    32: ("not_hosted", u64(3) + u64(-4)),
    33: ("await", u64(12) + position(1000, 2) + u32(1_000)),
    35: ("epochs", u64(3) + u64(-4) + u8(1) + u16(2) + u64(900) + u64(0x0102030405060709) + u64(901) + u64(-2)),
}

PAGE_WITH_EVENTS = ("page_with_events", u64(9) + u8(1) + position(1001, 0) + u64(1005) + text("") + u32(1)
                    + position(1000, 2) + u64(123_456) + SESSION + u32(2**32 - 2) + data(b"added") + data(b"")
                    + data(b"add 5") + u64(0) + u64(0) + u32(0))

ROUTES_WITH_CHILDREN = ("routes_with_children", u64(43) + u64(0) + u32(0) + u32(2)
                        + u32(2**32 - 3) + u32(1) + u32(2) + u64(1000)
                        + u64(3) + u64(-4) + u16(8_192) + u16(4_096) + u32(1) + u32(2) + u32(0)
                        + u32(2**32 - 4) + u32(1) + u32(0) + u64(0)
                        + u64(0) + u64(0) + u16(12_288) + u16(4_096) + u32(0) + u32(0))

ROUTES_WITH_EPOCHS = ("routes_with_epochs", u64(43) + u64(2) + u32(0) + u32(0) + u64(950)
                      + u8(1) + u16(2) + u64(900) + u64(0x0102030405060709) + u64(901) + u64(-2))

RESULTS_WITH_FENCE = ("results_with_fence", SESSION + u32(1) + u64(44) + u8(7) + position(0, 0)
                      + data(u64(43) + u16(0) + u16(8_192) + u16(4_096) + u8(0)))

RESULTS_WITH_DECLINE = ("results_with_decline", SESSION + u32(1) + u64(44) + u8(8) + position(1001, 0) + data(u8(1)))

VARIANTS = [(24, PAGE_WITH_EVENTS), (29, ROUTES_WITH_CHILDREN), (29, ROUTES_WITH_EPOCHS),
            (8, RESULTS_WITH_FENCE), (8, RESULTS_WITH_DECLINE)]

for kind, (name, body) in [*MESSAGES.items(), *VARIANTS]:
    header = b"\xf1PXA" + u16(1) + u16(kind) + u32(20 + len(body)) + u32(crc32c(body))
    header += u32(crc32c(header))
    with open(name + ".hex", "w", encoding="ascii") as out:
        out.write(f"# {name}: magic, version, kind, length, checksum of the body, checksum of the header; then the body\n")
        out.write(header.hex(" ") + "\n")
        for at in range(0, len(body), 16):
            out.write(body[at:at + 16].hex(" ") + "\n")
