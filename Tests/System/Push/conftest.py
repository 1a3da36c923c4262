import socket
import ssl
import subprocess

import pytest
from nodes import Nodes
from stand_ins import FCM, APNs, Distributor


@pytest.fixture(scope="session")
def certificate(tmp_path_factory):
    path = tmp_path_factory.mktemp("tls") / "localhost.pem"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost"
    names = ["-addext", "subjectAltName=DNS:localhost", "-out", path, "-keyout", path.with_suffix(".key")]
    subprocess.run(request.split() + names, check=True, capture_output=True)
    return path


@pytest.fixture(scope="session")
def apns(certificate):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, certificate.with_suffix(".key"))
    context.set_alpn_protocols(["h2"])
    return APNs(context)


@pytest.fixture(scope="session")
def fcm():
    return FCM()


@pytest.fixture(scope="session")
def distributor():
    return Distributor()


@pytest.fixture(scope="session")
def nodes(tmp_path_factory, certificate, apns, fcm, distributor):
    settings = {"environment": {"SSL_CERT_FILE": str(certificate)}, "allow_hosts": [f"127.0.0.1:{distributor.port}"]}
    with Nodes(tmp_path_factory.mktemp("nodes"), 3, apns, fcm, **settings) as nodes:
        nodes.start()
        yield nodes


@pytest.fixture(autouse=True)
def only_loopback(monkeypatch):
    """The vendors' libraries know the real addresses."""
    resolve = socket.getaddrinfo

    def checked(host, *arguments, **options):
        assert host in ("localhost", "127.0.0.1")
        return resolve(host, *arguments, **options)

    monkeypatch.setattr(socket, "getaddrinfo", checked)
    monkeypatch.setenv("no_proxy", "*")
