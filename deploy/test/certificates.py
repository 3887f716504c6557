"""A private certificate authority."""

import datetime
import ipaddress

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec


def alternative_name(name):
    return x509.IPAddress(ipaddress.ip_address(name)) if name[0].isdigit() else x509.DNSName(name)


class Authority:
    def __init__(self):
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.certificate = self.sign("authority", self.key, 86400, x509.BasicConstraints(ca=True, path_length=None))

    def sign(self, name, key, seconds, extension):
        now = datetime.datetime.now(datetime.UTC)
        subject, issuer = (x509.Name.from_rfc4514_string(f"CN={n}") for n in (name, "authority"))
        builder = x509.CertificateBuilder(
            issuer, subject, key.public_key(), x509.random_serial_number(),
            now - datetime.timedelta(minutes=1), now + datetime.timedelta(seconds=seconds),
        )
        signed = builder.add_extension(extension, critical=False).sign(self.key, hashes.SHA256())
        return signed.public_bytes(serialization.Encoding.PEM).decode()

    def issue(self, seconds=86400, names=("graph.test", "*.graph.test")):
        """Returns a value for the input `tls`."""
        key = ec.generate_private_key(ec.SECP256R1())
        pem = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        certificate = self.sign("server", key, seconds, x509.SubjectAlternativeName(map(alternative_name, names)))
        return {"certificate": certificate, "private_key": pem.decode(), "ca": self.certificate}
