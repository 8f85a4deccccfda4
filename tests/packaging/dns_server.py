#!/usr/bin/env python3
"""dns_server.py LISTEN ANSWER: a DNS server that gives every name the IPv4 address ANSWER, and no other record."""

import socket
import sys

with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
    server.bind((sys.argv[1], 53))
    print("listening", flush=True)
    while True:
        query, client = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        wants_ipv4 = question.endswith(b"\0\1\0\1")
        record = bytes.fromhex("c00c 0001 0001 0000003c 0004") + socket.inet_aton(sys.argv[2]) if wants_ipv4 else b""
        header = query[:2] + bytes.fromhex(f"8180 0001 {wants_ipv4:04x} 0000 0000")
        server.sendto(header + question + record, client)
