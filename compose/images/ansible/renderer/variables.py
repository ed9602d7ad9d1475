"""The tasks that set variables."""

import glob
import os
import re

from loading import note_unread_variables
from repository import list_files
from unknowns import TOKEN, evaluate, find_unknown, make_token

BOOLEANS = {'true': True, 'yes': True, 'false': False, 'no': False}


def blur(step, values):
    """Makes unknown each value that a step which may not run would change."""

    def is_certain(key):
        if key not in step.variables:
            return not step.doubt
        return not (step.doubt or step.guard) or evaluate(step.templar, step.variables[key]) == values[key]

    return {key: value if is_certain(key) else make_token(key) for key, value in values.items()}


def read_facts(step):
    """Returns what `set_fact` sets."""
    convert = lambda value: BOOLEANS.get(value.lower(), value) if isinstance(value, str) else value
    return blur(step, {evaluate(step.templar, key): convert(step.read(key)) for key in step.task.args})


def read_variable_files(step):
    """Returns what `include_vars` sets."""
    name = str(step.read('_raw_params', 'file', 'dir'))
    step.doubt = find_unknown(name) or step.doubt
    paths = find_variable_files(step, name)
    if not paths:
        note_unread_variables(TOKEN.sub('*', name), step.at)
    files = [step.loader.load_from_file(path, unsafe=True, trusted_as_template=True) for path in paths]
    files = [one for one in files if isinstance(one, dict)]
    if step.read('name'):
        files = [{step.read('name'): {key: value for one in files for key, value in one.items()}}]
    values = {}
    for one in files:
        # With a doubt, any of the files may be the last one.
        values |= {key: value for key, value in blur(step, one).items() if not (step.doubt and key in values and find_unknown(values[key]))}
    return values


def find_variable_files(step, name):
    if find_unknown(name):
        patterns = [os.path.join(one, 'vars', TOKEN.sub('*', name)) for one in step.variables['ansible_search_path']]
        return [path for one in patterns for path in glob.glob(one) if os.path.isfile(path)]
    found = step.find('vars', name)
    if not found or not os.path.isdir(found):
        return [found] if found else []
    endings = step.read('extensions') or ['yaml', 'yml', 'json']
    wanted = lambda path: path.rpartition('.')[2] in endings and re.search(step.read('files_matching') or '', os.path.basename(path))
    return list(filter(wanted, list_files(found)))
