"""What `make dist` builds."""

from clients import connect, write_and_read
from hosts import Host
from processes import PASSWORD, ROOT, eventually, run


def test_checksums_and_rpm(package):
    assert run("sha256sum", "--check", "SHA256SUMS", cwd=package.parent).count("OK") == 3
    assert "/usr/bin/graticule" in run("rpm", "-qlp", *package.parent.glob("*.rpm")).split()


def test_the_same_commit_builds_the_same_files(package, tmp_path):
    platform = "linux/" + package.name.removesuffix(".tar.gz").rsplit("_", 1)[1]
    run(ROOT / "scripts/dist", env={"VERSION": "0.0.1", "PLATFORMS": platform, "DIST": str(tmp_path)}, umask=0o077)
    assert (tmp_path / "SHA256SUMS").read_text() == (package.parent / "SHA256SUMS").read_text()


def test_make_install(tmp_path):
    run("make", "-C", ROOT, "install", f"PREFIX={tmp_path}")
    assert run(ROOT / "scripts/version").strip() in run(tmp_path / "bin/graticule", "version")


def test_installed_deb(network, package, tmp_path):
    with Host(network, tmp_path / "host", "deb.test") as host:
        host.shell(f"dpkg -i {package.parent}/*.deb")
        assert "rmem_max" in host.shell("cat /usr/lib/sysctl.d/60-graticule.conf")
        assert "graticule 0.0.1 " in host.shell("graticule version")
        assert "graticule" not in host.shell("systemd-analyze verify graticule.service 2>&1")

        host.shell(f"""
            echo NEO4J_AUTH=neo4j/{PASSWORD} > /etc/graticule/environment
            echo server.default_listen_address=0.0.0.0 >> /etc/graticule/graticule.conf
            systemctl start graticule.service
            graticule health --wait 2m -d neo4j -u neo4j -p {PASSWORD}
        """)
        with connect(f"bolt://{host.address}") as driver:
            write_and_read(driver)

        host.shell(f"""
            mount -t tmpfs hidden {ROOT}
            mount -t tmpfs tmpfs /tmp
            runuser -u graticule -- graticule demo --bolt-port 8687 --http-port 8474 --cluster-port 8000 &> /var/demo &
        """)
        eventually(lambda: "Ctrl-C" in host.shell("cat /var/demo"))
        shell = f"graticule shell -a neo4j://localhost:8687 -u neo4j -p {PASSWORD}"
        assert "42" in host.shell(f"{shell} 'CREATE (n {{a: 6 * 7}}) RETURN n.a'")
        host.shell("dpkg -r graticule; test ! -e /usr/bin/graticule; test -d /var/lib/graticule/data")
