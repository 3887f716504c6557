#!/bin/sh
# Never starts or restarts the server: a first start fixes its cluster, and upgrades must go one server at a time.
set -e
id graticule > /dev/null 2>&1 ||
  useradd --system --user-group --home-dir /var/lib/graticule --shell /usr/sbin/nologin graticule
[ -e /etc/graticule/environment ] || install -m 600 /dev/null /etc/graticule/environment
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  sysctl --quiet --system --pattern '^net\.core\.[rw]mem_max$' || true # a container may not set them
fi
