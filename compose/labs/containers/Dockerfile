# A host with Debian's Docker engine. It carries the images of its containers, so it needs no registry.
ARG LAB

FROM ${LAB} AS archives
COPY pack-images /tmp/
RUN /tmp/pack-images

FROM ${LAB} AS lab
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install docker.io docker-cli iptables \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/cache/apt/archives/*.deb
# A real host has neither the programs of its containers nor their users.
RUN systemctl mask patroni.service postgresql.service etcd.service \
 && sed -i '/^\(postgres\|etcd\):/d' /etc/passwd /etc/shadow \
 && rm -rf /usr/bin/patroni* /usr/bin/etcd* /usr/lib/postgresql /etc/patroni /var/lib/postgresql \
      /usr/lib/tmpfiles.d/postgresql* \
 && mv /opt/lab/boot /opt/lab/boot-host
COPY --from=archives /tmp/images/ /opt/images/
COPY host/ /opt/lab/
