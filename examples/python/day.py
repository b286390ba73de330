#!/usr/bin/env python3
"""A day at the Games, through JSON over HTTP alone: a wearer meets five people, and shows the background that they unlock.

It needs Python 3.9, the package cryptography (Debian: python3-cryptography), and a gateway such as that of `pinfold up`.
docs/reference/clients.md explains each step.
"""

import argparse
import base64
import hashlib
import json
import os
import struct
import time
import urllib.error
import urllib.request

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat


class Refused(Exception):
    """A call that failed, with its reason."""

    def __init__(self, error):
        super().__init__(error["message"])
        self.reason = None
        for detail in error.get("details", []):
            if detail["type"] == "google.rpc.ErrorInfo":
                # Unpadded base64 of a protobuf message. It starts with the reason: a tag, a one-byte length and the text.
                info = base64.b64decode(detail["value"] + "==")
                self.reason = info[2 : 2 + info[1]].decode()


class Gateway:
    def __init__(self, url):
        self.url = url

    def post(self, method, body, kind, token):
        request = urllib.request.Request(f"{self.url}/pinfold.gateway.v1.{method}", body, {"Content-Type": kind})
        if token:
            request.add_header("Authorization", "Bearer " + token)
        try:
            return urllib.request.urlopen(request, timeout=30)
        except urllib.error.HTTPError as error:
            raise Refused(json.load(error)) from None

    def call(self, method, token=None, **request):
        with self.post(method, json.dumps(request).encode(), "application/json", token) as answer:
            return json.load(answer)

    def watch(self, method, token, **request):
        """Yields what a stream brings. Each message comes behind a byte of flags and its length; the last has flag 2."""
        body = json.dumps(request).encode()
        with self.post(method, struct.pack(">BI", 0, len(body)) + body, "application/connect+json", token) as answer:
            while True:
                flags, length = struct.unpack(">BI", answer.read(5))
                message = json.loads(answer.read(length))
                if flags & 2:
                    raise Refused(message.get("error", {"message": "the stream has ended"}))
                yield message


def public(key):
    return key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)


def text(data):
    """Bytes in a field of a message."""
    return base64.b64encode(data).decode()


def base64url(data):
    """Bytes in what an app signs."""
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class App:
    """Speaks for a wearer. It has a key of its own, which it keeps."""

    def __init__(self):
        self.key = Ed25519PrivateKey.generate()
        self.jwk = {"kty": "OKP", "crv": "Ed25519", "x": base64url(public(self.key))}

    def sign(self, typ, claims):
        header = {"alg": "EdDSA", "typ": typ, "jwk": self.jwk}
        signed = base64url(json.dumps(header).encode()) + "." + base64url(json.dumps(claims).encode())
        return signed + "." + base64url(self.key.sign(signed.encode()))


class Pin:
    """A pin in software. One that is a device signs the same behind its phone link: docs/reference/phone-link.md."""

    def __init__(self):
        self.key = Ed25519PrivateKey.generate()
        self.id = hashlib.sha256(public(self.key)).digest()[:8]
        self.counter = 0

    def sign(self, statement):
        return {"statement": text(statement), "signature": text(self.key.sign(statement))}

    def prove(self, challenge):
        """What a press of the button signs."""
        return self.sign(struct.pack(">4s8s32sq", b"PFP1", self.id, challenge, int(time.time() * 1000)))

    def half(self, nonce, peer, peer_nonce):
        self.counter += 1
        now, rssi, wire = int(time.time() * 1000), 0, 3
        return self.sign(struct.pack(">4s8s8s16s16sIqbB6x", b"PFH1", self.id, peer.id, nonce, peer_nonce, self.counter, now, rssi, wire))


def tap(one, other):
    """Both halves of a tap: each pin signs whom it met, with a nonce that it made for this."""
    a, b = os.urandom(16), os.urandom(16)
    return [one.half(a, other, b), other.half(b, one, a)]


def digits(challenge):
    """To be compared with those that the pin shows, before its button is pressed."""
    return "%06d" % (int.from_bytes(hashlib.sha256(b"PFD1" + challenge).digest()[:8], "big") % 1_000_000)


class Session:
    """An app's right to speak for the wearer of a pin."""

    def __init__(self, gateway, app, pin):
        self.gateway, self.app = gateway, app
        who = {"pin": pin.id.hex(), "appKey": json.dumps(app.jwk)}
        try:
            begun, prove = gateway.call("GatewayService/BeginPairing", **who), "PairPin"
        except Refused as refused:
            if refused.reason != "PAIRED_ELSEWHERE":
                raise
            begun, prove = gateway.call("GatewayService/BeginSession", **who), "OpenSession"
        challenge = base64.b64decode(begun["challenge"])
        print(f"pin {pin.id.hex()}: press the button if it shows {digits(challenge)}")
        opened = app.sign("pinfold-open", {"iss": begun["games"], "challenge": base64url(challenge)})
        self.now = gateway.call("GatewayService/" + prove, ticket=begun["ticket"], open=opened, **pin.prove(challenge))

    def sign(self, typ, **claims):
        now = self.gateway.call("GatewayService/GetGames")  # this machine's clock may be wrong
        return self.app.sign(typ, {"iss": now["games"], "epoch": now["epoch"], "sid": self.now["id"], "iat": int(now["timeMs"]) // 1000, **claims})

    def renew(self):
        """Gets a new access token. The one before is good for 15 minutes."""
        renewal = self.sign("pinfold-renew", random=base64url(os.urandom(16)))
        self.now = self.gateway.call("GatewayService/RenewSession", renewal=renewal)

    def consent(self, act, target):
        """What the app signs for an act that a token alone cannot have done."""
        return self.sign("pinfold-consent", act=act, target=target)

    def call(self, method, **request):
        return self.gateway.call("GatewayService/" + method, self.now["accessToken"], **request)

    def deliver(self, statements):
        """Hands in what pins signed, and returns where the log holds it."""
        delivered = self.call("Deliver", statements=statements)
        for answer in delivered["answers"]:
            if answer["status"] == "STATUS_REFUSED":
                raise Refused({"message": f"{answer['reason']}: {answer['detail']}"})
        return delivered["seq"]

    def faces(self):
        return self.gateway.watch("GatewayService/WatchFace", self.now["accessToken"])


def begin(about):
    """Reads the command line, and returns the gateway, and what has the operators register pins."""
    flags = argparse.ArgumentParser(description=about.splitlines()[0])
    flags.add_argument("--gateway", default="http://127.0.0.1:7480", help="where it serves JSON over HTTP")
    flags.add_argument("--token", default="pinfold-data/keys/operator.token", help="file of an operator's token that registers pins")
    flags = flags.parse_args()
    gateway = Gateway(flags.gateway)
    with open(flags.token, encoding="ascii") as file:
        operator = file.read().strip()

    def register(pins):
        made = [{"pin": pin.id.hex(), "publicKey": text(public(pin.key))} for pin in pins]
        gateway.call("OperatorService/RegisterPins", operator, pins=made)

    return gateway, register


def main():
    gateway, register = begin(__doc__)
    own, friends = Pin(), [Pin() for _ in range(5)]
    register([own, *friends])

    wearer = Session(gateway, App(), own)
    for pin in friends:
        Session(gateway, App(), pin)

    faces = wearer.faces()
    print("friends", next(faces)["friends"])
    for pin in friends:
        seq = wearer.deliver(tap(own, pin))
    for face in faces:  # it comes as it changes
        print("friends", face["friends"])
        if face["friends"] == len(friends):
            break
    faces.close()

    unlocked = wearer.call("GetAwards", minSeq=seq)["backgrounds"][0]["background"]
    chosen = wearer.call("ChooseBackground", background=unlocked)
    wearer.renew()
    face = wearer.call("GetFace", minSeq=chosen["seq"])
    following = face["nextBackground"]
    print(f"friends {face['friends']}, background {face['background']}, next {following['background']} with {following['friendsMore']} more")


if __name__ == "__main__":
    main()
