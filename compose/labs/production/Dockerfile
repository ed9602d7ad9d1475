# The Debian host, with the pooler and the virtual IP that installers add for production.
ARG LAB
FROM ${LAB} AS lab
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install pgbouncer keepalived \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin \
 && cd /opt/lab && mv configure configure-debian && mv is-ready is-ready-debian
COPY host/ /opt/lab/
