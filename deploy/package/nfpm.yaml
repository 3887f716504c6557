# Read by scripts/dist, in the directory where it staged one platform's files.
name: graticule
arch: ${GOARCH}
version: ${VERSION}
section: database
maintainer: Graticule maintainers
description: Geo-distributed graph database for Neo4j drivers and Cypher
license: Apache-2.0
recommends: [ca-certificates]
umask: 0o022
rpm: { buildhost: localhost }
contents:
  - { src: graticule, dst: /usr/bin/graticule }
  - { src: graticule.service, dst: /usr/lib/systemd/system/graticule.service }
  - { src: graticule.conf, dst: /etc/graticule/graticule.conf, type: config|noreplace }
  - { src: 60-graticule.conf, dst: /usr/lib/sysctl.d/60-graticule.conf }
  - { src: LICENSE, dst: /usr/share/doc/graticule/LICENSE }
  - { src: third-party.md, dst: /usr/share/doc/graticule/third-party.md }
scripts:
  postinstall: postinstall.sh
  preremove: preremove.sh
