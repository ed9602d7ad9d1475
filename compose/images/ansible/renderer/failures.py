"""Tells where a playbook would stop on a made-up operating system. The user's hosts then have another one."""

import re

import unknowns
from unknowns import decide, find_unknown

SYSTEM_FACT = re.compile('distribution|os_family')
FAMILIES = {'apt': 'Debian', 'apt_key': 'Debian', 'apt_repository': 'Debian', 'yum': 'RedHat', 'dnf': 'RedHat', 'zypper': 'Suse'}
FOLDERS = {'include_vars': 'vars', 'include_tasks': 'tasks', 'template': 'templates'}


class PlaybookFails(Exception):
    pass


def may_fail(task, module, facts):
    if module in FAMILIES:
        return FAMILIES[module] != facts['os_family'] and not task.ignore_errors
    return module in ('fail', 'assert', *FOLDERS) and not task.ignore_errors and bool(SYSTEM_FACT.search(str(task._ds)))


def check_step(step):
    """Raises PlaybookFails. The step's task is one that `may_fail`."""
    if step.module in FOLDERS:
        name = str(step.read('_raw_params', 'file', 'dir', 'src'))
        # A lookup that finds no file has an unknown result.
        fails = 'first_found' in str(step.task._ds) if find_unknown(name) else not step.doubt and not step.find(FOLDERS[step.module], name)
    elif step.module == 'assert':
        conditions = step.task.args.get('that', [])
        fails = not step.doubt and decide(step.templar, conditions if isinstance(conditions, list) else [conditions]) is False
    else:
        fails = not step.doubt
    if fails:
        unknowns.state.names.add('os_family')
        raise PlaybookFails()
