"""Identity providers under a private authority, OpenLDAP and an OIDC issuer, and keys for backups."""

import base64
import contextlib
import functools
import http.server
import json
import ssl
import threading
import time

from certificates import Authority
from clients import connect, rows
from cryptography.hazmat.primitives.asymmetric import ed25519
from hosts import GATEWAY
from processes import BINARY, background, eventually, run

BASE = "dc=example,dc=com"
LDAP_USER, LDAP_PASSWORD, SEARCH_PASSWORD = "grace", "her password", "it's $a \"search\" password"
# Only the system account can find a user.
SLAPD = f"""include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile server.crt
TLSCertificateKeyFile server.key
database mdb
suffix "{BASE}"
directory .
access to attrs=userPassword by anonymous auth by * none
access to * by dn.exact="uid=search,{BASE}" read by * none
"""
ACCOUNT = f"\ndn: uid={{0}},{BASE}\nobjectClass: account\nobjectClass: simpleSecurityObject\nuserPassword: {{1}}\n"


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Providers(contextlib.ExitStack):
    def __init__(self, directory):
        super().__init__()
        directory.mkdir()
        tls = Authority().issue(names=[GATEWAY])
        (directory / "server.crt").write_text(tls["certificate"])
        (directory / "server.key").write_text(tls["private_key"])
        self.ca, self.key = tls["ca"], ed25519.Ed25519PrivateKey.generate()
        self.start_directory(directory)
        self.start_issuer(directory)
        self.settings = {f"dbms.security.{name}": value for name, value in {
            "authentication_providers": "oidc-corp,ldap,native",
            "authorization_providers": "oidc-corp,ldap,native",
            "oidc.corp.issuer": self.issuer,
            "oidc.corp.jwks_uri": f"{self.issuer}/keys.json",
            "oidc.corp.audience": "graticule",
            "oidc.corp.claims.groups": "groups",
            "ldap.host": f"ldaps://{GATEWAY}:636",
            "ldap.authentication.user_dn_template": f"uid={{0}},{BASE}",
            "ldap.authorization.use_system_account": "true",
            "ldap.authorization.system_username": f"uid=search,{BASE}",
            "ldap.authorization.user_search_base": BASE,
        }.items()}

    def start_directory(self, directory):
        (directory / "slapd.conf").write_text(SLAPD)
        accounts = ACCOUNT.format("search", SEARCH_PASSWORD) + ACCOUNT.format(LDAP_USER, LDAP_PASSWORD)
        run("slapadd", "-f", "slapd.conf", input=f"dn: {BASE}\nobjectClass: domain\n{accounts}", cwd=directory)
        command = ["slapd", "-d", "stats", "-f", "slapd.conf", "-h", f"ldaps://{GATEWAY}:636"]
        self.enter_context(background(directory / "slapd.log", *command))
        eventually(lambda: run("ss", "-Hltn", "sport = 636"))

    def start_issuer(self, directory):
        key = {"kty": "OKP", "crv": "Ed25519", "kid": "1", "x": encode(self.key.public_key().public_bytes_raw())}
        (directory / "public").mkdir()
        (directory / "public/keys.json").write_text(json.dumps({"keys": [key]}))
        files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=directory / "public")
        server = self.enter_context(http.server.ThreadingHTTPServer((GATEWAY, 0), files))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(directory / "server.crt", directory / "server.key")
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)
        self.issuer = f"https://{GATEWAY}:{server.server_port}"

    def token(self, seconds=3600):
        """Returns a token of the administrator ada."""
        claims = {"iss": self.issuer, "aud": "graticule", "sub": "ada", "groups": ["admin"]}
        parts = [{"alg": "EdDSA", "kid": "1"}, claims | {"exp": int(time.time()) + seconds}]
        signed = ".".join(encode(json.dumps(part).encode()) for part in parts)
        return f"{signed}.{encode(self.key.sign(signed.encode()))}"


def sign_on_inputs(providers):
    return {"settings": providers.settings, "ldap_password": SEARCH_PASSWORD, "provider_ca": providers.ca}


def whoami(uri, providers, ca=None):
    """Logs in with each provider, and returns the names."""
    names = []
    for login in ({"token": providers.token()}, {"user": LDAP_USER, "password": LDAP_PASSWORD}):
        with connect(uri, ca=ca, **login) as driver:
            names += rows(driver, "SHOW CURRENT USER YIELD user")[0]
    return names


def backup_key(directory):
    """Returns a key file and its public key."""
    file = directory / "backup.key"
    return file, run(BINARY, "backup", "keygen", file).strip()
