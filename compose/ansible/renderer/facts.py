"""Stand-ins for the facts that Ansible would gather from a host."""

import ipaddress
import re

from unknowns import make_token

# Reserved for benchmarks (RFC 2544). The rules on pg_hba take these addresses for unknown.
STAND_INS = ipaddress.ip_network('198.18.0.0/15')
INTERFACE = re.compile(r'(?:\b|_)((?:eth|en[ops]|bond|wg|tailscale)\d\w*)')
SYSTEM_KEYS = 'os_family distribution distribution_version distribution_major_version distribution_release pkg_mgr'
DEBIAN = 'Debian Ubuntu 24.04 24 noble apt'
RED_HAT = 'RedHat Rocky 9.5 9 Onyx dnf'
MACHINE = {
    **dict(system='Linux', architecture='x86_64', machine='x86_64', service_mgr='systemd', virtualization_type='kvm'),
    **dict(memtotal_mb=8192, memory_mb={'real': {'total': 8192}}),
    **dict(processor_vcpus=4, processor_cores=4, processor_nproc=4, processor_count=1),
    **{
        name: make_token(name) for name in 'date_time env local mounts devices packages services selinux kernel'.split()
    },
}


def parse_address(text):
    try:
        return ipaddress.IPv4Address(text)
    except ValueError:
        return None


class Facts:
    def __init__(self, text, given):
        """`text` is all of the repository. It shows the system and the interfaces that the playbooks expect."""
        is_red_hat = re.search(r'\b(yum|dnf):', text) and not re.search(r'\bapt:', text)
        self.system = dict(zip(SYSTEM_KEYS.split(), (RED_HAT if is_red_hat else DEBIAN).split()))
        self.interfaces = sorted({'eth0', *INTERFACE.findall(text)})
        self.free = STAND_INS.hosts()
        self.given = {
            **{key.removeprefix('ansible_'): value for key, value in given.items() if key.startswith('ansible_')},
            **given.get('ansible_facts', {}),
        }

    def make(self, name, target):
        """Returns the facts of a host that Ansible reaches at `target`."""
        given = next((one for one in map(parse_address, (name, target)) if one and not one.is_loopback), None)
        address = str(given or next(self.free))
        fqdn = f'host-{name.replace(".", "-")}' if parse_address(name) else name
        ipv4 = {'address': address, 'netmask': '255.255.255.0', 'prefix': '24', 'network': make_token('network')}
        facts = {
            **MACHINE,
            **self.system,
            **{one: {'device': one, 'active': True, 'ipv4': ipv4} for one in self.interfaces},
            **dict(hostname=fqdn.split('.')[0], nodename=fqdn, fqdn=fqdn, domain=fqdn.partition('.')[2]),
            'interfaces': self.interfaces,
            'default_ipv4': {**ipv4, 'interface': 'eth0', 'alias': 'eth0'},
            'all_ipv4_addresses': [address, str(next(self.free))] if given and given.is_global else [address],
            **{key: value for key, value in self.given.items() if key != 'facts'},
        }
        return {f'ansible_{key}': value for key, value in facts.items()}
