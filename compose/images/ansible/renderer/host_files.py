"""The files that tasks would put on a host, and the tasks that may change them in ways that are not read."""

import fnmatch
import json
import os
import re
import shlex

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.template import Templar

import loading
from edits import apply_edit
from keywords import DELIMITERS, Unread, describe_doubt
from loading import MISSING_ROLE, locate, make_gap
from repository import PROGRAM, ROOT, list_files, read_text
from templates import render
from unknowns import TOKEN, evaluate, find_unknown

COMMANDS = ('shell', 'command', 'raw', 'script', 'expect')
READERS = ('stat', 'slurp', 'fetch', 'find', 'wait_for', 'acl', 'mount', 'include_vars', 'set_fact', 'archive')
NO_CONFIGURATION = re.compile(r'\.(sql|html|js|css|svg|md|repo|list|crt|pem|key)$|/(logrotate\.d|grafana|dashboards)/')
SETTINGS_CHANGE = re.compile(
    r'edit-config|patronictl\b.*\spause\b|(PATCH|PUT)\b[\s\S]*/config\b|/config\b[\s\S]*(PATCH|PUT)\b|pg_createconfig_patroni'
    r'|(?i:(alter\s+(system|(database|role|user)\s+\S+)\s+(re)?set|postgresql_(set|alter_system))\b.*(synchronous_|fsync|wal_|full_page|standby))'
)
# Each group has the words of a command among which the written path is.
WRITE = re.compile(
    r'>\s*([^\s;|&]+)|\btee\s([^|;&<\n]*)|\b(?:(?:sed|perl|yq)\b(?=.*\s-(?:\w*i|-in))|crudini|patch\s)(.*)'
    r'|\b(?:cp|mv|ln|install|rsync)\s[^|;&\n]*\s([^\s|;&]+)|\s-[oO]\s+(\S+)'
)
PACKAGED = re.compile(r'/etc/(haproxy|pgbouncer|etcd|keepalived|default)/')


def find_effect(module, args):
    """Returns the method that stands for a task, if the task can matter. Most cannot, and need no variables."""
    text = f'{module} {args}'
    if module == MISSING_ROLE:
        return HostFiles.note_role
    if module in ('template', 'copy'):
        return HostFiles.deploy
    if module == 'file' and args.get('state') == 'directory':
        return HostFiles.make_folder
    if module == 'file':
        return HostFiles.link_or_remove if args.get('state') in ('absent', 'link') else None
    if module in ('service', 'systemd', 'systemd_service'):
        return HostFiles.set_service
    if (
        module in COMMANDS
        or module == 'uri'
        or SETTINGS_CHANGE.search(text)
        or re.search('docker|podman|patroni|_set$|_alter_system$|^postgresql_query$', module)
    ):
        return HostFiles.run_command
    if module in READERS:
        return None
    if re.search(r"'(path|dest|destfile|src)':|^\w+infile|^replace", text):
        return HostFiles.edit
    return HostFiles.note_arguments if PROGRAM.search(text) and module not in ('debug', 'fail', 'assert') else None


class HostFiles:
    def __init__(self, name, addresses):
        self.name, self.addresses = name, addresses
        self.files, self.services, self.host_lines, self.folders = {}, {}, [], set()
        self.removed, self.gaps = set(), []

    def describe(self):
        return {
            'name': self.name,
            'addresses': self.addresses,
            'files': [{**file, 'deployedAt': TOKEN.sub(r'{{ \1 }}', path)} for path, file in self.files.items()],
            'services': self.services,
            'gaps': self.gaps,
            'hostsFile': '\n'.join([self.files.get('/etc/hosts', {}).get('text', ''), *self.host_lines]),
        }

    def has_file(self, path):
        file = self.files.get(path, {})
        return 'text' in file and not file['gaps']

    def note_role(self, step):
        name = step.task._role._role_name
        if name in loading.state.missing_roles:
            self.gaps.append(make_gap('role', name, loading.state.missing_roles[name]))

    def note(self, path, gap):
        before = self.files.get(os.path.normpath(path), {'gaps': []})
        self.files[os.path.normpath(path)] = {**before, 'gaps': [*before['gaps'], gap]}

    def note_arguments(self, step):
        """A module that is not known may change each file that it is given."""
        for path in {str(step.read(key)) for key in step.task.args} & self.files.keys():
            self.note(path, make_gap('edit', step.module, step.at))

    def put(self, path, file, step):
        path = os.path.normpath(path)
        before, force = self.files.get(path, {}), step.read('force')
        is_kept = force is not None and not find_unknown(force) and not boolean(force, strict=False)
        # What is there already shows that the host is not new to this task.
        doubt = step.doubt or ('text' in before and (step.guard or find_unknown(force)))
        if 'text' in before and (is_kept or (doubt and before['text'] == file.get('text'))):
            return
        self.files[path] = {**file, 'playbook': step.playbook}
        if doubt:
            self.note(path, describe_doubt(step, doubt))
        elif is_kept and PACKAGED.match(path) and path not in self.removed:
            self.note(path, make_gap('kept', 'force', step.at))
        elif before.get('playbook', step.playbook) != step.playbook and before.get('text') != file.get('text'):
            self.note(path, make_gap('edit', os.path.basename(step.playbook), step.at))

    def deploy(self, step):
        dest, name = str(step.read('dest')), str(step.read('src'))
        if NO_CONFIGURATION.search(dest):
            return
        if 'content' in step.task.args:
            return self.put(dest, render_content(step), step)
        is_remote = boolean(step.read('remote_src'), strict=False)
        source = None if is_remote else step.find('templates' if step.module == 'template' else 'files', name)
        if source and source.startswith(ROOT) and os.path.isdir(source):
            for path in list_files(source):
                below = os.path.relpath(path, source if name.endswith('/') else os.path.dirname(source))
                if not NO_CONFIGURATION.search(os.path.join(dest, below)):
                    self.put(os.path.join(dest, below), read_file(step, path), step)
            return
        # Packages make these folders.
        is_usual = dest.endswith(('.d', '/systemd/system', '/bin')) or PROGRAM.fullmatch(dest.removeprefix('/etc/'))
        if is_usual or dest.endswith('/') or dest in self.folders:
            dest = os.path.join(dest, os.path.basename(name))
        self.put(dest, self.files[name] if is_remote and name in self.files else read_file(step, source), step)

    def make_folder(self, step):
        self.folders.add(os.path.normpath(str(step.read('path', 'dest', 'name'))))

    def link_or_remove(self, step):
        path = os.path.normpath(str(step.read('path', 'dest', 'name')))
        if step.read('state') == 'link':
            if step.read('src') in self.files:
                self.put(path, self.files[step.read('src')], step)
            return
        self.removed.add(path)
        for one in [one for one in self.files if one == path or one.startswith(f'{path}/')]:
            if step.doubt or self.files[one].get('playbook', step.playbook) != step.playbook:
                self.note(one, make_gap('edit', step.module, step.at))
            else:
                del self.files[one]

    def set_service(self, step):
        name, state = str(step.read('name')).removesuffix('.service'), step.read('state')
        enabled = step.read('enabled')
        if state in ('started', 'restarted') or boolean(enabled, strict=False):
            self.services[name] = {'runs': True, 'at': step.at}
        elif state == 'stopped' and enabled is not None and not step.doubt:
            self.services[name] = {'runs': False, 'at': step.at}

    def edit(self, step):
        path = str(step.read('path', 'dest', 'destfile', 'name', 'src'))
        if path == '/etc/hosts':
            self.host_lines.append(str(step.read('line', 'block', 'content')))
        elif (
            step.module == 'blockinfile' and path not in self.files and 'patroni' in path and 'block' in step.task.args
        ):
            # No package installs a file for Patroni, so the block is all of it.
            self.put(path, render_content(step, 'block'), step)
        elif PROGRAM.search(os.path.basename(path.rstrip('/'))) and self.list_folder(path):
            # An archive or a checkout may replace any file of a program's folder.
            for one in self.list_folder(path):
                self.note(one, make_gap('edit', step.module, step.at))
        else:
            # An unknown path may be that of any file which the edit would change.
            step.doubt = step.doubt or find_unknown(path)
            for one in self.find_paths(path):
                before = self.files.get(one, {})
                after = None if isinstance(step.doubt, Unread) else apply_edit(step, before)
                if after is None:
                    self.note(one, make_gap('edit', step.module, step.at))
                elif step.doubt and after is not before:
                    self.note(one, describe_doubt(step))
                elif after is not before:
                    self.put(one, after, step)

    def list_folder(self, path):
        return [one for one in self.files if os.path.dirname(one) == os.path.normpath(path)]

    def find_paths(self, path):
        """Returns the files that a path may mean, if it is relative or partly unknown."""
        pattern = os.path.normpath(TOKEN.sub('*', path if path.startswith('/') else f'*/{path}'))
        known = fnmatch.filter(self.files, pattern) if re.search(r'\w', pattern) or TOKEN.fullmatch(path) else []
        return known or ([os.path.normpath(path)] if path.startswith('/') else [])

    def run_command(self, step):
        values = [step.read(key) for key in step.task.args]
        text = ' '.join(' '.join(map(str, one)) if isinstance(one, list) else str(one) for one in values)
        scripts = [self.files.get(word, {}).get('text', '') for word in text.split()[:2]]
        if step.module == 'script':
            scripts.append(read_text(step.find('files', str(step.read('_raw_params', 'cmd')).split(' ')[0]) or ''))
        text = re.sub(r'\\\n|(?m:^\s*#.*)', ' ', '\n'.join([text, *scripts]))
        if SETTINGS_CHANGE.search(f'{step.module} {text}') or 'patroni' in step.module:
            gap = make_gap('command', 'edit-config' if 'edit-config' in text else step.module, step.at)
            command = TOKEN.sub(r'{{ \1 }}', format_command(step, scripts))
            loading.state.gaps.append({**gap, 'text': command, 'isConditional': bool(step.doubt)})
        elif re.search('docker|podman', f'{step.module} {text}') and re.search(r'\bPATRONI_[A-Z]', text):
            loading.state.gaps.append(make_gap('command', step.module, step.at))
        for name in re.findall(r'systemctl (?:--\w+ )*(?:enable|start|restart) (?:--\w+ )*([\w-]+)', text):
            self.services[name] = {'runs': True, 'at': step.at}
        for words in WRITE.findall(text) if step.module in COMMANDS else []:
            *others, last = [word.strip('"\';') for word in ' '.join(words).split()] or ['']
            for word in [*(one for one in others if not TOKEN.fullmatch(one)), last]:
                for path in self.find_paths(word):
                    self.note(path, make_gap('edit', step.module, step.at))


def format_command(step, scripts):
    """Returns a task as a shell script, a request as `METHOD URL BODY`, and nothing for any other module."""
    if step.module == 'uri':
        body = step.read('body')
        return f"{step.read('method')} {step.read('url')} {body if isinstance(body, str) else json.dumps(body, default=str)}"
    if step.module not in COMMANDS:
        return ''
    command = step.read('_raw_params', 'cmd', 'argv', 'command') or ''
    return '\n'.join([shlex.join(map(str, command)) if isinstance(command, list) else str(command), *filter(None, scripts)])


def read_file(step, path):
    text = read_text(path) if path and path.startswith(ROOT) else None
    if text is None or text.startswith('$ANSIBLE_VAULT'):
        return {'gaps': [make_gap('missing', step.module, step.at)]}
    if step.module == 'copy':
        # A script with CRLF does not start.
        return {'path': path, 'text': read_text(path, '') if text.startswith('#!') else text, 'gaps': []}
    folders = [*step.variables['ansible_search_path'], os.path.dirname(path)]
    variables = {'ansible_managed': 'Ansible managed', 'template_path': os.path.basename(path), **step.variables}
    search_path = [one for folder in folders for one in (os.path.join(folder, 'templates'), folder)]
    templar = Templar(step.loader).copy_with_new_env(searchpath=search_path, available_variables=variables)
    overrides = {key: str(step.task.args[key]) for key in DELIMITERS if key in step.task.args}
    overrides |= {
        key: boolean(step.read(key), strict=False) for key in ('trim_blocks', 'lstrip_blocks') if key in step.task.args
    }
    return render(text, [path, 1], templar, escape_backslashes=False, overrides=overrides)


def render_content(step, key='content'):
    content = step.task.args[key]
    path, line = locate(content) or step.at
    if not isinstance(content, str):
        content = json.dumps(evaluate(step.templar, content), default=str)
    is_block = re.search(r':\s*[|>][-+\d]*\s*(#.*)?$', read_text(path).split('\n')[line - 1])
    return render(content, [path, line + bool(is_block)], Templar(step.loader, step.variables))
