# A node of Kubernetes. It carries the images of its pods, so it needs no registry. `bin/` comes from conda-forge.
ARG PATRONI

FROM ${PATRONI} AS pod
# /layers has what the other two images consist of: a pause container, and nft, which a database's image lacks.
RUN apt-get update \
 && apt-get install runit dumb-init catatonit \
 && mkdir -p /tmp/debs/partial /layers/tools /layers/pause \
 && apt-get -o Dir::Cache::archives=/tmp/debs --download-only install nftables \
 && for deb in /tmp/debs/*.deb; do dpkg-deb --extract "$deb" /layers/tools; done \
 && cp -L /usr/bin/catatonit /layers/pause/ \
 && usermod --uid 26 postgres \
 && chown -R postgres /var/lib/postgresql /run/postgresql \
 && rm -rf /tmp/* /var/lib/apt/lists/* /var/cache/apt/*.bin /opt/patroni /opt/tls /etc/patroni
COPY pod/ /opt/pod/

FROM pod AS archive
COPY pack-images /tmp/
RUN /tmp/pack-images

FROM debian:trixie-slim AS kube-lab
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      containerd containernetworking-plugins etcd-server iptables conntrack iproute2 openssl procps \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY bin/ /usr/local/bin/
RUN chmod +x /usr/local/bin/kube*
COPY --from=archive /tmp/images.tar /opt/images.tar
COPY node/ /opt/lab/
ENV KUBECONFIG=/etc/kubernetes/kubeconfig
CMD ["/opt/lab/boot"]
