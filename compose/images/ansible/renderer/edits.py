"""Has Ansible's own lineinfile, replace and blockinfile edit a scratch copy of a rendered file."""

import contextlib
import difflib
import importlib
import io
import json

from ansible.module_utils.testing import patch_module_args

from keywords import EDIT_OPTIONS
from unknowns import TOKEN, find_unknown

SCRATCH = '/tmp/edited'
WRITTEN = ('line', 'value', 'replace', 'block', 'content')


def apply_edit(step, file):
    """Returns a file after a task's edit, or None if the task is no literal edit. Changed lines lead to the task."""
    if step.module not in EDIT_OPTIONS or 'text' not in file:
        return None
    values = {key: step.read(key) for key in EDIT_OPTIONS[step.module]}
    options = {key: value for key, value in values.items() if value is not None}
    # As in a template, an unknown value may stand within a line, but not for a line.
    for key, value in options.items():
        is_within_line = key in WRITTEN and not any(TOKEN.fullmatch(line.strip()) for line in str(value).split('\n'))
        if find_unknown(str(value)) and not is_within_line:
            return None
    text = run_module(step.module, json.loads(TOKEN.sub(r'{{ \1 }}', json.dumps(options, default=str))), file['text'])
    if text in (None, file['text']):
        return None if text is None else file
    before, after = file['text'].split('\n'), text.split('\n')
    known = file.get('origins') or [[file['path'], number + 1] for number in range(len(before))]
    origins = [step.at] * len(after)
    for old, new, length in difflib.SequenceMatcher(None, before, after, autojunk=False).get_matching_blocks():
        origins[new : new + length] = known[old : old + length]
    return {**file, 'text': text, 'origins': origins}


def run_module(name, options, text):
    with open(SCRATCH, 'w', encoding='utf-8', newline='') as scratch:
        scratch.write(text)
    module = importlib.import_module(f'ansible.modules.{name}')
    arguments = {**options, 'path': SCRATCH, '_ansible_no_log': True, '_ansible_tmpdir': '/tmp'}
    try:
        with patch_module_args(arguments), contextlib.redirect_stdout(io.StringIO()):
            module.main()
    except SystemExit as end:
        if not end.code:
            with open(SCRATCH, encoding='utf-8', errors='replace', newline='') as scratch:
                return scratch.read()
    except Exception:
        pass
    return None
