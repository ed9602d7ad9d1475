"""Teaches Ansible's templating about values that only a real run would have.

In an expression such a value is a marker, which ansible-core passes through filters. In a text or a fact it is a token.
"""

import re
import types

from ansible._internal._templating import _jinja_bits as bits, _jinja_plugins as plugins, _lazy_containers as lazy
from ansible._internal._templating._jinja_common import Marker, MarkerError, TruncationMarker, UndefinedMarker
from ansible._internal._templating._marker_behaviors import FailingMarkerBehavior
from ansible._internal._templating._utils import TemplateContext
from ansible.errors import AnsibleError, AnsibleValueOmittedError
from ansible.vars.hostvars import HostVarsVars

import loading
from loading import locate, make_gap, wrap

TOKEN = re.compile(r'__unknown_(\w+?)_end__', re.I)
ORIGIN_MARK = re.compile('\ue000(\\d+)\ue001')
SECRET_NAME = re.compile(r'(pass(word|wd)?|pwd?|secret|token)$', re.I)
TYPE_ERROR = re.compile(
    r"('[<>=]+' not supported between instances of|unsupported operand type\(s\) for \S+) '\w+' and '\w+'"
    r"""|can only concatenate \w+ \(not "\w+"\) to \w+|can't multiply sequence by non-int|division by zero"""
    r"|'\w+' (object )?(is not iterable|cannot be interpreted as an integer)|not all arguments converted"
)
PURE_LOOKUPS = (
    'dict file fileglob first_found indexed_items ini csvfile inventory_hostnames items list nested sequence '
    'subelements template together varnames vars flattened cartesian filetree'
).split()
# These filters move values without looking at them, so one unknown value leaves the others known.
MOVING_FILTERS = 'to_yaml to_nice_yaml to_json to_nice_json combine dictsort dict2items items2dict join'.split()

# `reads` has the value and the origin of each variable that the current expression has read, and `names` has the
# names of all that the plan has read. `stand_ins` are the made-up names and addresses of hosts.
state = types.SimpleNamespace(environment=None, reads=[], keeps_tokens=False, names=set(), stand_ins=set())
# `hiding` has the unknown values that decide something together with another one. `error` is the last type error.
state.hiding, state.error, state.error_count = set(), None, 0


class Unknown(Marker):
    __slots__ = ()


lazy.register_known_types(Unknown)


def make_token(name):
    return f'__unknown_{re.sub(r"[^A-Za-z0-9]", "_", str(name or "value"))[:80]}_end__'


def find_unknown(value):
    """Returns the name of the unknown value that this is or, for a text, contains."""
    if isinstance(value, Marker):
        return str(value._undefined_name or 'value')
    found = isinstance(value, str) and TOKEN.search(value)
    return found[1] if found else None


def join_unknowns(name, other):
    """Returns the name that stands for two unknown values. Its answer alone would only raise the next question."""
    if isinstance(other, str) and other != name:
        state.hiding.add(name)
    return name


def describe_branch(name, at):
    gap = {**make_gap('branch', name, at), 'hidesMore': name in state.hiding}
    return {**gap, 'error': state.error} if name in ('value', 'condition') and state.error else gap


def note_error(error):
    """Keeps why an expression over known values has failed. Python's own operators quote no value, so no secret."""
    found = TYPE_ERROR.search(str(error))
    is_known = not any(find_unknown(value) or '{{' in str(value) for value, _ in state.reads)
    state.error = re.sub(r'_AnsibleTagged(\w+)', lambda kind: kind[1].lower(), found[0]) if found and is_known else None
    state.error_count += bool(state.error)


def attempt(compute):
    try:
        return compute()
    except MarkerError as error:
        return error.source
    except Exception as error:
        note_error(error)
        return Unknown()


def read_variable(mapping, key, compute):
    if isinstance(key, str):
        state.names.add(key)
    outer, state.reads = state.reads, []
    try:
        value = compute()
    finally:
        inner, state.reads = state.reads, outer
    is_failure = isinstance(value, Marker) and not isinstance(value, UndefinedMarker)
    if is_failure or (isinstance(value, str) and TOKEN.fullmatch(value) and not state.keeps_tokens):
        name = key if isinstance(key, str) else find_unknown(value)
        # A secret is some text that is not empty, and that is all that a template asks about it.
        value = '{{ %s }}' % name if SECRET_NAME.search(name) else Unknown(name=name, _no_template_source=True)
    if isinstance(value, bool) and isinstance(mapping, dict):
        outer.append((value, inner[0][1] if len(inner) == 1 else locate(next((k for k in mapping if k == key), None))))
    elif isinstance(value, (str, int, float)):
        outer.append((value, locate(value)))
    return value


@wrap(lazy._AnsibleLazyTemplateMixin, '_proxy_or_render_lazy_value')
def read_item(read, self, key, value):
    return read_variable(self, key, lambda: read(self, key, value))


@wrap(HostVarsVars, '__getitem__')
def read_host_variable(read, self, key):
    return read_variable(self._vars, key, lambda: read(self, key))


@wrap(bits.AnsibleContext, 'resolve_or_missing')
def resolve_from_vault(resolve, self, name):
    value = resolve(self, name)
    if value is bits.missing and loading.state.has_hidden_variables and (SECRET_NAME.search(name) or 'vault' in name):
        return read_variable(None, name, lambda: make_token(name))
    return value


@wrap(FailingMarkerBehavior, 'handle_marker')
def write_token(fail, self, marker):
    # A variable that uses an undefined one must stay undefined for `default`.
    is_undefined = isinstance(marker, UndefinedMarker) and not TemplateContext.current().is_top_level
    return (
        fail(self, marker) if is_undefined or isinstance(marker, TruncationMarker) else make_token(find_unknown(marker))
    )


@wrap(plugins.JinjaPluginIntercept, '_invoke_plugin')
def call_filter(call, plugin, /, *args, **kwargs):
    name = plugin.ansible_name.split('.')[-1]
    if args and isinstance(args[0], Marker) and not isinstance(args[0], UndefinedMarker):
        return args[0]
    if name in ('random', 'shuffle') and 'seed' not in kwargs:
        return Unknown(name=name)
    args = [ORIGIN_MARK.sub('', arg) if isinstance(arg, str) and '\ue000' in arg else arg for arg in args]
    moves = name in MOVING_FILTERS
    if moves:
        finalize = lambda arg: attempt(lambda: bits._finalize_template_result(arg, bits.FinalizeMode.CONCAT))
        args = [finalize(arg) if isinstance(arg, (dict, list)) else arg for arg in args]
    before, state.keeps_tokens = state.keeps_tokens, moves
    try:
        result = call(plugin, *args, **kwargs)
    finally:
        state.keeps_tokens = before
    partly = args and isinstance(args[0], str) and find_unknown(args[0])
    return (
        Unknown(name=partly) if partly and not isinstance(result, (dict, list)) and not find_unknown(result) else result
    )


@wrap(plugins.JinjaPluginIntercept, '__getitem__')
def find_filter(find, self, name):
    try:
        return find(
            self,
            f'ansible.utils.{name.split(".")[-1]}' if re.search(r'\bip(addr|v4|v6|math|subnet|wrap)$', name) else name,
        )
    except AnsibleError:
        return lambda *args, **kwargs: Unknown(name=name)


@wrap(plugins, '_invoke_lookup')
def look_up(invoke, *, plugin_name, lookup_terms, **options):
    name = re.sub(r'^(ansible\.(builtin|legacy)|community\.general)\.', '', plugin_name)
    if name == 'env' and state.environment is not None:
        return state.environment.get(lookup_terms[0], options['lookup_kwargs'].get('default', ''))
    if name not in PURE_LOOKUPS:
        return Unknown(name=lookup_terms[0] if name == 'env' else f'lookup_{name}')
    if name == 'file':
        # The file may exist where the playbook runs.
        options['lookup_kwargs'].pop('errors', None)
    return invoke(plugin_name=plugin_name, lookup_terms=lookup_terms, **options)


def combine_conditions(deciding, left, right):
    """`or` and `and` with three values: `unknown and false` is false."""
    first = attempt(left)
    if not isinstance(first, Marker):
        return first if bool(first) == deciding else right()
    second = attempt(right)
    join_unknowns(find_unknown(first), find_unknown(second))
    return second if second is deciding else first


def compare(written, compute):
    """A comparison with a text that is partly unknown is unknown. So is one of a stand-in with a text of the playbook."""
    (has_text, constants), start = written, len(state.reads)
    result = compute()
    operands = [*constants, *(value for value, _ in state.reads[start:])]
    # 16 == '16' raises no error, but shows a wrong type all the same.
    state.error_count += any(isinstance(one, (int, float)) and str(one) in operands for one in operands)
    name = next(filter(None, (find_unknown(value) for value, _ in state.reads[start:])), None)
    texts = {value for value, _ in state.reads[start:] if isinstance(value, str) and value}
    stand_ins = texts & state.stand_ins
    is_address = lambda text: re.fullmatch(r'\d+(\.\d+){3}', text)
    if len(stand_ins) == 1 and (has_text or is_address(min(stand_ins)) and any(map(is_address, texts - stand_ins))):
        name = name or ('ansible_default_ipv4' if is_address(min(stand_ins)) else 'ansible_hostname')
    return Unknown(name=name) if name else result


def evaluate(templar, value, name='value'):
    """Returns a templated value, with a token for each part that is not known."""
    state.reads = []
    try:
        return templar.template(value)
    except AnsibleValueOmittedError:
        return None
    except AnsibleError as error:
        note_error(error)
        return make_token(name)


def decide(templar, conditions, on_false=lambda condition: None):
    """Returns True, False, or the name of an unknown value that decides."""
    outcome = True
    for condition in conditions:
        state.reads = []
        try:
            value = templar._normalize_and_evaluate_conditional(condition)
        except AnsibleError as error:
            note_error(error)
            value = make_token('condition')
        if not value:
            on_false(condition)
            return False
        if find_unknown(value):
            outcome = join_unknowns(find_unknown(value), outcome)
    return outcome
