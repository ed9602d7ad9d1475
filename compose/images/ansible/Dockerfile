# ansible-core, which renders a repository's templates. The renderer itself arrives with each copy of a repository.
FROM debian:trixie-slim AS ansible
ENV LANG=C.UTF-8

# Of the package `ansible`, only the collections with common filters are unpacked: all of them would take 400 MB.
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
      ansible-core python3-jmespath python3-netaddr python3-passlib \
 && cd /tmp && apt-get download ansible \
 && dpkg-deb --fsys-tarfile ansible_*.deb | tar -x -C / --wildcards --exclude '*/plugins/modules' --exclude '*/tests' \
      '*/ansible_collections/ansible/utils/*' '*/ansible_collections/ansible/netcommon/*' \
      '*/ansible_collections/community/general/*' \
 && rm -rf /tmp/* /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb
USER nobody
