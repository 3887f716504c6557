"""Google's real provider publishes a renewed certificate in one apply. Cloud Storage is a stand-in on loopback."""

import base64
import email
import hashlib
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit

from processes import ROOT
from workspace import Workspace

MAIN = """
provider "google" {
  project                 = "dummy"
  access_token            = "dummy"
  storage_custom_endpoint = "http://127.0.0.1:PORT/storage/v1/"
}
module "machines" {
  source          = "../modules/machines"
  domain          = "graph.test"
  survive         = "none"
  regions         = { eu = { cidr = "10.1.0.0/20", primaries = 1, secondaries = 0, analytics = 0, zones = ["eu-a"] } }
  package         = "https://packages.test/graticule_1_linux_amd64.tar.gz"
  package_sha256  = sha256("package")
  cloud_functions = { eu-primary-1 = "" }
  backup          = { uri = "gs://test/backups", region = "eu", schedule = "daily", keep = 1, timeout = "1h", recipients = [] }
}
locals { servers = module.machines.servers }
"""


class Bucket(BaseHTTPRequestHandler):
    """The calls of the JSON API that the provider makes for an object."""

    def received(self):
        if self.headers["Transfer-Encoding"] != "chunked":
            return self.rfile.read(int(self.headers["Content-Length"] or 0))
        chunks = []
        while not chunks or chunks[-1]:
            chunks.append(self.rfile.read(int(self.rfile.readline(), 16)))
            self.rfile.readline()
        return b"".join(chunks)

    def handle_call(self):
        url, body, versions = urlsplit(self.path), self.received(), self.server.versions
        name = parse_qs(url.query).get("name", [unquote(url.path.rpartition("/o/")[2])])[0]
        if self.command == "POST":
            upload = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\n\n".encode() + body)
            versions.append(upload.get_payload(1).get_payload(decode=True))
        digest = hashlib.md5(versions[-1]).digest()
        answer = json.dumps({
            "bucket": "test", "name": name, "generation": str(len(versions)), "storageClass": "STANDARD",
            "contentType": "text/plain; charset=utf-8", "md5Hash": base64.b64encode(digest).decode(),
            "crc32c": base64.b64encode(digest[-4:]).decode(),  # it only has to change with the content
        }).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_POST = do_PUT = do_PATCH = handle_call  # a DELETE fails: machines must always find their script

    def do_CONNECT(self):
        """As a proxy it refuses all, so that the provider's look-up of its identity does not leave the machine."""
        self.send_error(403)


def test_one_apply_renews_the_certificate(tmp_path):
    storage = (ROOT / "terraform/modules/gcp/storage.tf").read_text()
    [resource] = re.findall(r'^resource "google_storage_bucket_object" "update".*?^}', storage, re.DOTALL | re.MULTILINE)
    resource = re.sub(r"depends_on = \[[^]]*]", "", resource).replace("google_storage_bucket.cluster.name", '"test"')
    with ThreadingHTTPServer(("127.0.0.1", 0), Bucket) as server:
        server.versions = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        (tmp_path / "main.tf").write_text(MAIN.replace("PORT", str(server.server_port)) + resource)
        tofu = Workspace("tofu", tmp_path, "renewal", tmp_path / "main.tf")
        tofu.env |= {"HTTPS_PROXY": f"http://127.0.0.1:{server.server_port}", "NO_PROXY": "", "no_proxy": ""}
        tofu("apply")
        tofu("apply", "-replace=module.machines.tls_locally_signed_cert.server")  # as a plan does in the second year
        assert tofu.plan() == {}
        server.shutdown()
    first, renewed = (re.search(rb"CERTIFICATE='(.*)'", script)[1] for script in server.versions)
    assert first != renewed
