"""What the renderer understands of a task. Any other keyword, option or action makes the task's effect a doubt."""

from loading import make_gap
from unknowns import describe_branch

# Each is applied by the renderer or by ansible-core, or changes neither a file nor a variable.
KEYWORDS = set(
    # They say what runs where.
    'action local_action args block rescue always when loop loop_control vars register notify listen changed_when tags '
    'run_once delegate_to delegate_facts module_defaults collections hosts roles role tasks pre_tasks post_tasks '
    'handlers vars_files vars_prompt serial '
    # They say how Ansible gets there, and what it prints.
    'name become become_user become_method become_flags become_exe connection port remote_user user environment '
    'gather_facts gather_subset gather_timeout fact_path debugger diff no_log '
    # They matter only to timing, and to a task that fails.
    'async poll delay retries until timeout throttle order strategy failed_when ignore_errors ignore_unreachable '
    'any_errors_fatal max_fail_percentage force_handlers'.split()
)
# The actions of `meta` that are applied, or that change neither the later tasks nor a variable.
ACTIONS = 'end_host end_play flush_handlers noop reset_connection clear_host_errors refresh_inventory'.split()
FILE_OPTIONS = 'owner group mode attributes attr selevel serole setype seuser unsafe_writes backup validate follow'
PATH_OPTIONS = 'path dest destfile name'
DELIMITERS = [f'{kind}_{end}_string' for kind in ('block', 'variable', 'comment') for end in ('start', 'end')]
# What the modules that edit a file get to see.
EDIT_OPTIONS = {
    'lineinfile': 'line value regexp regex search_string state backrefs insertafter insertbefore firstmatch create'.split(),
    'replace': 'regexp replace after before'.split(),
    'blockinfile': (
        'block content state marker marker_begin marker_end insertafter insertbefore append_newline prepend_newline create'
    ).split(),
}
OPTIONS = {
    'template': f'src dest force trim_blocks lstrip_blocks {FILE_OPTIONS}'.split() + DELIMITERS,
    'copy': f'src dest content force remote_src decrypt directory_mode local_follow checksum {FILE_OPTIONS}'.split(),
    'include_vars': '_raw_params file dir name extensions files_matching ignore_unknown_extensions'.split(),
    **{name: f'{PATH_OPTIONS} {FILE_OPTIONS}'.split() + own for name, own in EDIT_OPTIONS.items()},
}


class Unread(str):
    """A doubt that names a keyword or an option. Any other doubt names a variable, which the user can give."""

    # Its line, if that is not in the task which it makes doubtful.
    at = None


def describe_doubt(step, doubt=None):
    name = doubt or step.doubt
    if isinstance(name, Unread):
        return make_gap('keyword', name, name.at or step.at)
    return describe_branch(name, step.at)


def find_unread(task, play):
    """Returns the first keyword or option that is not understood, of a task and of all that it inherits from."""
    module, owners = task.action.split('.')[-1], [play, *list_parents(task)]
    names = [key for owner in owners for key in list_keywords(owner)]
    names += ['check_mode'] if task._role and task._role.check_mode else []
    names += [key for key in task.args if key not in OPTIONS.get(module, task.args) or key == '_variable_params']
    return Unread(names[0]) if names else None


def list_parents(task):
    """Returns a task with the blocks and includes around it."""
    return [task, *list_parents(task._parent)] if task else []


def list_keywords(owner):
    entry = getattr(owner, '_ds', None)
    keys = entry if isinstance(entry, dict) else []
    return [key for key in keys if key in owner.fattributes and key not in KEYWORDS and entry[key] not in (False, 'no')]
