"""Makes ansible-core load plays without the repository's code, and without the modules and roles that are missing."""

import os
import re

import ansible.utils.vars

# A boolean has no origin, so its key must be that of the definition that wins. Other modules import this by name.
ansible.utils.vars.combine_vars = lambda low, high, merge=None: (
    {**high, **low, **high} if low and high else dict(low or high)
)

from ansible import constants
from ansible._internal._datatag._tags import Origin
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.mod_args import ModuleArgsParser
from ansible.playbook import block, helpers
from ansible.playbook.base import FieldAttributeBase
from ansible.playbook.play import Play
from ansible.playbook.role import Role
from ansible.playbook.role.definition import RoleDefinition
from ansible.plugins import loader as plugins
from ansible.utils.collection_loader._collection_finder import _AnsibleCollectionFinder
from ansible.vars.hostvars import HostVars

from repository import PROGRAM, ROOT, read_text

REMOVED_KEYWORDS = ('sudo', 'sudo_user', 'su', 'su_user', 'always_run', 'static')
EMPTY_ROLE = '/tmp/missing-role'
# The only task of that role. It notes on which hosts a missing role runs.
MISSING_ROLE = 'missing_role'


class State:
    def reset(self, repository, plan):
        self.repository, self.gaps, self.used, self.vaults = repository, [], set(), set()
        self.has_hidden_variables, self.missing_roles, self.host_variables = False, {}, {}
        settings = repository.read_settings((plan['playbooks'] or plan['roles'])[0])
        constants.DEFAULT_ROLES_PATH = settings['roles']
        self.gaps += [make_gap('setting', name, [settings['path'], 1]) for name in settings['unread']]
        for path in repository.files:
            if re.search(r'/vars_plugins/(?!_)[^/]+\.py$', path):
                self.gaps.append(make_gap('plugin', os.path.basename(path), [path, 1]))
            if re.search(r'/(group|host)_vars\b', path) and not os.path.exists(path):
                self.gaps.append(make_gap('missing', os.path.basename(path), [path, 1]))


state = State()


def make_gap(cause, name, at):
    """A gap is something that may change the cluster, and that was not read. rendering.ts lists the causes."""
    return {'cause': cause, 'name': str(name), 'at': at}


def note_unread_variables(path, at):
    """A file that is encrypted or absent may set anything, unless its name says that it holds secrets."""
    name = os.path.basename(path)
    state.has_hidden_variables = True
    if re.search('vault|secret|password|credential', name):
        state.vaults.add(at[0])
    elif make_gap('missing', name, at) not in state.gaps:
        state.gaps.append(make_gap('missing', name, at))


def locate(value):
    origin = value if isinstance(value, Origin) else Origin.get_tag(value)
    return [origin.path, origin.line_num or 1] if origin and (origin.path or '').startswith(ROOT) else None


def wrap(owner, name):
    """Replaces a function by the decorated one, which gets the original as its first argument."""

    def decorate(replacement):
        original = getattr(owner, name)
        function = lambda *args, **kwargs: replacement(original, *args, **kwargs)
        setattr(owner, name, staticmethod(function) if isinstance(vars(owner).get(name), staticmethod) else function)

    return decorate


plugins.PluginLoader.add_directory = lambda *args, **kwargs: None
_AnsibleCollectionFinder.set_playbook_paths = lambda *args: None
plugins.init_plugin_loader()
# A user may name hosts.yml.example.
type(plugins.inventory_loader.get('yaml')).verify_file = lambda self, path: True
os.makedirs(f'{EMPTY_ROLE}/tasks', exist_ok=True)
with open(f'{EMPTY_ROLE}/tasks/main.yml', 'w') as tasks:
    tasks.write(f'- {MISSING_ROLE}:')


class Loader(DataLoader):
    def load_from_file(self, file_name, cache='all', unsafe=False, **options):
        path = self.path_dwim(file_name)
        if path.startswith(ROOT):
            state.used.add(path)
        if read_text(path).startswith('$ANSIBLE_VAULT'):
            note_unread_variables(path, [path, 1])
            return {}
        is_shared = unsafe or bool(re.search(r'/(defaults|vars)/[^/]+$', path))
        # Parsing again is quicker than the deep copy that ansible-core would make.
        data = super().load_from_file(file_name, 'all' if is_shared else 'none', True, **options)
        for play in data if path in state.repository.playbooks and isinstance(data, list) else []:
            modernise(play, 'import_playbook')
        return data


def modernise(entry, include):
    """Rewrites the keywords of a play or a task that only older releases of Ansible know."""
    for key in list(entry) if isinstance(entry, dict) else []:
        if key in REMOVED_KEYWORDS:
            del entry[key]
        elif key in ('include', 'ansible.builtin.include'):
            entry[include] = entry.pop(key)


@wrap(ModuleArgsParser, 'parse')
def accept_any_module(parse, self, skip_action_validation=False):
    return parse(self, skip_action_validation=True)


@wrap(helpers, 'load_list_of_tasks')
def load_each_task(load, entries, *args, **kwargs):
    tasks = []
    for entry in entries:
        modernise(entry, 'include_tasks')
        try:
            tasks += load([entry], *args, **kwargs)
        except AnsibleError:
            if PROGRAM.search(str(entry)) or re.search(r'(include|import)_|template', str(entry)):
                state.gaps.append(make_gap('invalid', 'task', locate(entry)))
    return tasks


block.load_list_of_tasks = helpers.load_list_of_tasks


@wrap(RoleDefinition, '_load_role_path')
def find_role(load, self, name):
    try:
        found = load(self, name)
    except AnsibleError:
        found = name, state.repository.find_role(name, os.path.abspath(self._loader.get_basedir()))
    # A submodule that is not checked out is an empty folder, which the copy lacks.
    if not found[1] and (PROGRAM.search(name) or '{{' in name):
        state.gaps.append(make_gap('missing', name, locate(name)))
    elif not found[1]:
        state.missing_roles[found[0]] = locate(name)
    return found[0], found[1] or EMPTY_ROLE


@wrap(FieldAttributeBase, '_load_module_defaults')
def accept_any_defaults(load, self, name, value):
    return value if isinstance(value, list) or value is None else [value]


@wrap(HostVars, 'raw_get')
def remember_host(compute, self, name):
    """ansible-core merges a host's variables anew at each use of `hostvars`. plays.py clears them at each change."""
    if name not in state.host_variables:
        state.host_variables[name] = compute(self, name)
    return state.host_variables[name]


@wrap(Role, 'get_default_vars')
def remember_defaults(compute, self, dep_chain=None):
    """ansible-core merges the defaults of every role anew for each task and host."""
    known, key = vars(self).setdefault('_known_defaults', {}), tuple(map(id, dep_chain or []))
    if key not in known:
        known[key] = compute(self, dep_chain)
    return known[key]


def make_play(role, hosts, variables, loader):
    return Play.load({'hosts': hosts, 'roles': [role]}, variable_manager=variables, loader=loader)
