"""Renders a plan once for each value of the made-up facts that it reads, so that no such fact decides unnoticed."""

import collections

import loading
import unknowns
from facts import MACHINE, OTHER_MACHINES, USUAL_SYSTEMS, list_given, list_systems
from failures import PlaybookFails
from plays import Walk
from repository import NODE_FILE, PROGRAM

# `read` has the names of all variables that were read. There is no `result` if the playbook fails with these facts.
Trial = collections.namedtuple('Trial', 'facts read result')
# After this many steps, only the usual systems are still tried. A large collection such as Autobase gets no others.
MOST_STEPS = 2000


def render_plan(repository, plan, variables):
    """A given number becomes a text, as in `ansible-playbook -e`, if the playbook can do more with the text."""

    def render_with(values):
        unknowns.state.error_count = 0
        result = render_variants(repository, plan, values)
        return result, unknowns.state.error_count + count_unknowns(result)

    result, errors = render_with(variables)
    for name in [name for name, value in variables.items() if type(value) in (int, float)]:
        with_text = {**variables, name: str(variables[name])}
        other, left = render_with(with_text) if errors else (result, 0)
        if left < errors:
            variables, result, errors = with_text, other, left
    return result


def count_unknowns(result):
    files = [file for host in result['hosts'] for file in host['files']]
    return len(result['gaps']) + sum(len(file['gaps']) + file.get('text', '').count('{{') for file in files)


def render_variants(repository, plan, variables):
    """Returns the plan's result, with the `variants` that other facts give. The hosts have a system that gets a cluster."""
    given, walks = list_given(variables), []
    is_affordable = lambda: sum(walk.step_count for walk in walks) < MOST_STEPS

    def try_facts(facts, may_fail=True):
        loading.state.reset(repository, plan)
        unknowns.state.names = set()
        walks.append(Walk(repository, plan, variables, {**facts, **given}, may_fail))
        try:
            result = walks[-1].run()
        except PlaybookFails:
            result = None
        return Trial({**facts, **given}, unknowns.state.names, result)

    def try_systems(may_fail):
        trials = []
        for index, system in enumerate(list_systems(repository, given)):
            is_needed = index < len(USUAL_SYSTEMS) or is_affordable() or not any(map(has_node, trials))
            if is_needed and all(find_difference(trial, system) for trial in trials):
                trials.append(try_facts({**MACHINE, **system}, may_fail))
        return trials

    trials = try_systems(may_fail=True)
    # The hosts may have several systems, of which each fails some task.
    if not any(map(has_node, trials)) and not all(trial.result for trial in trials):
        trials = try_systems(may_fail=False)
    first, *others = list(filter(has_node, trials)) or trials[:1]
    # A host that gets nothing on the system of the nodes may have another one.
    has_idle_host = has_node(first) and not all(map(has_program, first.result['hosts']))
    if has_idle_host and not all(map(has_node, trials)) and is_affordable():
        others += [mix_hosts(first, trial) for trial in try_systems(may_fail=False)]
    for machine in OTHER_MACHINES:
        if is_affordable() and find_difference(first, {**machine, **given}):
            others += filter(has_node, [try_facts({**first.facts, **machine})])
    variants = []
    for trial in others:
        outcome = {key: trial.result[key] for key in ('hosts', 'gaps')}
        if not any(outcome.items() <= known.items() for known in [first.result, *variants]):
            variants.append({**outcome, 'fact': f'ansible_{find_difference(first, trial.facts)}'})
    return {**first.result, 'variants': variants}


def find_difference(trial, facts):
    """Returns a fact that a trial has read, and that has another value here. Without one, the result is the same."""
    is_read = lambda key: key in trial.read or f'ansible_{key}' in trial.read
    return next((key for key, value in facts.items() if is_read(key) and value != trial.facts[key]), None)


def mix_hosts(first, other):
    """Returns the first trial, in which each host without a program has those of the other trial."""
    theirs = {host['name']: host for host in other.result['hosts'] if has_program(host)}
    hosts = [host if has_program(host) else theirs.get(host['name'], host) for host in first.result['hosts']]
    return other._replace(result={**first.result, 'hosts': hosts})


def has_program(host):
    return any(PROGRAM.search(file['deployedAt']) for file in host['files'])


def has_node(trial):
    files = [file for host in trial.result['hosts'] for file in host['files']] if trial.result else []
    return any(NODE_FILE.search(file.get('text', '')) for file in files)
