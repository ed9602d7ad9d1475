"""Finds playbooks, roles and inventories, and chooses those that install a cluster."""

import configparser
import functools
import os
import re
from os.path import basename, dirname, join, normpath

import yaml

ROOT = '/repository'
PROGRAM = re.compile(r'patroni|haproxy|pgbouncer|etcd|keepalived|vip.manager|pgpool|pgcat|pgdog|odyssey', re.I)
NODE_FILE = re.compile(r'^ *(restapi|bootstrap):|PATRONI_SCOPE', re.M)
PLAY = re.compile(r'^[ -]+\{? *(hosts|(ansible\.builtin\.)?import_playbook|include) *:', re.M)
ENTRY_NAME = re.compile(r'site|main|deploy|install|playbook|provision|setup|bootstrap|^all\b')
MAINTENANCE_NAME = re.compile(
    r'remove|uninstall|destroy|delete|clean|purge|teardown|reset|upgrade|update|rollback|switchover|failover|restore'
    r'|backup|recover|pitr|migrat|reinit|(^|[\W_])(rm|scale|stop|test|add.?(pg)?(node|replica|balancer))[\W_]'
)
TEST_FOLDER = re.compile(r'/(molecule|tests?)/')
DRAFT_NAME = re.compile(r'example|sample|\.(dist|bak|old|orig|j2|t[fm]?t?pl|template)$')
# The settings of ansible.cfg that change variables, each with the values that do not.
USUAL_SETTINGS = {
    'hash_behaviour': '|replace',
    'private_role_vars': '|false|no|0',
    'playbook_vars_root': '|top',
    'precedence': '',
    'vars_plugins_enabled': r'|(ansible\.builtin\.)?host_group_vars',
}
WRITERS = ('template', 'copy', 'blockinfile', 'lineinfile', 'replace', 'ini_file')


@functools.cache
def read_text(path, newline=None):
    try:
        with open(path, encoding='utf-8-sig', errors='replace', newline=newline) as file:
            return file.read()
    except OSError:
        return ''


@functools.cache
def read_yaml(path):
    try:
        return yaml.load(read_text(path), yaml.CBaseLoader)
    except yaml.YAMLError:
        return None


def list_files(folder):
    return sorted(join(parent, name) for parent, _, names in os.walk(folder) for name in names)


def find_nearest(path, others):
    depths = {other: os.path.commonpath([path, other]).count('/') for other in others}
    return [other for other in others if depths[other] == max(depths.values())]


def is_dynamic_inventory(path):
    return bool(re.search(r'\A#!|^plugin *:', read_text(path), re.M))


def is_inventory(path):
    text = read_text(path)
    if re.search(
        r'/((group|host)_vars|defaults|vars|templates|files|tasks)/[^/]*$|\.(md|cfg|tf|sh|json|sql|svg|html|[jt]sx?|go)$',
        path,
    ):
        return False
    if re.search(r'^ +(hosts|children):', text, re.M) and isinstance(read_yaml(path), dict):
        groups = [group for group in read_yaml(path).values() if group]
        return all(isinstance(group, dict) and set(group) <= {'hosts', 'children', 'vars'} for group in groups)
    lines = re.sub(r'(?m)^\[.*:vars\].*(\n(?!\[).*)*|(^|\s)[#;].*', '', text).split('\n')
    hosts = [line.strip() for line in lines if line.strip() and not line.lstrip().startswith('[')]
    has_sign = re.search(r'^\[[\w:-]+\]|\sansible_\w+=', text, re.M)
    return bool(has_sign and hosts) and all(re.fullmatch(r'[\w.:\[\]-]+(\s+\w+=.*)?', line) for line in hosts)


def list_mappings(value):
    if isinstance(value, dict):
        yield value
    for child in value.values() if isinstance(value, dict) else value if isinstance(value, list) else []:
        yield from list_mappings(child)


class Repository:
    def __init__(self):
        self.files = list_files(ROOT)
        self.yaml_files = [path for path in self.files if path.endswith(('.yml', '.yaml'))]
        self.roles = [
            dirname(dirname(p)) for p in self.yaml_files if re.search(r'/(tasks|defaults|meta)/main\.\w+$', p)
        ]
        self.playbooks = [path for path in self.yaml_files if self.is_playbook(path)]
        self.inventories = [path for path in self.files if is_inventory(path)]
        self.node_files = [path for path in self.files if NODE_FILE.search(read_text(path))]
        self.text = '\n'.join(read_text(p) for p in self.files if p.endswith(('.yml', '.yaml', '.j2')) or '_vars/' in p)
        self.text += '\n'.join(map(read_text, self.inventories))

    def is_playbook(self, path):
        if not PLAY.search(read_text(path)) or any(path.startswith(f'{role}/tasks/') for role in self.roles):
            return False
        if read_yaml(path) is None:
            return bool(re.search(r'^- (hosts|name):', read_text(path), re.M)) and '/templates/' not in path
        plays = read_yaml(path) if isinstance(read_yaml(path), list) else []
        return any(isinstance(play, dict) and any(PLAY.match(f' {key}:') for key in play) for play in plays)

    def find_role(self, name, near):
        """Returns the role of this name that lies nearest. A collection's role counts only in that collection."""
        *collection, short = name.split('.') if re.fullmatch(r'\w+\.\w+\.\w+', name) else [basename(name.rstrip('/'))]
        found = [role for role in self.roles if basename(role) == short]
        if collection:
            manifests = [p for p in self.files if re.search(r'/(galaxy[.\w]*|MANIFEST\.json)$', p)]
            homes = [dirname(p) for p in manifests if all(word in read_text(p) for word in collection)]
            found = [role for role in found if dirname(dirname(role)) in homes]
        return next(iter(find_nearest(near, found)), None)

    def read_settings(self, playbook):
        """Returns plain values of the nearest ansible.cfg above a playbook, and its path."""
        above = [p for p in self.files if basename(p) == 'ansible.cfg' and playbook.startswith(dirname(p) + '/')]
        path = max(above, key=len, default='')
        parser = configparser.RawConfigParser(strict=False, allow_no_value=True, inline_comment_prefixes=(';', '#'))
        try:
            parser.read_string(read_text(path))
        except configparser.Error:
            pass
        read = lambda key: parser.get('defaults', key, fallback='') or ''
        split = lambda key: [normpath(join(dirname(path), p.strip())) for p in re.split('[:,]', read(key)) if p]
        unread = [key for key, usual in USUAL_SETTINGS.items() if not re.fullmatch(usual, read(key).strip(), re.I)]
        return {'path': path, 'inventory': split('inventory'), 'roles': split('roles_path'), 'unread': unread}

    @functools.cache
    def list_references(self, path):
        """Returns the files of tasks and plays that a file may include, and the names of roles that are missing."""
        found = []
        for key, value in (item for mapping in list_mappings(read_yaml(path)) for item in mapping.items()):
            key = key.split('.')[-1]
            for one in value if isinstance(value, list) else [value]:
                name = one.get('role') or one.get('name') or one.get('file') if isinstance(one, dict) else one
                if not isinstance(name, str) or not name.strip():
                    continue
                if key in ('roles', 'dependencies', 'include_role', 'import_role'):
                    role = self.find_role(name.removeprefix('name=').split()[0], path)
                    found += list_files(f'{role}/tasks') + list_files(f'{role}/meta') if role else [name]
                elif key in ('include', 'include_tasks', 'import_tasks', 'import_playbook'):
                    exact = normpath(join(dirname(path), name))
                    alike = [p for p in self.yaml_files if basename(p) in basename(name).split()]
                    found += [exact] if exact in alike else find_nearest(path, alike)
        return found

    @functools.cache
    def find_reach(self, playbook):
        reached = [playbook]
        for path in reached:
            reached += set(self.list_references(path)) - set(reached)
        return set(reached)

    @functools.cache
    def classify(self, path):
        """Returns 'node' for tasks that may write Patroni's file, and 'program' for those about any program."""
        if not path.startswith(ROOT):
            return PROGRAM.search(path) and 'program'
        tasks = [str(m) for m in list_mappings(read_yaml(path)) if any(key.split('.')[-1] in WRITERS for key in m)]
        text = read_text(path) if read_yaml(path) is None else '\n'.join(tasks)
        names = [re.escape(basename(p)) for p in find_nearest(path, self.node_files)]
        role = path.rpartition('/tasks/')[0]
        is_in_role = role in self.roles and any(
            p.startswith((f'{role}/templates/', f'{role}/files/')) for p in self.node_files
        )
        writes = re.search(r"(template|copy|blockinfile)'?:", text)
        if writes and (is_in_role or re.search('|'.join([r'patroni\.ya?ml|restapi:', *names]), text)):
            return 'node'
        changes = re.search(r'edit-config|PATCH|sed -i|pg_hba|postgresql_set|(?i:alter system)', read_text(path))
        return (changes or PROGRAM.search(text)) and 'program'

    def find_tasks(self, playbook, *kinds):
        return {path for path in self.find_reach(playbook) if self.classify(path) in kinds}

    def find_inventories(self, playbook):
        """Returns each inventory that a playbook may be meant for, as a list of sources."""
        configured = [path for path in self.read_settings(playbook)['inventory'] if os.path.exists(path)]
        if configured:
            return [configured]
        is_test = lambda path: TEST_FOLDER.search(
            re.sub(r'/(inv|env)\w*/tests?', '', path[len(os.path.commonpath([path, playbook])) :])
        )
        found = [path for path in self.inventories if not DRAFT_NAME.search(basename(path)) and not is_test(path)]
        is_part = lambda path: re.search(r'/inventor\w+/[^/]+/[^/]+$', path)
        return [[one] for one in sorted({dirname(p) if is_part(p) else p for p in find_nearest(playbook, found)})]

    def make_plans(self, named, inventory):
        """Returns each way to install a cluster: playbooks in their order, or bare roles, with an inventory."""
        sequences = [(named[0], named)] if named else self.choose_playbooks()
        plans = [
            {'playbooks': playbooks, 'roles': [], 'inventory': sources}
            for main, playbooks in sequences
            for sources in ([inventory] if inventory else self.find_inventories(main) or [[]])
        ]
        bare = [role for role in sorted(set(self.roles)) if 'node' in map(self.classify, list_files(f'{role}/tasks'))]
        return plans or [{'playbooks': [], 'roles': [role], 'inventory': inventory} for role in bare]

    def choose_playbooks(self):
        """Returns each playbook that installs Patroni in its own way, in sequence with those for other programs."""
        top = len(os.path.commonpath(self.playbooks + self.roles or ['/']))
        real = [path for path in self.playbooks if not TEST_FOLDER.search(path[top:])]
        usual = [path for path in real if not MAINTENANCE_NAME.search(basename(path))]
        usual = usual if any(self.find_tasks(path, 'node') for path in usual) else real
        outer = [path for path in usual if not any(path in self.find_reach(other) for other in usual if other != path)]
        writers = {path: tasks for path in outer if (tasks := self.find_tasks(path, 'node'))}
        entries = [path for path in writers if ENTRY_NAME.search(basename(path))]
        work = {path: self.find_tasks(path, 'node', 'program') for path in outer}
        is_lesser = lambda path, other: (
            writers[path] <= writers[other]
            and (
                (path not in entries and other in entries)
                or (work[path] < work[other] and (path in entries) == (other in entries))
            )
        )
        mains = [path for path in writers if not any(is_lesser(path, other) for other in writers)]
        sequences = []
        for main in mains:
            # Numbered playbooks are the steps of one installation.
            steps = [path for path in mains if basename(path)[0].isdigit() and dirname(path) == dirname(main)]
            if main in steps[1:]:
                continue
            chosen, covered = list(steps) if main in steps else [main], set(work[main])
            for path in sorted(set(outer) - set(writers), key=lambda one: (-len(work[one]), one)):
                is_beside = main in find_nearest(path, mains) and self.find_inventories(path) == self.find_inventories(
                    main
                )
                if is_beside and work[path] - covered:
                    chosen.append(path)
                    covered |= work[path]
            sequences.append((main, sorted(chosen) if main in steps else chosen))
        return sequences
