"""Stand-ins for the facts that Ansible would gather from a host."""

import ipaddress
import re

import unknowns
from unknowns import make_token

# Reserved for benchmarks (RFC 2544). The rules on pg_hba take these addresses for unknown.
STAND_INS = ipaddress.ip_network('198.18.0.0/15')
INTERFACE = re.compile(r'(?:\b|_)((?:eth|en[ops]|bond|wg|tailscale)\d\w*)')
SYSTEM_KEYS = 'distribution os_family distribution_major_version distribution_version distribution_release pkg_mgr'
USUAL_SYSTEMS = ('Ubuntu Debian 24 24.04 noble apt', 'Debian Debian 12 12.8 bookworm apt', 'Rocky RedHat 9 9.5 Onyx dnf')
# Each of these is tried if the repository has the word before it.
FURTHER_SYSTEMS = {
    r'jammy|\b22\b': 'Ubuntu Debian 22 22.04 jammy apt',
    r'focal|\b20\b': 'Ubuntu Debian 20 20.04 focal apt',
    r'trixie|\b13\b': 'Debian Debian 13 13.1 trixie apt',
    r'bullseye|\b11\b': 'Debian Debian 11 11.11 bullseye apt',
    r'\b8\b|el8': 'Rocky RedHat 8 8.10 Obsidian dnf',
    r'\b10\b|el10': 'Rocky RedHat 10 10.0 Quartz dnf',
    r'centos|\b7\b': 'CentOS RedHat 7 7.9 Core yum',
    r'alma': 'AlmaLinux RedHat 9 9.5 Serval dnf',
    r'oracle': 'OracleLinux RedHat 9 9.5 NA dnf',
    r'distribution\W+(in\W+)?redhat': 'RedHat RedHat 9 9.5 Plow dnf',
    r'amazon': 'Amazon RedHat 2023 2023 NA dnf',
    r'fedora': 'Fedora RedHat 41 41 NA dnf',
    r'suse|sles': 'SLES Suse 15 15.6 NA zypper',
}
UNKNOWN_FACTS = (
    'date_time env local mounts devices packages services selinux kernel lsb fips apparmor python dns processor '
    'swaptotal_mb memfree_mb default_ipv6 all_ipv6_addresses virtualization_role'
)


def size_machine(megabytes, cores):
    processors = dict.fromkeys(('processor_vcpus', 'processor_cores', 'processor_nproc'), cores)
    return dict(memtotal_mb=megabytes, memory_mb={'real': {'total': megabytes}}, **processors)


MACHINE = {
    **dict(system='Linux', architecture='x86_64', machine='x86_64', service_mgr='systemd', virtualization_type='kvm'),
    **dict(size_machine(8192, 4), processor_count=1),
    **{name: make_token(name) for name in UNKNOWN_FACTS.split()},
}
OTHER_MACHINES = (
    size_machine(1024, 1),
    size_machine(512 * 1024, 128),
    dict(architecture='aarch64', machine='aarch64'),
    dict(virtualization_type='lxc'),
)


def list_given(variables):
    """Returns the facts among the caller's variables, by their short names."""
    prefixed = {key.removeprefix('ansible_'): value for key, value in variables.items() if key.startswith('ansible_')}
    return {**prefixed.pop('facts', {}), **prefixed}


def list_systems(repository, given):
    """Returns the facts of each operating system that the hosts may have."""
    names = [path.rpartition('/')[2] for path in repository.files if re.search('/(vars|tasks)/', path)]
    signs = '\n'.join([*re.findall(r'.*(?:distribution|os_family).*', repository.text), *names]).replace('_1', '-1')
    stated = {key: str(value) for key, value in given.items() if key in SYSTEM_KEYS.split()}
    further = [one for sign, one in FURTHER_SYSTEMS.items() if re.search(sign, f'{signs} {stated}', re.I)]
    # Any other system that a condition names is a family of its own.
    named = set(re.findall(r'''(?:distribution|os_family)['"\] ]*(?:==|in)[ (\[]*['"]([A-Z]\w+)''', signs))
    further += [f'{name} {name} 1 1.0 NA unknown' for name in sorted(named) if name not in str([USUAL_SYSTEMS, further])]
    systems = [dict(zip(SYSTEM_KEYS.split(), one.split())) for one in (*USUAL_SYSTEMS, *further)]
    count_matches = lambda system: len(stated.items() & system.items())
    return [{**one, **stated} for one in systems if count_matches(one) == max(map(count_matches, systems))]


def parse_address(text):
    try:
        return ipaddress.IPv4Address(text)
    except ValueError:
        return None


class Facts:
    def __init__(self, text, shared):
        """`text` is all of the repository, which shows the interfaces that it expects. Every host has `shared`."""
        self.shared, self.free = shared, STAND_INS.hosts()
        self.reads_addresses = bool(re.search(r'default_ipv4|all_ipv4_addresses|[.\'"]ipv4\b', text))
        self.interfaces = sorted({'eth0', *INTERFACE.findall(text)})
        unknowns.state.stand_ins = set()

    def list_other_addresses(self, facts):
        """Returns a stand-in for a host's own address, if its facts only repeat the address of the inventory."""
        is_open = self.reads_addresses and not any(parse_address(one) in STAND_INS for one in facts['ansible_all_ipv4_addresses'])
        return [str(next(self.free))] if is_open and 'default_ipv4' not in self.shared else []

    def make(self, name, target):
        """Returns the facts of a host that Ansible reaches at `target`."""
        given = next((one for one in map(parse_address, (name, target)) if one and not one.is_loopback), None)
        address = str(given or next(self.free))
        fqdn = f'host-{name.replace(".", "-")}' if parse_address(name) else name
        unknowns.state.stand_ins |= {address, fqdn} - {str(given), name}
        ipv4 = {'address': address, 'netmask': '255.255.255.0', 'prefix': '24', 'network': make_token('network')}
        facts = {
            **{one: {'device': one, 'active': True, 'ipv4': ipv4} for one in self.interfaces},
            **dict(hostname=fqdn.split('.')[0], nodename=fqdn, fqdn=fqdn, domain=fqdn.partition('.')[2]),
            'interfaces': self.interfaces,
            'default_ipv4': {**ipv4, 'interface': 'eth0', 'alias': 'eth0'},
            'all_ipv4_addresses': [address, str(next(self.free))] if given and given.is_global else [address],
            **self.shared,
        }
        return {f'ansible_{key}': value for key, value in facts.items()}
