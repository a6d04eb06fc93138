"""A mail server for tests: it takes every mail and prints it as a line of JSON, as Python's own parser reads it.

Each line of its input starts one server, and is a JSON object: `id` marks the lines that this server prints, the first
with its port; `tls` is none, starttls or implicit, with the files `certificate` and `key`; `methods` are those of AUTH,
for the user `user` with the password `password`; `answer` is what it says to the message, where an empty one closes the
connection instead. The process ends with its input.
"""

import asyncio
import email
import email.policy
import hashlib
import hmac
import json
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult, MISSING

USER = b"user"
PASSWORD = b"password"


def say(settings, value):
    print(json.dumps([settings["id"], value]), flush=True)


def parsed(content):
    message = email.message_from_bytes(content, policy=email.policy.default)
    parts = [part for part in message.walk() if not part.is_multipart()]
    return {
        "headers": {name.lower(): str(value) for name, value in message.items()},
        "parts": {part.get_content_type(): part.get_content() for part in parts},
        "defects": [str(defect) for part in message.walk() for defect in part.defects],
    }


class Handler:
    def __init__(self, settings, asked):
        self.settings = settings
        self.asked = asked
        self.login = None

    async def handle_DATA(self, server, session, envelope):
        say(
            self.settings,
            {
                "from": envelope.mail_from,
                "to": envelope.rcpt_tos,
                "hello": session.host_name,
                "login": self.login,
                "isEncrypted": server.transport.get_extra_info("sslcontext") is not None,
                **parsed(envelope.original_content),
            },
        )
        answer = self.settings.get("answer", "250 OK: queued as 7")
        if answer == "":
            server.transport.abort()
        return answer

    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("nobody@"):
            return "550 5.1.1 no such user"
        if address.startswith("full@"):
            return "452 4.2.2 mailbox full"
        if address.startswith("later@") and address not in self.asked:
            self.asked.add(address)
            return "450 4.2.0 greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def auth_CRAM__MD5(self, server, args):
        challenge = b"<1896.697170952@mail.example.com>"
        answer = await server.challenge_auth(challenge)
        if answer is MISSING:
            return AuthResult(success=False)
        digest = hmac.new(PASSWORD, challenge, hashlib.md5).hexdigest().encode()
        return self.result("CRAM-MD5", answer == USER + b" " + digest)

    def authenticate(self, server, session, envelope, mechanism, data):
        return self.result(mechanism, data.login == USER and data.password == PASSWORD)

    def result(self, mechanism, is_right):
        self.login = mechanism if is_right else None
        return AuthResult(success=is_right, handled=False)


def protocol(settings, asked):
    context = None
    if settings["tls"] != "none":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(settings["certificate"], settings["key"])
    methods = settings.get("methods", [])
    handler = Handler(settings, asked)
    is_starttls = settings["tls"] == "starttls"
    return SMTP(
        handler,
        hostname="mail.example.com",
        tls_context=context if is_starttls else None,
        require_starttls=is_starttls,
        authenticator=handler.authenticate,
        auth_required=len(methods) > 0,
        auth_require_tls=is_starttls,
        auth_exclude_mechanism=[m for m in ("CRAM-MD5", "LOGIN", "PLAIN") if m not in methods],
    )


async def listen(settings):
    context = None
    if settings["tls"] == "implicit":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(settings["certificate"], settings["key"])
    asked = set()
    loop = asyncio.get_running_loop()
    server = await loop.create_server(lambda: protocol(settings, asked), "127.0.0.1", 0, ssl=context)
    say(settings, server.sockets[0].getsockname()[1])
    return server


async def main():
    servers = []
    while line := await asyncio.to_thread(sys.stdin.readline):
        servers.append(await listen(json.loads(line)))


asyncio.run(main())
