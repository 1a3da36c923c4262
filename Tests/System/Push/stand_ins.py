"""Stand-ins for APNs, FCM and a UnifiedPush distributor, on loopback. HTTP/2 is that of the package h2."""

import base64
import contextlib
import json
import queue
import socket
import threading
import time
from collections import defaultdict
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

import h2.config
import h2.connection
import h2.events
import h2.exceptions
import jwt
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from h2.settings import SettingCodes, Settings

PATIENCE = 60
KEY_ID, TEAM_ID, TOPIC = "KEY1234567", "TEAM123456", "com.example.shop"


def pem(key):
    encoding, form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8
    return key.private_bytes(encoding, form, serialization.NoEncryption()).decode()


@dataclass
class Request:
    path: str
    headers: dict
    body: bytes
    connection: int = 0

    @property
    def json(self):
        return json.loads(self.body)


class Service:
    """Keeps the requests to each token. `answers` has what a token's next requests get, before all are accepted."""

    def __init__(self):
        self.answers = defaultdict(list)
        self._requests = {}

    def requests(self, token):
        return self._requests.setdefault(token, queue.Queue())

    def next(self, token):
        return self.requests(token).get(timeout=PATIENCE)

    def take(self, token, request, otherwise):
        answer = self.answers[token].pop(0) if self.answers[token] else otherwise
        self.requests(token).put(request)
        return answer


class APNs(Service):
    """An answer is a status and a body, "goaway", or "silence". Like Apple, it allows one stream at first."""

    def __init__(self, tls=None):
        super().__init__()
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.topic = TOPIC
        self._tls = tls
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.url = f"https://localhost:{self.port}" if tls else f"http://127.0.0.1:{self.port}"
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        while True:
            link, (_, port) = self._listener.accept()
            threading.Thread(target=self._serve, args=(link, port), daemon=True).start()

    def _serve(self, link, number):
        with contextlib.suppress(OSError, h2.exceptions.ProtocolError), contextlib.ExitStack() as stack:
            link = stack.enter_context(self._tls.wrap_socket(link, server_side=True) if self._tls else link)
            http = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False, header_encoding="utf-8"))
            http.local_settings = Settings(client=False, initial_values={SettingCodes.MAX_CONCURRENT_STREAMS: 1})
            http.initiate_connection()
            streams = {}
            while data := link.recv(65_536):
                for event in http.receive_data(data):
                    if isinstance(event, h2.events.RequestReceived):
                        headers = dict(event.headers)
                        streams[event.stream_id] = Request(headers[":path"], headers, b"", number)
                    elif isinstance(event, h2.events.DataReceived):
                        streams[event.stream_id].body += event.data
                        http.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                    elif isinstance(event, h2.events.StreamEnded):
                        self._answer(http, event.stream_id, streams.pop(event.stream_id))
                link.sendall(http.data_to_send())

    def _answer(self, http, stream, request):
        token = request.path.removeprefix("/3/device/")
        answer = self.take(token, request, self._judge(token, request))
        if answer == "silence":
            return
        if answer == "goaway":
            http.close_connection(additional_data=b'{"reason":"Shutdown"}', last_stream_id=max(0, stream - 2))
            return
        status, body = answer
        if stream == 1:
            http.update_settings({SettingCodes.MAX_CONCURRENT_STREAMS: 8})
        headers = [(":status", str(status)), ("apns-id", request.headers.get("apns-id", "0"))]
        http.send_headers(stream, headers, end_stream=not body)
        if body:
            http.send_data(stream, json.dumps(body).encode(), end_stream=True)

    def _judge(self, token, request):
        bearer = request.headers["authorization"].removeprefix("bearer ")
        try:
            claims = jwt.decode(bearer, self.key.public_key(), ["ES256"], issuer=TEAM_ID, leeway=5)
        except jwt.InvalidTokenError:
            return 403, {"reason": "InvalidProviderToken"}
        if jwt.get_unverified_header(bearer)["kid"] != KEY_ID or claims["iat"] < time.time() - 3_600:
            return 403, {"reason": "InvalidProviderToken"}
        if not token.strip("0"):
            return 400, {"reason": "BadDeviceToken"}
        if request.headers["apns-topic"] != self.topic:
            return 400, {"reason": "TopicDisallowed"}
        return (413, {"reason": "PayloadTooLarge"}) if len(request.body) > 4_096 else (200, None)


class HTTPService(Service):
    def __init__(self):
        super().__init__()
        service = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["content-length"]))
                headers = {name.lower(): value for name, value in self.headers.items()}
                status, answer = service.handle(Request(self.path, headers, body))
                text = json.dumps(answer).encode()
                self.wfile.write(b"HTTP/1.1 %d \r\ncontent-length: %d\r\n\r\n%s" % (status, len(text), text))

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = server.server_port
        self.url = f"http://127.0.0.1:{self.port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()


def fcm_error(status, code):
    details = [{"@type": "type.googleapis.com/google.firebase.fcm.v1.FcmError", "errorCode": code}]
    return status, {"error": {"code": status, "message": "Refused.", "details": details}}


class FCM(HTTPService):
    """Also Google's token endpoint, whose requests stand under "oauth"."""

    def __init__(self):
        super().__init__()
        self.key = rsa.generate_private_key(65_537, 2_048)
        self.access_token = "first"
        self.account = {
            "type": "service_account",
            "project_id": "shop-1",
            "private_key_id": "k1",
            "private_key": pem(self.key),
            "client_email": "roost@shop-1.example",
            "token_uri": f"{self.url}/token",
        }

    def handle(self, request):
        if request.path == "/token":
            assertion = parse_qs(request.body.decode())["assertion"][0]
            try:
                audience = "https://oauth2.googleapis.com/token"
                jwt.decode(assertion, self.key.public_key(), ["RS256"], audience=audience, leeway=5)
            except jwt.InvalidTokenError:
                return 400, {"error": "invalid_grant", "error_description": "Invalid JWT Signature."}
            return self.take("oauth", request, (200, {"access_token": self.access_token, "expires_in": 3_599}))
        if request.path != "/v1/projects/shop-1/messages:send":
            return 404, {}
        if request.headers["authorization"] != f"Bearer {self.access_token}":
            return 401, {"error": {"code": 401, "status": "UNAUTHENTICATED"}}
        message = request.json["message"]
        data = message.get("data", {})
        fits = sum(len(key) + len(value.encode()) for key, value in data.items()) <= 4_096
        answer = (200, {"name": "projects/shop-1/messages/1"}) if fits else fcm_error(400, "INVALID_ARGUMENT")
        return self.take(message.get("token") or message.get("fid"), request, answer)


class Distributor(HTTPService):
    """A UnifiedPush server with one app behind it."""

    def __init__(self):
        super().__init__()
        self._key = ec.generate_private_key(ec.SECP256R1())
        form = serialization.PublicFormat.UncompressedPoint
        self._point = self._key.public_key().public_bytes(serialization.Encoding.X962, form)
        self._secret = b"sixteen bytes ok"

    def handle(self, request):
        return self.take(request.path, request, (201 if len(request.body) <= 4_096 else 413, {}))

    def subscription(self, endpoint):
        keys = {"p256dh": self._point, "auth": self._secret}
        return {"endpoint": endpoint, "keys": {k: base64.urlsafe_b64encode(v).decode() for k, v in keys.items()}}

    def decrypt(self, body):
        """RFC 8291."""
        salt, sender = body[:16], body[21:86]
        shared = self._key.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), sender))
        material = HKDF(hashes.SHA256(), 32, self._secret, b"WebPush: info\0" + self._point + sender).derive(shared)
        key, nonce = (
            HKDF(hashes.SHA256(), size, salt, b"Content-Encoding: %s\0" % name).derive(material)
            for name, size in [(b"aes128gcm", 16), (b"nonce", 12)]
        )
        return json.loads(AESGCM(key).decrypt(nonce, body[86:], None).rstrip(b"\0")[:-1])
