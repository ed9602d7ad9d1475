"""Follows plays as the linear strategy would, and carries out only what sets variables or chooses tasks."""

import os
import re

from ansible._internal._templating import _jinja_plugins as plugins
from ansible._internal._templating._engine import TemplateEngine
from ansible._internal._datatag._tags import Origin
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.playbook import Playbook
from ansible.playbook.block import Block
from ansible.playbook.helpers import load_list_of_blocks
from ansible.playbook.handler import Handler
from ansible.template import trust_as_template
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

import loading
from facts import Facts
from failures import check_step, may_fail
from host_files import HostFiles, find_effect
from keywords import ACTIONS, Unread, describe_doubt, find_unread, list_parents
from loading import Loader, locate, make_gap, note_unread_variables
from repository import PROGRAM, ROOT, is_dynamic_inventory, list_files
from unknowns import TOKEN, decide, evaluate, find_unknown, join_unknowns, make_token
from variables import read_facts, read_variable_files

INCLUDES = ('include_tasks', 'include_role')
SETTERS = ('set_fact', 'include_vars', 'add_host', 'group_by', 'hostname', 'meta')
CHANGED = {'changed': True, 'failed': False}
FIRST_RESULTS = {
    'stat': {'stat': {'exists': False}},
    **dict.fromkeys('apt yum dnf package pip get_url unarchive'.split(), CHANGED),
}


class Step:
    """A task on one host, with one item of its loop.

    `doubt` names an unknown value that decides whether it runs. `guard` names one with which it runs on a new host.
    """

    def __init__(self, task, host, variables, item, loader):
        self.task, self.host, self.item, self.loader, self.doubt = task, host, item, loader, None
        self.variables, self.guard = {**variables, **item}, None
        self.templar = TemplateEngine(loader, self.variables)
        self.module, self.at = task.action.split('.')[-1], locate(task._ds)

    def read(self, *names):
        """Returns the first of these arguments that the task has."""
        return next(
            (evaluate(self.templar, self.task.args[name], name) for name in names if name in self.task.args), None
        )

    def find(self, folder, name):
        try:
            return self.loader.path_dwim_relative_stack(self.task.get_search_path(), folder, str(name))
        except AnsibleError:
            return None


def list_tasks(blocks):
    return [task for one in blocks for task in (list_tasks(one.block + one.always) if isinstance(one, Block) else [one])]


def identify_role(task):
    """Returns what tells a task's role from others, if a play applies that role only once."""
    role = task._role
    if not role or role.from_include or role._metadata.allow_duplicates or isinstance(task, Handler):
        return None
    return str(role._get_hash_dict())


def find_module_defaults(task, module):
    entries = [entry for entry in task.module_defaults or [] if isinstance(entry, dict)]
    own = [values for entry in entries for name, values in entry.items() if name.split('.')[-1] == module]
    return {key: value for one in own for key, value in (one if isinstance(one, dict) else {'_variable_params': one}).items()}


class Walk:
    def __init__(self, repository, plan, given, facts, can_fail):
        """`given` are the caller's variables. As with --extra-vars, they overrule all others, and also facts."""
        self.plan, self.loader, self.facts, self.given = plan, Loader(), Facts(repository.text, facts), given
        self.can_fail, self.step_count = can_fail, 0
        self.hosts, self.unmatched, self.including = {}, [], []
        # The results that tasks have on new hosts, and each host's last false condition, which later tasks may inherit.
        self.first_results, self.skipping = {}, {}
        # By role and host, the action after which the role's tasks may not run.
        self.role_doubts = {}

    def run(self):
        result, path = {}, self.plan['inventory'][0]
        try:
            self.load_inventory()
            for path in self.plan['roles']:
                self.walk_role(path)
            for path in self.plan['playbooks']:
                self.walk_playbook(path)
        except AnsibleError as error:
            # The message may quote a secret, so only the place is told.
            result['invalid'] = [path, 1, 1]
            while error:
                value = getattr(error, 'obj', None)
                if locate(value):
                    result['invalid'] = [*locate(value), (Origin.get_tag(value) or value).col_num or 1]
                error = error.__cause__ or error.__context__
        state, hosts = loading.state, [host.describe() for host in self.hosts.values()]
        return dict(
            result,
            hosts=hosts,
            unmatched=self.unmatched,
            gaps=state.gaps,
            used=sorted(state.used),
            vaults=sorted(state.vaults),
        )

    def load_inventory(self):
        is_source = lambda path: (
            not re.search(r'/(group|host)_vars/|/\.[^/]*$|\.(md|txt|cfg|bak|orig|retry|example)$', path)
        )
        sources = [
            p
            for one in self.plan['inventory']
            for p in (filter(is_source, list_files(one)) if os.path.isdir(one) else [one])
        ]
        dynamic = list(filter(is_dynamic_inventory, sources))
        loading.state.gaps += [make_gap('inventory', os.path.basename(path), [path, 1]) for path in dynamic]
        self.inventory = InventoryManager(self.loader, [path for path in sources if path not in dynamic])
        version = {'full': '2.19.0', 'string': '2.19.0', 'major': 2, 'minor': 19, 'revision': 0}
        self.variables = VariableManager(self.loader, self.inventory, version)
        self.variables._options_vars.update(ansible_check_mode=False, ansible_run_tags=['all'], ansible_skip_tags=[])
        self.variables._extra_vars = {key: value for key, value in self.given.items() if key != 'ansible_facts'}
        HostVars(self.inventory, self.variables, self.loader)

    def walk_playbook(self, path):
        # Only the order of playbooks that the user has named is known.
        self.playbook = '' if self.plan['is_named'] else path
        try:
            for play in Playbook.load(path, self.variables, self.loader).get_plays():
                self.loader.set_basedir(play._included_path or os.path.dirname(path))
                self.walk_play(play)
        except AnsibleError:
            if len(self.plan['playbooks']) == 1 or loading.state.repository.find_tasks(path, 'node'):
                raise
            loading.state.gaps.append(make_gap('invalid', os.path.basename(path), [path, 1]))

    def walk_role(self, role):
        """Without a playbook, the role goes to the group whose name suggests Patroni, or to all hosts."""
        self.playbook = role
        groups = [
            name
            for hint in ('patroni', 'postgres|^pg|^db|database')
            for name in self.inventory.groups
            if re.search(hint, name)
        ]
        pattern = max(groups, key=lambda name: len(self.inventory.get_hosts(name)), default='all')
        self.loader.set_basedir(role)
        self.walk_play(loading.make_play(role, pattern, self.variables, self.loader))
        for other in set(loading.state.repository.roles) - {role}:
            if PROGRAM.search(os.path.basename(other)) and not any(
                path.startswith(f'{other}/') for path in loading.state.used
            ):
                loading.state.gaps.append(make_gap('unplayed', os.path.basename(other), [f'{other}/tasks/main.yml', 1]))

    def gather_facts(self):
        targets = {}
        for name, host in self.inventory.hosts.items():
            if name not in self.hosts:
                variables = self.variables.get_vars(host=host)
                target = variables.get('ansible_host', variables.get('ansible_ssh_host', name))
                targets[name] = str(evaluate(TemplateEngine(self.loader, variables), target))
        for name, target in targets.items():
            is_forwarded = re.match(r'127\.|localhost$', target) or find_unknown(target)
            facts = self.facts.make(name, target)
            self.variables.set_host_facts(name, facts)
            if find_unknown(target):
                self.variables.set_host_variable(name, 'ansible_host', facts['ansible_default_ipv4']['address'])
            names = [*facts['ansible_all_ipv4_addresses'], facts['ansible_hostname'], name if is_forwarded else target]
            self.hosts[name] = HostFiles(name, [*names, *self.facts.list_other_addresses(facts)])
        loading.state.host_variables.clear()

    def walk_play(self, play):
        self.gather_facts()
        for prompt in play.vars_prompt or []:
            play.vars[prompt['name']] = make_token(prompt['name'])
        pattern = evaluate(TemplateEngine(self.loader, self.variables.get_vars(play=play)), play.hosts)
        hosts = self.inventory.get_hosts(pattern)
        if find_unknown(str(pattern)):
            loading.state.gaps.append(make_gap('branch', find_unknown(str(pattern)), locate(play._ds)))
        elif not hosts:
            self.unmatched += pattern if isinstance(pattern, list) else [pattern]
        self.play, self.names, self.ended, self.notified = play, [host.name for host in hosts], set(), {}
        for host in hosts if play.vars_files else []:
            self.check_vars_files(TemplateEngine(self.loader, self.variables.get_vars(play, host)))
        # Each has pairs of a role and a host.
        self.begun_roles, self.done_roles = set(), set()
        self.walk(play.compile(), dict.fromkeys(hosts))

    def flush_handlers(self):
        templar = TemplateEngine(self.loader, self.variables.get_vars(self.play)) if self.notified else None
        for handler in list_tasks(self.play.compile_roles_handlers() + self.play.handlers) if self.notified else []:
            own = str(evaluate(templar, handler.name))
            names = {own, *getattr(handler, 'listen', [])}
            is_called = lambda name: name in names or name.endswith(f' : {own}') or find_unknown(own) and name.startswith(own.split('__')[0])
            self.walk([handler], {host: doubt for (name, host), doubt in self.notified.items() if is_called(name)})
        self.notified = {}

    def check_vars_files(self, templar):
        """ansible-core passes over a missing file, which may exist where the playbook runs."""
        for entry in self.play.get_vars_files():
            names = [str(evaluate(templar, name)) for name in (entry if isinstance(entry, list) else [entry])]
            if not any(self.loader.is_file(os.path.join(folder, name)) for name in names for folder in ('', 'vars')):
                note_unread_variables(TOKEN.sub('*', names[0]), locate(entry) or locate(self.play._ds))

    def walk(self, tasks, doubts):
        """`doubts` has the hosts, each with the unknown value that decides whether it gets here, or None."""
        for task in tasks if doubts else []:
            if isinstance(task, Block):
                self.walk_block(task, doubts)
            elif task.implicit and task.args.get('_raw_params') == 'role_complete':
                self.done_roles |= {pair for pair in self.begun_roles if pair[0] == identify_role(task)}
            elif task.action.split('.')[-1] == 'meta' and task.args.get('_raw_params') == 'flush_handlers':
                self.flush_handlers()
            elif not task.implicit and 'never' not in task.tags:
                role = identify_role(task)
                is_left = lambda host: host.name not in self.ended and (role, host) not in self.done_roles
                left = {host: self.find_role_doubt(task, host) or doubt for host, doubt in doubts.items() if is_left(host)}
                self.walk_task(task, left)

    def find_role_doubt(self, task, host):
        keys = [(one._role._role_path, host) for one in list_parents(task) if one._role]
        return next((self.role_doubts[key] for key in keys if key in self.role_doubts), None)

    def walk_block(self, block, doubts):
        # A rescue that fails in its turn ends the playbook, so no cluster is left of it.
        is_rescued = block.rescue and not any(one.action.split('.')[-1] == 'fail' and one.when == block.when for one in list_tasks(block.rescue))
        before, self.can_fail = self.can_fail, self.can_fail and not is_rescued
        self.walk(block.block, doubts)
        if is_rescued:
            self.walk(block.rescue, {host: doubt or Unread('rescue') for host, doubt in doubts.items()})
        self.can_fail = before
        self.walk(block.always, doubts)

    def walk_task(self, task, doubts):
        module, included = task.action.split('.')[-1], {}
        task.args = {**find_module_defaults(task, module), **task.args}
        effect, unread = find_effect(module, task.args), find_unread(task, self.play)
        for host in list(doubts)[:1] if self.can_fail and may_fail(task, module, self.facts.shared) else []:
            for step in self.list_steps(task, host, doubts[host]):
                check_step(step)
        handlers = [task.notify] if isinstance(task.notify, str) else task.notify or []
        is_once = task.run_once is True or module == 'add_host'
        # A loop that lists all hosts in /etc/hosts tells their names after two of them.
        count = 1 if is_once else 2 if task.loop is not None and '/etc/hosts' in task.args.values() else None
        for host in list(doubts)[:count] if effect or handlers or module in INCLUDES + SETTERS else []:
            for step in self.list_steps(task, host, doubts[host] or unread):
                self.notify(step, handlers)
                if not step.doubt and identify_role(task):
                    self.begun_roles.add((identify_role(task), host))
                is_local = task._ds.get('connection') == 'local'
                delegate = 'localhost' if is_local else str(evaluate(step.templar, task.delegate_to) or host.name)
                step.targets = (
                    [delegate] if task.delegate_facts else [one.name for one in doubts] if is_once else [host.name]
                )
                if module in INCLUDES:
                    key = (
                        str(step.read('_raw_params', 'file', 'name', 'role')),
                        str(step.read('tasks_from')),
                        str(step.item),
                    )
                    included.setdefault(key, []).append(step)
                elif module in SETTERS:
                    getattr(self, module)(step)
                    loading.state.host_variables.clear()
                elif effect:
                    self.apply_effect(effect, step, delegate)
        for (name, *_), steps in included.items():
            self.include(name, steps)
        for host in doubts if task.register else []:
            result = self.find_result(task, module, host)
            self.variables.set_nonpersistent_facts(host.name, {task.register: result or make_token(task.register)})
            self.first_results[task.register] = result or FIRST_RESULTS.get(module, make_token(task.register))
        loading.state.host_variables.clear()

    def notify(self, step, handlers):
        changes = decide(step.templar, step.task.changed_when or []) if handlers else False
        for name in handlers if changes else []:
            key, doubt = (str(evaluate(step.templar, name)), step.host), step.doubt if changes is True else changes
            self.notified[key] = self.notified.get(key, doubt) and doubt

    def find_result(self, task, module, host):
        """Returns a task's result as far as the repository tells it, or None."""
        rest = lambda *keys: dict.fromkeys(keys, make_token(task.register))
        if task.loop is not None or module not in ('stat', 'tempfile'):
            return None
        if module == 'tempfile':
            return {'path': f'/tmp/ansible.{task.register}', **CHANGED}
        for step in self.list_steps(task, host, None):
            path = os.path.normpath(str(step.read('path', 'dest', 'name')))
            is_deployed = host.name in self.hosts and self.hosts[host.name].has_file(path) and not task.delegate_to
            if not step.doubt and (is_deployed or (path.startswith(ROOT) and os.path.exists(path))):
                return {'stat': {'exists': True, 'path': path, **rest('isdir', 'isreg', 'islnk', 'size', 'checksum', 'mode')}}
        return None

    def apply_effect(self, effect, step, delegate):
        step.playbook, step.doubt = self.playbook, step.doubt or find_unknown(delegate)
        name = step.host.name if find_unknown(delegate) else delegate
        files = self.hosts.get(name) or next((one for one in self.hosts.values() if name in one.addresses), None)
        # The controller's files are no host's, but its commands may reach the cluster.
        effect(files or HostFiles(name, []), step)

    def list_steps(self, task, host, doubt):
        conditions = task.when
        if any(condition is self.skipping.get(host, ...) for condition in conditions):
            return
        self.skipping.pop(host, None)
        self.step_count += 1
        variables = self.variables.get_vars(self.play, host, task, _hosts=self.names, _hosts_all=self.names)
        if self.play.serial:
            variables.update({name: make_token(name) for name in ('ansible_play_batch', 'play_hosts')})
        variables.setdefault('ansible_host', variables.get('ansible_ssh_host', host.name))
        variables.setdefault('ansible_ssh_host', variables['ansible_host'])
        variables['ansible_search_path'] = [*task.get_search_path(), self.loader.get_basedir()]
        items = self.list_items(task, TemplateEngine(self.loader, variables))
        if not isinstance(items, list):
            doubt, items = doubt or find_unknown(items) or 'loop', [make_token('item')]
        for index, value in enumerate(items):
            control, item = task.loop_control, {}
            if task.loop is not None:
                loop = dict(
                    index=index + 1, index0=index, first=index == 0, last=index == len(items) - 1, length=len(items)
                )
                item = {control.loop_var: value, control.index_var or '_index': index, 'ansible_loop': loop}
            step = Step(task, host, variables, item, self.loader)
            outcome = decide(
                step.templar, conditions, lambda false: item or task.vars or self.skipping.update({host: false})
            )
            if isinstance(outcome, str):
                step.guard = outcome
                # A guard against installing twice has let the task run once, and has not ended the play then.
                at_first = decide(TemplateEngine(self.loader, {**step.variables, **self.first_results}), conditions)
                outcome = at_first if at_first is (step.module != 'meta') else outcome
            if outcome:
                step.doubt = doubt if outcome is True else join_unknowns(outcome, doubt)
                yield step
                if step.module == 'set_fact':
                    variables.update(self.variables._nonpersistent_fact_cache[host.name])

    def list_items(self, task, templar):
        if not task.loop_with:
            return [None] if task.loop is None else evaluate(templar, task.loop)
        terms = evaluate(templar, task.loop)
        if find_unknown(terms) or (task.loop_with == 'first_found' and find_unknown(str(terms))):
            return make_token(find_unknown(str(terms)))
        options = dict(lookup_terms=terms if isinstance(terms, list) else [terms], lookup_kwargs={'wantlist': True})
        look_up = lambda: plugins._invoke_lookup(plugin_name=task.loop_with, invoked_as_with=True, **options)
        variables = {**templar.available_variables, '_look_up': plugins._DirectCall.mark(look_up)}
        return evaluate(TemplateEngine(self.loader, variables), trust_as_template('{{ _look_up() }}'))

    def include(self, name, steps):
        step = steps[0]
        # A file that includes itself retries until a task's result is right.
        if (step.at, name) in self.including:
            return
        task = step.task.copy(exclude_parent=True)
        task._parent, task.vars = step.task._parent, {**task.vars, **step.item}
        try:
            if step.module == 'include_role':
                task._role_name, task._from_files = name, evaluate(step.templar, task._from_files)
                blocks, _ = task.get_block_list(self.play, self.variables, self.loader)
            else:
                entries = self.loader.load_from_file(step.find('tasks', name) or name, trusted_as_template=True)
                blocks = load_list_of_blocks(
                    entries, self.play, task.build_parent_block(), task._role, None, False, self.variables, self.loader
                )
        except AnsibleError:
            blocks = None
        if blocks is None or find_unknown(name):
            return loading.state.gaps.append(make_gap('invalid', step.module, step.at))
        self.including.append((step.at, name))
        self.walk(blocks, {one.host: one.doubt for one in steps})
        self.including.pop()

    def set_fact(self, step):
        values = read_facts(step)
        for name in step.targets:
            self.variables.set_nonpersistent_facts(name, dict(values))

    def include_vars(self, step):
        values = read_variable_files(step)
        for name in step.targets:
            self.variables._vars_cache[name].update(values)

    def add_host(self, step):
        names, groups = ('name', 'host', 'hostname'), ('groups', 'group', 'groupname')
        values = {key: step.read(key) for key in step.task.args if key not in names + groups}
        self.join_groups(step, str(step.read(*names)), step.read(*groups) or [], values)

    def group_by(self, step):
        self.join_groups(step, step.host.name, str(step.read('key')).replace(' ', '-'), {})

    def join_groups(self, step, name, groups, values):
        step.doubt = step.doubt or find_unknown(f'{name} {groups}')
        if step.doubt:
            return loading.state.gaps.append(describe_doubt(step))
        groups = [one.strip() for one in (groups if isinstance(groups, list) else groups.split(','))]
        self.inventory.add_dynamic_host({'host_name': name, 'groups': groups, 'host_vars': values}, {})
        self.gather_facts()

    def hostname(self, step):
        name = str(step.read('name'))
        if not find_unknown(name) and step.host.name in self.hosts:
            self.hosts[step.host.name].addresses += [name, name.split('.')[0]]
            facts = {'ansible_hostname': name.split('.')[0], 'ansible_nodename': name, 'ansible_fqdn': name}
            self.variables.set_host_facts(step.host.name, facts)

    def meta(self, step):
        action = step.read('_raw_params')
        if action in ('end_host', 'end_play') and step.doubt:
            loading.state.gaps.append(describe_doubt(step))
        elif action in ('end_host', 'end_play'):
            self.ended.update(self.names if action == 'end_play' else [step.host.name])
        elif action == 'end_role' and step.task._role:
            doubt = Unread(action)
            doubt.at = step.at
            self.role_doubts[step.task._role._role_path, step.host] = doubt
        elif action not in ACTIONS:
            loading.state.gaps.append(describe_doubt(step, Unread(action)))
