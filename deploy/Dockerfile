# `make image` builds this. Its context holds the static binary, this machine's CA bundle and an empty directory.
FROM scratch

COPY ca-certificates.crt /etc/ssl/certs/
COPY --chown=65532:65532 empty /data
COPY --chown=65532:65532 empty /tmp
COPY LICENSE third-party.md /usr/share/doc/graticule/
COPY graticule /usr/bin/graticule

ENV PATH=/usr/bin \
    NEO4J_server_directories_data=/data \
    NEO4J_server_default__listen__address=0.0.0.0
USER 65532:65532
VOLUME /data
EXPOSE 7687 7474 7473 6000/udp
HEALTHCHECK --interval=10s --timeout=6s --start-period=2m CMD ["/usr/bin/graticule", "health"]
ENTRYPOINT ["/usr/bin/graticule"]
CMD ["server"]
