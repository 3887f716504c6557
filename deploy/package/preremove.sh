#!/bin/sh
# Stops the server on removal (dpkg passes "remove", rpm 0) but not on upgrade. The data stays.
set -e
case $1 in
  remove | 0) if [ -d /run/systemd/system ]; then systemctl disable --now graticule.service; fi ;;
esac
