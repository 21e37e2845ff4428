"""What the client presents to daemons, and the authorities by which it verifies them."""

import codecs
import re

import grpc

from ._options import ClientOptions, Path, Tls

Metadata = tuple[tuple[str, str], ...]


class Credentials:
    """Reads its files for each use. A file that cannot be used raises ValueError, first in the constructor."""

    def __init__(self, options: ClientOptions) -> None:
        tls = options.get("tls")
        self._tls = Tls() if tls is True else tls or None
        self._token = options.get("token")
        self._token_file = options.get("token_file")
        if self._token is not None and self._token_file is not None:
            raise ValueError("both token and token_file are set; set one of them")
        self.can_change = self._token_file is not None
        self.server_name = self._tls.server_name if self._tls else None
        self.of_call()
        self.of_channel()

    def of_call(self) -> Metadata:
        token = self._token if self._token_file is None else _read("token_file", self._token_file)
        if token is None:
            return ()
        token = token.strip()
        if not token:
            raise ValueError("the token is empty; create one with `nexusd token new`")
        # The error of gRPC would quote the token.
        if wrong := re.search(r"[^ -~]", token):
            raise ValueError(f"the token has a character other than ASCII at position {wrong.end()}; copy it again")
        return (("authorization", f"Bearer {token}"),)

    def of_channel(self) -> grpc.ChannelCredentials | None:
        if self._tls is None:
            return None
        return grpc.ssl_channel_credentials(
            _read_pem("ca_file", self._tls.ca_file, "CERTIFICATE"),
            _read_pem("key_file", self._tls.key_file, "PRIVATE KEY"),
            _read_pem("cert_file", self._tls.cert_file, "CERTIFICATE"),
        )


def _read(option: str, file: Path) -> str:
    """Reads UTF-8, or UTF-16 with a byte order mark. Errors name the option: its value may be a secret by mistake."""
    try:
        with open(file, "rb") as source:
            content = source.read()
    except OSError as error:
        raise ValueError(f"{option} cannot be read ({error.strerror}); it must be the path of a file") from None
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_wide else "utf-8-sig", errors="replace")


def _read_pem(option: str, file: Path | None, kind: str) -> bytes | None:
    """Returns the blocks of a kind in a file, without the indentation that gRPC refuses."""
    if file is None:
        return None
    content = _read(option, file)
    if kind == "PRIVATE KEY" and re.search("BEGIN ENCRYPTED|4,ENCRYPTED", content):
        raise ValueError(f"{option} '{file}' has an encrypted key; write it without a password (openssl pkey)")
    blocks = re.findall(f"-----BEGIN ([A-Z0-9 ]*{kind})-----([^-]*)-----END \\1-----", content)
    if not blocks:
        raise ValueError(f"{option} '{file}' has no {kind.lower()} in PEM; convert DER or PKCS#12 with openssl")
    lines = (
        line for label, body in blocks for line in (f"-----BEGIN {label}-----", *body.split(), f"-----END {label}-----")
    )
    return "".join(f"{line}\n" for line in lines).encode()
