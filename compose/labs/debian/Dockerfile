# A database host as Debian makes it: systemd, sshd, and the packages and units of Patroni, PostgreSQL, etcd and HAProxy.
FROM debian:trixie-slim AS lab
ENV LANG=C.UTF-8 container=docker

# `unneeded` stands in for PostgreSQL's JIT compiler and the locales, which would double the image.
# Each Python package would compile its own modules with py3compile. One compileall on all cores is faster.
COPY packages/ /
RUN dpkg-deb --build /opt/unneeded /opt/unneeded.deb \
 && dpkg --install /opt/unneeded.deb \
 && mkdir /tmp/bin && ln -s /bin/true /tmp/bin/py3compile \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get -o "DPkg::Path=/tmp/bin:$PATH" install \
      systemd systemd-sysv dbus openssh-server sudo nftables iproute2 procps \
      patroni python3-etcd postgresql etcd-server etcd-client haproxy \
 && python3 -m compileall -q -j 0 /usr/lib/python3/dist-packages \
 && rm -rf /opt/unneeded* /tmp/* /var/lib/apt/lists/* /var/cache/apt/*.bin /etc/ssh/ssh_host_*

# The masked units would act on the kernel, the devices or the disk that the container shares with its machine.
RUN systemctl mask getty.target console-getty.service systemd-sysctl.service systemd-binfmt.service \
      proc-sys-fs-binfmt_misc.automount systemd-modules-load.service kmod-static-nodes.service dev-hugepages.mount \
      sys-fs-fuse-connections.mount sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount \
      systemd-pstore.service systemd-random-seed.service systemd-remount-fs.service systemd-firstboot.service \
      fstrim.timer apt-daily.timer apt-daily-upgrade.timer \
 && rm -f /etc/machine-id /var/lib/dbus/machine-id \
 && useradd --create-home --shell /bin/bash --password '*' admin \
 && echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin \
 && chmod 0440 /etc/sudoers.d/admin
COPY host/ /opt/lab/
STOPSIGNAL SIGRTMIN+3
CMD ["/opt/lab/boot"]
