# shellcheck shell=bash disable=SC1091,SC2153
# Brings this machine to one revision of package and configuration, or takes a backup. Terraform prepends the variables.
#
# A healthy server restarts only while it holds the lock object and all primaries are caught up. It keeps the lock
# until it has caught up again. The lock never expires, so a bad revision stops after one server, and that server
# takes the next revision unconditionally. Certificates need no restart, so they wait for nothing.
set -euo pipefail
cd /var/lib/graticule-update
. ./cloud.sh

lock=locks/restart
loopback=127.0.0.1:7474
read -ra secondaries <<< "$SECONDARIES"

digest() { sha256sum | cut -d ' ' -f 1; }

holds() { [ -f "$1" ] && [ "$(< "$1")" = "$2" ]; }

among() { [[ " $2 " == *" $1 "* ]]; }

health() { graticule health --ca-file trusted.crt "$@"; }

# report publishes the status that `graticule rollout` shows (docs/format/rollout.md), if it has changed.
report() {
  local status
  status=$(printf '%s\n' "script=$script" "revision=$(cat active 2> /dev/null)" \
    "version=$(graticule version 2> /dev/null | cut -d ' ' -f 2)" "waiting=${waiting//$'\n'/ }") || true
  if holds reported "$status"; then return; fi
  printf '%s\nsince=%s\n' "$status" "$(date -u +%FT%TZ)" > status
  rm -f reported
  delete_object "status/$NAME" &> /dev/null || true
  create_object "status/$NAME" status && echo "$status" > reported
}

# await WHAT COMMAND...: ends this run unless the command succeeds. The timer tries again.
await() {
  local output
  output=$("${@:2}" 2>&1) && return
  waiting="$1: $(tail -n 1 <<< "$output")"
  echo "waiting for $waiting" >&2
  exit 1
}

# fetch_secret NAME FILE: a secret store can lag behind the script, or be ahead of it.
fetch_secret() {
  local value
  waiting="the secret store to hold this revision's $1"
  value=$(secret "$1")
  among "$1:$(printf %s "$value" | digest)" "$SECRET_HASHES" || { echo "waiting for $waiting" >&2 && exit 1; }
  printf '%s\n' "$value" > "$2"
}

mount_volume() {
  if mountpoint -q /var/lib/graticule; then return; fi
  waiting="the volume $DEVICE"
  [ -e "$DEVICE" ] || { echo "waiting for $waiting" >&2 && exit 1; }
  # Format only a volume that was read successfully and has no signature of any kind.
  local signatures
  signatures=$(wipefs --no-act "$DEVICE")
  [ -n "$signatures" ] || mkfs.ext4 -q "$DEVICE"
  mkdir -p /var/lib/graticule
  grep -q ' /var/lib/graticule ' /etc/fstab || echo "$DEVICE /var/lib/graticule ext4 noatime,nofail 0 2" >> /etc/fstab
  mount /var/lib/graticule
}

# publish FILE...: moves files into /etc/graticule, each in one step.
publish() {
  local file
  id graticule &> /dev/null || useradd --system --user-group --home-dir /var/lib/graticule --shell /sbin/nologin graticule
  install -d -m 750 -g graticule /etc/graticule
  for file; do
    install -m 640 -g graticule "$file" /etc/graticule/.new
    mv /etc/graticule/.new "/etc/graticule/${file##*/}"
  done
}

# All servers take a certificate within a minute, so one that no client would accept must not be installed.
verify_certificate() {
  command -v openssl > /dev/null || return 0
  local verdict
  verdict=$(openssl verify -partial_chain -CAfile tls/ca.crt -untrusted tls/public.crt -verify_hostname "$HOST" tls/public.crt 2>&1) ||
    { grep -m 1 lookup <<< "$verdict" || echo "$verdict"; return 1; }
  [ "$(openssl x509 -in tls/public.crt -noout -pubkey)" = "$(openssl pkey -in tls/tls-key -passin pass: -pubout)" ] ||
    { echo "the private key belongs to another certificate" && return 1; }
}

install_certificate() {
  mkdir -p tls
  base64 -d <<< "$CERTIFICATE" > tls/public.crt
  base64 -d <<< "$CA" > tls/ca.crt
  # The key is compared too: a run may have ended between the files.
  if [ -s trusted.crt ] && holds /etc/graticule/public.crt "$(< tls/public.crt)" && holds /etc/graticule/ca.crt "$(< tls/ca.crt)" &&
    among "tls-key:$(printf %s "$(< /etc/graticule/tls-key)" | digest)" "$SECRET_HASHES"; then return; fi
  fetch_secret tls-key tls/tls-key
  await "a certificate that is valid for $HOST" verify_certificate
  # While the authority changes, the other servers have either certificate.
  { cat tls/ca.crt && echo && if [ -f /etc/graticule/ca.crt ]; then cat /etc/graticule/ca.crt; fi; } > trusted.crt
  publish tls/tls-key tls/ca.crt tls/public.crt
}

# stage downloads and verifies everything while the server is still running.
stage() {
  if holds staged/revision "$REVISION"; then return; fi
  rm -rf staged
  mkdir -p staged/etc
  waiting="a package with the SHA-256 $PACKAGE_HASH at ${PACKAGE%%\?*}"
  case $PACKAGE in
    *://*) curl --fail --silent --show-error --location --speed-limit 1 --speed-time 90 --output staged/package.tar.gz "$PACKAGE" ;;
    *) fetch "$PACKAGE" staged/package.tar.gz ;;
  esac
  sha256sum --check --quiet <<< "$PACKAGE_HASH  staged/package.tar.gz"
  tar -xzf staged/package.tar.gz -C staged
  await "a package that runs here" staged/graticule version
  for file in $FILES; do base64 -d <<< "${file#*:}" > "staged/etc/${file%%:*}"; done
  for file in cluster-secret accepted-secret; do fetch_secret "$file" "staged/etc/$file"; done
  if [[ $SECRET_HASHES == *ldap-password:* ]]; then
    fetch_secret ldap-password staged/etc/ldap-password
    sed -i 1d staged/etc/ldap-password # the salt
  fi
  if [[ $SECRET_HASHES == *backup-identity:* ]]; then fetch_secret backup-identity staged/etc/backup-identity; fi
  fetch_secret environment staged/environment
  cat staged/environment >> staged/etc/environment
  echo "$REVISION" > staged/revision
}

# With no secret in common with the others, a restarted server would be shut out.
shares_a_secret() {
  [ "$SERVERS" = "$NAME" ] || grep -qsxFf <(cat staged/etc/*-secret) /etc/graticule/*-secret ||
    { echo "set accepted_secret to the one in use, which is in /etc/graticule/cluster-secret" && return 1; }
}

# The cluster refuses the data of a server that it has dropped. That server must not start, nor take the lock.
is_not_dropped() {
  if [ -d /var/lib/graticule/data ] && fetch "dropped/$NAME" mark 2> /dev/null; then
    echo "the cluster has dropped it; put it back into removed_servers, and take it out of regions before you add it again"
    return 1
  fi
}

activate() {
  waiting="its restart"
  report || true
  secret auth > staged/etc/auth
  # What can fill the disk comes first, so that it fails while the installed revision is whole.
  install -m 755 staged/graticule /usr/bin/graticule.new || { rm -f /usr/bin/graticule.new && exit 1; }
  # From here on the machine has no revision, or a return to the previous one would find nothing to do.
  if [ -f active ]; then echo partial > active; fi
  publish staged/etc/*
  for file in ldap-password backup-identity provider-ca.crt; do [ -f "staged/etc/$file" ] || rm -f "/etc/graticule/$file"; done
  mv /usr/bin/graticule.new /usr/bin/graticule
  install -m 644 staged/graticule.service /etc/systemd/system
  # QUIC between regions needs larger buffers than Linux allows by default.
  mkdir -p /etc/sysctl.d
  printf 'net.core.%s_max = 7500000\n' rmem wmem > /etc/sysctl.d/60-graticule.conf
  sysctl --quiet --system --pattern '^net\.core\.[rw]mem_max$' || true
  if [ ! -d /var/lib/graticule/data ]; then
    # The mark of an earlier server of this name must not let a plan delete this one.
    if fetch "dropped/$NAME" mark 2> /dev/null; then delete_object "dropped/$NAME"; fi
    # The default database is placed at bootstrap, so give the secondaries time to be there.
    if [ "$KIND" = primary ] && [ -n "$SECONDARIES" ]; then health --live --wait 3m "${secondaries[@]}" || true; fi
  fi
  systemctl daemon-reload
  systemctl enable graticule.service
  touch unsettled
  systemctl restart graticule.service
  echo "$REVISION" > active
}

lock_holder() { fetch "$lock" holder && cat holder; }

acquire_lock() {
  waiting="the object $lock"
  echo "$NAME" > name
  touch locking
  create_object "$lock" name 2> lock.error && return
  local holder
  holder=$(lock_holder) || { cat lock.error >&2 && exit 1; }
  if [ "$holder" = "$NAME" ]; then return; fi
  # Only one machine frees the lock of a server that is gone; a second could delete the next holder's.
  if { ! among "$holder" "$SERVERS" || among "$holder" "$REMOVED"; } && [ "${PRIMARIES%% *}" = "$SELF" ]; then
    delete_object "$lock"
  fi
  waiting="$holder to finish its restart"
  echo "waiting for $waiting" && exit 0
}

release_lock() {
  local holder
  waiting="the object $lock"
  if holder=$(lock_holder 2> lock.error); then
    if [ "$holder" = "$NAME" ]; then delete_object "$lock"; fi
  elif ! grep -qE '404|matched no objects' lock.error; then
    cat lock.error >&2 && exit 1
  fi
  rm -f locking
}

# replicated [URL]: a primary that is being removed counts for as long as it is ready.
replicated() {
  local server servers
  read -ra servers <<< "$PRIMARIES $*"
  for server in $LEAVING_PRIMARIES; do
    if health "$server" &> /dev/null; then servers+=("$server"); fi
  done
  health --replicated --wait 20s "${servers[@]}"
}

# needs_repair tells whether the server is down, or has never been healthy since its last restart. Then the check before
# a restart would include the very fault that the new revision may repair. The probe is plain HTTP on loopback, so that
# a DNS or certificate problem cannot make all servers skip the lock at once.
needs_repair() {
  graticule health --wait 15s "$loopback" || return 0
  # The script of 0.2.0 left no mark but a missing file.
  if [ -f unsettled ] || { [ ! -f settled ] && [ "$(lock_holder 2> /dev/null)" = "$NAME" ]; }; then
    replicated "$SELF" || return 0
  fi
  rm -f unsettled
  return 1
}

# drop_servers runs on every primary that stays. It deallocates and drops the servers in removed_servers, and those that
# an apply has destroyed. The mark under dropped/ is what lets the next plan delete a primary's volume.
drop_servers() {
  if [ "$KIND" != primary ] || [ ! -f active ] || holds servers.script "$script"; then return; fi
  local name names output
  removal=''
  read -ra names <<< "$REMOVED"
  for name in $(if [ -f servers ]; then cat servers; fi); do among "$name" "$SERVERS" || names+=("$name"); done
  if [ ${#names[@]} -gt 0 ] && ! output=$(graticule decommission --address "$loopback" --auth-file <(secret auth) --wait 20s \
    --missing-ok --max-primaries "$MAX_PRIMARIES" --max-secondaries "$MAX_SECONDARIES" "${names[@]}" 2>&1); then
    removal="the removal of ${names[*]}: $(tail -n 1 <<< "$output")"
    echo "waiting for $removal" >&2
    return
  fi
  echo "$NAME" > name
  for name in $REMOVED; do create_object "dropped/$name" name 2> /dev/null || fetch "dropped/$name" mark; done
  echo "$SERVERS" > servers
  echo "$script" > servers.script
}

# leave is all that a server in removed_servers still does.
leave() {
  if holds left "$script"; then return; fi
  release_lock
  systemctl disable --now graticule-backup.timer 2> /dev/null || true
  rm -f schedule
  waiting="the other servers to deallocate and drop it"
  fetch "dropped/$NAME" mark 2> /dev/null || exit 0
  if [ -f active ]; then systemctl disable --now graticule.service; fi
  rm -f active
  echo "$script" > left
}

schedule_backups() {
  if holds schedule "$BACKUP_SCHEDULE $BACKUP_TIMEOUT"; then return; fi
  waiting="its backup timer"
  printf '[Service]\nType=oneshot\nUser=root\nTimeoutStartSec=%s\nEnvironmentFile=%s\nExecStart=/bin/bash %s backup\n' \
    "$BACKUP_TIMEOUT" /etc/graticule/environment "$PWD/update.sh" > /etc/systemd/system/graticule-backup.service
  printf '[Timer]\nOnCalendar=%s\n\n[Install]\nWantedBy=timers.target\n' \
    "${BACKUP_SCHEDULE:-daily}" > /etc/systemd/system/graticule-backup.timer
  systemctl daemon-reload
  systemctl disable --now graticule-backup.timer
  if [ -n "$BACKUP_SCHEDULE" ]; then systemctl enable --now graticule-backup.timer; fi
  echo "$BACKUP_SCHEDULE $BACKUP_TIMEOUT" > schedule
}

converge() {
  drop_servers
  if ! holds active "$REVISION"; then
    mount_volume
    await "an empty volume" is_not_dropped
    stage
    if [ -f active ] && ! needs_repair; then
      await "a cluster secret in common with the running servers" shares_a_secret
      acquire_lock
      await "all primaries to be caught up before its restart" replicated
    fi
    activate
  fi
  if [ -f unsettled ] || ! holds settled "$REVISION"; then
    await "itself and all primaries to be caught up after its restart" replicated "$SELF"
    release_lock
    echo "$REVISION" > settled
    rm -f unsettled
  fi
  if [ -f locking ]; then release_lock; fi # the revision that it waited with was taken back
  drop_servers
  schedule_backups
}

update() {
  script=$(digest < update.sh) removal='' waiting="its certificate"
  trap 'report || true' EXIT
  install_certificate
  if among "$NAME" "$REMOVED"; then leave; else converge; fi
  waiting=$removal
}

backup() {
  local probe=()
  if [[ $(graticule health --help) == *--quorum* ]]; then probe=(--quorum); fi # 0.2.0 lacks it
  for server in $BACKUP_ORDER; do
    if [ "$server" = "$SELF" ]; then break; fi
    if health "${probe[@]}" "$server" &> /dev/null; then echo "$server takes the backup" && return; fi
  done
  graticule backup --all --from "$SELF" --ca-file trusted.crt --auth-file <(secret auth) \
    --to-path "$BACKUP_URI" --keep "$BACKUP_KEEP" ${BACKUP_RECIPIENTS:+"--recipient=$BACKUP_RECIPIENTS"}
}

case $1 in
  update) update ;;
  backup) backup ;;
esac
