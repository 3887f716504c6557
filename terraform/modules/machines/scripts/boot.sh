# shellcheck shell=bash
# Starts the timer that keeps this machine at the state Terraform published. Terraform prepends the variables.
# Everything that can fail is left to the timer, which tries again.
set -euo pipefail

install -d -m 700 /var/lib/graticule-update
base64 -d <<< "$CLOUD_FUNCTIONS" > /var/lib/graticule-update/cloud.sh

cat > /var/lib/graticule-update/poll.sh << END
set -euo pipefail
cd /var/lib/graticule-update
. ./cloud.sh
fetch servers/$NAME.sh update.sh.new
mv update.sh.new update.sh
exec bash update.sh update
END

cat > /etc/systemd/system/graticule-update.service << END
[Unit]
Description=Apply Graticule's package and configuration
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
User=root
TimeoutStartSec=30min
ExecStart=/bin/bash /var/lib/graticule-update/poll.sh
END

cat > /etc/systemd/system/graticule-update.timer << END
[Timer]
OnActiveSec=1
OnUnitInactiveSec=30
AccuracySec=1

[Install]
WantedBy=timers.target
END

systemctl daemon-reload
systemctl enable --now graticule-update.timer
