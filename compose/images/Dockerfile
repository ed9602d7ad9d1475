# One file for all images: etcd, haproxy, tools and patroni; where a topology needs them, the other programs, and Patroni
# or HAProxy beside one of them.
# Debian packages only. Builds with BuildKit and with the classic builder. The latter builds every stage above its
# target: so the cheap stages come first, and all of them share `base`.
ARG SUITE=trixie

FROM debian:${SUITE}-slim AS base
COPY debian/dpkg.cfg /etc/dpkg/dpkg.cfg.d/patroni-chaos
COPY debian/apt.conf /etc/apt/apt.conf.d/patroni-chaos
ENV LANG=C.UTF-8

FROM base AS etcd
RUN apt-get update \
 && apt-get install etcd-server \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin \
 && install -d -o etcd -g etcd -m 0700 /var/lib/etcd
COPY etcd/ /opt/etcd/
COPY tls/ /opt/tls/
USER etcd
CMD ["/opt/etcd/start"]

FROM base AS haproxy
RUN apt-get update \
 && apt-get install haproxy \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY haproxy/ /opt/haproxy/
COPY tls/ /opt/tls/
ENV CHAOS_HAPROXY_RW_PORT=5000 CHAOS_HAPROXY_STATS_PORT=7000 CHAOS_HAPROXY_SERVER_PORT=5432
USER haproxy
CMD ["/opt/haproxy/start"]

FROM base AS tools
RUN apt-get update \
 && apt-get install iptables procps \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY tools/ /opt/tools/
CMD ["bash"]

FROM base AS postgres-account
COPY debian/unneeded/ /tmp/unneeded/
# Creates the postgres account here. postgresql-common, which would create it, is one of the unneeded packages.
RUN groupadd --system postgres \
 && useradd --system --gid postgres --home-dir /var/lib/postgresql --shell /bin/bash postgres \
 && dpkg-deb --build /tmp/unneeded /tmp/unneeded.deb \
 && dpkg --install /tmp/unneeded.deb \
 && rm -r /tmp/unneeded /tmp/unneeded.deb

# Patroni before 3.0.2, which may come from an older release or a checkout, needs python3-six.
# Each Python package would compile its own modules with py3compile. One compileall on all cores is faster.
FROM postgres-account AS patroni
RUN apt-get update \
 && version=$(apt-cache search --names-only '^postgresql-[0-9]+$' | sed 's/^postgresql-//; s/ .*//' | sort -n | tail -1) \
 && mkdir /tmp/bin && ln -s /bin/true /tmp/bin/py3compile \
 && apt-get -o "DPkg::Path=/tmp/bin:$PATH" install s6 patroni python3-etcd python3-six "postgresql-$version" \
 && rm -r /tmp/bin \
 && python3 -m compileall -q -j 0 /usr/lib/python3/dist-packages \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin \
 && ln -s "/usr/lib/postgresql/$version/bin/"* /usr/local/bin/ \
 && ln -s "/usr/lib/postgresql/$version/bin" /usr/local/lib/postgresql-bin \
 && echo "include_if_exists '/etc/patroni/node.conf'" >> "/usr/share/postgresql/$version/postgresql.conf.sample" \
 && install -d -o postgres -g postgres -m 0755 /var/lib/postgresql /run/postgresql /etc/patroni \
 && install -d -o postgres -g postgres -m 0700 /var/lib/postgresql/data
COPY patroni/ /opt/patroni/
COPY tls/ /opt/tls/
ENV PGDATA=/var/lib/postgresql/data PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml
ENTRYPOINT ["/opt/patroni/start"]

# PgBouncer on a host of its own.
FROM postgres-account AS pgbouncer
RUN apt-get update \
 && apt-get install s6 openssl pgbouncer \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY pgbouncer/image/ /opt/pgbouncer/
COPY pgbouncer/service/ /opt/pgbouncer/service/
COPY tls/ /opt/tls/
ENTRYPOINT ["/opt/pgbouncer/start"]

# Patroni beside PgBouncer, as on a database host.
FROM patroni AS patroni-pgbouncer
RUN apt-get update \
 && apt-get install openssl pgbouncer \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY pgbouncer/image/ /opt/pgbouncer/
COPY pgbouncer/service/ /opt/patroni/service/

FROM base AS zookeeper
# Without the package `zookeeper`: it only adds scripts, and needs a desktop's Java.
RUN apt-get update \
 && apt-get install default-jre-headless libzookeeper-java \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin \
 && useradd --system --home-dir /var/lib/zookeeper --shell /bin/bash zookeeper \
 && install -d -o zookeeper -g zookeeper -m 0700 /var/lib/zookeeper
COPY zookeeper/image/ /opt/zookeeper/
USER zookeeper
CMD ["/opt/zookeeper/start"]

FROM patroni AS patroni-zookeeper
RUN apt-get update \
 && apt-get install python3-kazoo \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin

# HAProxy beside keepalived, as on a host.
FROM haproxy AS haproxy-keepalived
USER root
RUN apt-get update \
 && apt-get install iproute2 keepalived s6 \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY vip/ /opt/vip/
COPY keepalived/ /opt/keepalived/
CMD ["/opt/keepalived/haproxy/start"]

# PostgreSQL without Patroni.
FROM patroni AS subscriber
COPY subscriber/ /opt/subscriber/
ENTRYPOINT ["/opt/subscriber/start"]

# Patroni beside what the routes of topology `routes` need on its host.
FROM patroni-pgbouncer AS patroni-routes
RUN apt-get update \
 && apt-get install iproute2 iputils-arping keepalived libcap2-bin \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin \
 && chmod u+s "$(readlink -f "$(command -v ip)")" \
 && setcap cap_net_raw+ep /usr/bin/arping
COPY vip/ /opt/vip/
COPY keepalived/ /opt/keepalived/
COPY vip/service/ /opt/patroni/service/vip/
COPY keepalived/service/ /opt/patroni/service/keepalived/

# Every program of a cluster, as in the image of Patroni's own compose file. For compose/examples.
FROM patroni AS all-in-one
RUN apt-get update \
 && apt-get install etcd-server etcd-client haproxy keepalived pgbouncer openssl iproute2 python3-consul python3-kazoo \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
ENTRYPOINT []
CMD ["bash"]

# Clients with real drivers. src/scenario/clients starts them, and no compose file does.
FROM base AS client-libpq
RUN apt-get update \
 && apt-get install python3-psycopg2 \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY clients/libpq/ /opt/client/
USER nobody
CMD ["python3", "/opt/client/client.py"]

FROM base AS client-psycopg
RUN apt-get update \
 && apt-get install python3-psycopg python3-psycopg-pool \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY clients/psycopg/ /opt/client/
USER nobody
CMD ["python3", "/opt/client/client.py"]

# Each container gets the harness's own copy of `pg`, so the build needs no npm registry.
FROM base AS client-node-postgres
RUN apt-get update \
 && apt-get install nodejs \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
COPY clients/node-postgres/ /opt/client/
USER nobody
CMD ["node", "/opt/client/client.mjs"]

FROM base AS client-pgjdbc
RUN apt-get update \
 && apt-get install default-jdk-headless libpostgresql-jdbc-java libhikaricp-java libgoogle-gson-java \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
WORKDIR /usr/share/java
ENV CLASSPATH=/opt/client:postgresql.jar:HikariCP.jar:gson.jar:slf4j-api.jar:slf4j-simple.jar
COPY clients/pgjdbc/ /opt/client/
RUN javac /opt/client/Client.java
USER nobody
CMD ["java", "-Xmx48m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "Client"]

# Only Debian 11 has Consul, and a vip-manager that knows it: later ones are built without, and say `given endpoint type
# not supported`. Both are single Go binaries, so that their packages also serve other suites.
# These stages stay last: the classic builder must not need Debian 11 for any other image.
FROM base AS bullseye
COPY debian/use-bullseye /opt/
RUN /opt/use-bullseye \
 && cd /tmp \
 && apt-get download consul vip-manager \
 && for package in *.deb; do dpkg-deb --extract "$package" /bullseye; done \
 && rm -rf /tmp/* /var/lib/apt/lists/* /var/cache/apt/*.bin

FROM base AS consul
COPY --from=bullseye /bullseye/usr/bin/consul /usr/local/bin/
RUN useradd --system --home-dir /var/lib/consul --shell /bin/bash consul \
 && install -d -o consul -g consul -m 0700 /var/lib/consul
COPY consul/image/ /opt/consul/
USER consul
CMD ["/opt/consul/start"]

# Patroni beside an agent of Consul, as on a host.
FROM patroni AS patroni-consul
COPY --from=bullseye /bullseye/usr/bin/consul /bullseye/usr/bin/vip-manager /usr/local/bin/
COPY consul/agent/ /opt/patroni/service/consul/
COPY vip/ /opt/vip/
COPY vip/service/ /opt/patroni/service/vip/
COPY vip-manager/service/ /opt/patroni/service/
RUN apt-get update \
 && apt-get install iproute2 python3-consul \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin
