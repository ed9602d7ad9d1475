"""Prints, as JSON, which files a repository's playbooks would put on each host. No task runs.

The modules beside this one adapt internals of ansible-core 2.19, which the Debian release of the image pins.
"""

import gc
import json
import os
import sys

# ansible-core reads its settings when it is imported. The repository's ansible.cfg is not among them.
os.environ.update(
    HOME='/tmp',
    ANSIBLE_INVENTORY_ENABLED='yaml,ini',
    ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED='true',
    ANSIBLE_ALLOW_BROKEN_CONDITIONALS='true',
    ANSIBLE_INVALID_TASK_ATTRIBUTE_FAILED='false',
    ANSIBLE_DEPRECATION_WARNINGS='false',
)
sys.path.insert(0, os.path.dirname(__file__))
gc.set_threshold(100_000)

from ansible.release import __version__

# With another release, an adapted function might be passed over, and the files would be wrong without a sign.
if not __version__.startswith('2.19.'):
    json.dump({'otherRelease': __version__}, sys.stdout)
    sys.exit()

import loading  # It adapts ansible-core, so it comes first.
import unknowns
from repository import ROOT, Repository
from variants import render_plan

STARTS = ('subprocess.Popen', 'os.system', 'os.exec', 'os.fork', 'os.forkpty', 'os.posix_spawn', 'socket.connect')
MOST_PLANS = 8


def refuse_foreign_code(event, args):
    """The second line of defence, for a filter that starts a process or a loader that finds the repository's code."""
    if event in STARTS or (event == 'exec' and args[0].co_name == '<module>' and is_foreign(args[0].co_filename)):
        raise PermissionError(event)


def is_foreign(path):
    return path.startswith(ROOT) and path.endswith('.py')


def main():
    request = json.load(sys.stdin)
    output, sys.stdout = sys.stdout, sys.stderr
    sys.addaudithook(refuse_foreign_code)
    unknowns.state.environment = request.get('environment')
    repository = Repository()
    plans = repository.make_plans(request['playbooks'], request['inventory'])
    usable = [plan for plan in plans if plan['inventory']]
    for plan in usable if len(usable) <= MOST_PLANS else []:
        plan['result'] = render_plan(repository, {**plan, 'is_named': bool(request['playbooks'])}, request.get('variables') or {})
    json.dump({'plans': plans, 'inventories': repository.inventories}, output)


main()
