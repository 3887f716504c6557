# shellcheck shell=bash disable=SC1091,SC2153
# Brings this machine to one revision of package and configuration, or takes a backup. Terraform prepends the variables.
#
# A running server restarts only while it holds the lock object and all primaries are caught up. It keeps the lock
# until it has caught up again. The lock never expires, so a bad revision stops after one server.
set -euo pipefail
cd /var/lib/graticule-update
. ./cloud.sh

lock=locks/restart
read -ra primaries <<< "$PRIMARIES"
read -ra secondaries <<< "$SECONDARIES"

at_revision() { [ -f "$1" ] && [ "$(< "$1")" = "$REVISION" ]; }

health() { graticule health --ca-file trusted.crt "$@"; }

mount_volume() {
  if mountpoint -q /var/lib/graticule; then return; fi
  [ -e "$DEVICE" ] || { echo "waiting for the volume $DEVICE" >&2 && exit 1; }
  # Format only a volume that was read successfully and has no signature of any kind.
  local signatures
  signatures=$(wipefs --no-act "$DEVICE")
  [ -n "$signatures" ] || mkfs.ext4 -q "$DEVICE"
  mkdir -p /var/lib/graticule
  grep -q ' /var/lib/graticule ' /etc/fstab || echo "$DEVICE /var/lib/graticule ext4 noatime,nofail 0 2" >> /etc/fstab
  mount /var/lib/graticule
}

# stage downloads and verifies everything while the server is still running.
stage() {
  if at_revision staged/revision; then return; fi
  rm -rf staged
  mkdir -p staged/etc
  fetch "$PACKAGE" staged/package.tar.gz
  sha256sum --check --quiet <<< "$PACKAGE_HASH  staged/package.tar.gz"
  tar -xzf staged/package.tar.gz -C staged
  staged/graticule version
  for file in $FILES; do base64 -d <<< "${file#*:}" > "staged/etc/${file%%:*}"; done
  # While the authority changes, the other servers have either certificate.
  { cat staged/etc/ca.crt && echo && if [ -f /etc/graticule/ca.crt ]; then cat /etc/graticule/ca.crt; fi; } > trusted.crt
  echo "$REVISION" > staged/revision
}

activate() {
  for file in auth cluster-secret tls-key; do secret "$file" > "staged/etc/$file"; done
  id graticule &> /dev/null || useradd --system --user-group --home-dir /var/lib/graticule --shell /sbin/nologin graticule
  install -d -m 750 -g graticule /etc/graticule
  install -m 640 -g graticule staged/etc/* /etc/graticule
  install -m 755 staged/graticule /usr/bin/graticule
  install -m 644 staged/graticule.service /etc/systemd/system
  # The default database is placed at bootstrap, so give the secondaries time to be there.
  if [ "$KIND" = primary ] && [ ! -d /var/lib/graticule/data ] && [ -n "$SECONDARIES" ]; then
    health --live --wait 3m "${secondaries[@]}" || true
  fi
  systemctl daemon-reload
  systemctl enable graticule.service
  systemctl restart graticule.service
  echo "$REVISION" > active
}

lock_holder() { fetch "$lock" holder && cat holder; }

acquire_lock() {
  echo "$NAME" > name
  create_object "$lock" name 2> lock.error && return
  local holder
  holder=$(lock_holder) || { cat lock.error >&2 && exit 1; }
  [ "$holder" = "$NAME" ] || { echo "waiting for $holder to finish its restart" && exit 0; }
}

release_lock() {
  local holder
  if holder=$(lock_holder 2> lock.error); then
    if [ "$holder" = "$NAME" ]; then delete_object "$lock"; fi
  elif ! grep -qE '404|matched no objects' lock.error; then
    cat lock.error >&2 && exit 1
  fi
}

schedule_backups() {
  if [ -f schedule ] && [ "$(< schedule)" = "$BACKUP_SCHEDULE" ]; then return; fi
  printf '[Service]\nType=oneshot\nUser=root\nEnvironmentFile=/etc/graticule/environment\nExecStart=/bin/bash %s backup\n' \
    "$PWD/update.sh" > /etc/systemd/system/graticule-backup.service
  printf '[Timer]\nOnCalendar=%s\n\n[Install]\nWantedBy=timers.target\n' \
    "${BACKUP_SCHEDULE:-daily}" > /etc/systemd/system/graticule-backup.timer
  systemctl daemon-reload
  systemctl disable --now graticule-backup.timer
  if [ -n "$BACKUP_SCHEDULE" ]; then systemctl enable --now graticule-backup.timer; fi
  echo "$BACKUP_SCHEDULE" > schedule
}

update() {
  if ! at_revision active; then
    rm -f settled
    mount_volume
    stage
    # A server that is not ready serves no quorum, and this revision may be what repairs it. The probe is plain
    # HTTP on loopback, so that a DNS or certificate problem cannot make all servers skip the lock at once.
    if [ -f active ] && graticule health --wait 15s 127.0.0.1:7474; then
      acquire_lock
      health --replicated --wait 20s "${primaries[@]}"
    fi
    activate
  fi
  if ! at_revision settled; then
    health --replicated --wait 20s "${primaries[@]}" "$SELF"
    release_lock
    echo "$REVISION" > settled
  fi
  schedule_backups
}

backup() {
  for server in $BACKUP_ORDER; do
    if [ "$server" = "$SELF" ]; then break; fi
    if health "$server" &> /dev/null; then echo "$server takes the backup" && return; fi
  done
  graticule backup --all --from "$SELF" --ca-file trusted.crt --auth-file <(secret auth) \
    --to-path "$BACKUP_URI" --keep "$BACKUP_KEEP"
}

case $1 in
  update) update ;;
  backup) backup ;;
esac
