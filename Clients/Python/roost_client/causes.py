"""Messages that name the cause of a failed connection or of an unusable token."""

import errno
import socket
import ssl

import aiohttp

from .errors import SignedOut


def cause_of(error: BaseException) -> str:
    """Says why a request or a socket has failed. It quotes no request, whose headers or URL may hold a secret."""
    if isinstance(error, aiohttp.ClientConnectorCertificateError):
        reason = getattr(error.certificate_error, "verify_message", error.certificate_error)
        return f"its certificate is not trusted ({reason}): check the host, or name its CA in SSL_CERT_FILE"
    match error.os_error if isinstance(error, aiohttp.ClientConnectorError) else error:
        case ssl.SSLError(reason="WRONG_VERSION_NUMBER" | "RECORD_LAYER_FAILURE" | "PACKET_LENGTH_TOO_LONG"):
            return "it does not speak TLS: try http://"
        case socket.gaierror():
            return "its host is unknown"
        case OSError(errno=errno.ECONNREFUSED):
            return "the connection was refused"
        case aiohttp.ServerDisconnectedError() | ConnectionResetError() | OSError(errno=errno.ECONNRESET):
            return "it closed the connection: check http:// or https://"
        case aiohttp.WSServerHandshakeError(status=status):
            return f"HTTP status {status} in place of a WebSocket"
        case aiohttp.ContentTypeError():
            return "its response is not JSON: check the URL"
        case TimeoutError():
            return "no response in time"
    return str(error) or type(error).__name__


def check_token(token: object) -> None:
    """Raises `SignedOut` if no header can carry the token. The message never quotes it, because it is a secret."""
    if not isinstance(token, str):
        raise SignedOut(f"the token must be a string, but its type is {type(token).__name__}")
    if not token.strip():
        raise SignedOut("the token is empty")
    if "\r" in token or "\n" in token:
        raise SignedOut("the token contains a line break: strip it")
    if not all("!" <= character <= "~" for character in token.strip()):
        raise SignedOut('the token contains a space or a character outside ASCII: pass it without "Bearer"')
