"""Renders a file with Ansible's templating, and traces each of its lines to the line that a person edits."""

import ast
import contextlib
import os
import re
import types

from ansible._internal._templating import _jinja_bits as bits
from ansible._internal._templating._engine import TemplateEngine
from ansible._internal._templating._jinja_common import Marker
from ansible.errors import AnsibleError
from ansible.template import Templar, trust_as_template
from jinja2 import TemplateSyntaxError, nodes
from jinja2.visitor import NodeTransformer

import loading
import unknowns
from loading import locate, make_gap, wrap
from unknowns import ORIGIN_MARK, TOKEN, Unknown, attempt, find_unknown, make_token

# A line such as `ttl: X`, `timeout client Xs` or `X = 'X'`, where X is an expression.
ONE_VALUE = re.compile(r"""\s*(- |(\0|[\w.-]+( [\w-]+)?)\s*[:= ])?\s*["']?\0\w*["']?\s*(#.*)?""")

# `marks` has, for each mark in the output: the template's line, and for an expression its variable's line and length.
state = types.SimpleNamespace(start=None, marks=[], gaps=[], definitions={})
compiled = {}


def mark(text, at, *of_expression):
    """Puts the mark behind the indentation, where no trimming meets it."""
    if not text.strip():
        return text
    state.marks.append((at, *of_expression))
    indent = len(text) - len(text.lstrip())
    return f'{text[:indent]}\ue000{len(state.marks) - 1}\ue001{text[indent:]}'


def write_text(at, compute):
    return '\n'.join(mark(line, [at[0], at[1] + index]) for index, line in enumerate(compute().split('\n')))


def write_value(at, compute):
    unknowns.state.reads, unknowns.state.error = [], None
    value = attempt(lambda: bits._finalize_template_result(compute(), bits.FinalizeMode.CONCAT))
    if isinstance(value, Marker) and unknowns.state.error:
        state.gaps.append(unknowns.describe_branch('value', at))
    origins = {origin and tuple(origin) for _, origin in unknowns.state.reads}
    text = make_token(find_unknown(value)) if isinstance(value, Marker) else '' if value is None else str(value)
    origin = origins.pop() if len(origins) == 1 else None
    return '\n'.join(mark(line, at, origin, len(line.lstrip())) for line in text.split('\n'))


def note_name(name, compute):
    """Jinja resolves names before it renders, so each use is recorded here."""
    value = compute()
    if isinstance(value, (str, int, float)):
        unknowns.state.reads.append((value, locate(value) or state.definitions.get(name)))
    return value


def choose_branch(options, compute):
    """Returns the value of a condition or a loop's list. For an unknown one, notes a gap and returns the fallback."""
    at, fallback = options
    value = compute()
    if at and isinstance(value, Marker):
        state.gaps.append(unknowns.describe_branch(find_unknown(value), at))
    return fallback if isinstance(value, Marker) else value


bits.AnsibleEnvironment.hooks = {
    'text': write_text,
    'value': write_value,
    'name': note_name,
    'branch': choose_branch,
    'attempt': lambda _, compute: attempt(compute),
    'is_unknown': lambda _, compute: isinstance(compute(), Marker),
    'unknown': lambda name: Unknown(name=name),
    'logic': unknowns.combine_conditions,
    'compare': unknowns.compare,
}


def call_hook(name, option, *expressions):
    """Returns a node that calls a hook with each expression as a function. No template can spell such a node."""
    return nodes.Call(nodes.EnvironmentAttribute(f'hooks[{name!r}]({option!r}'), list(expressions), [], None, None)


@wrap(bits.AnsibleCodeGenerator, 'visit_Call')
def generate_hook(visit, self, node, frame, **options):
    if not isinstance(node.node, nodes.EnvironmentAttribute):
        return visit(self, node, frame, **options)
    self.visit(node.node, frame)
    for expression in node.args:
        self.write(', lambda: ')
        self.visit(expression, frame)
    self.write(')')


class Expressions(NodeTransformer):
    def visit_And(self, node):
        return call_hook('logic', isinstance(node, nodes.Or), self.visit(node.left), self.visit(node.right))

    visit_Or = visit_And

    def visit_Compare(self, node):
        operands = [node.expr, *(one.expr for one in node.ops)]
        has_text = any(isinstance(one, nodes.Const) and isinstance(one.value, str) and one.value for one in operands)
        constants = [one.value for one in node.find_all(nodes.Const)]
        return call_hook('compare', (has_text, constants), self.generic_visit(node))

    def visit_Name(self, node):
        return call_hook('name', node.name, node) if node.ctx == 'load' else node


def outline(branch):
    """Returns the words that a branch may write, without comments and without the folders of executables."""
    parts = nodes.Template(branch).find_all(nodes.Output)
    text = ''.join(getattr(one, 'data', repr(one)) for part in parts for one in part.nodes)
    words = re.sub(r'(?m)^\s*[#;].*|(/usr)?(/local)?/s?bin/', '', text).split()
    return words and (words, [repr(node) for node in branch if not isinstance(node, nodes.Output)])


class Statements(NodeTransformer):
    """Lets a file's template go on after an unknown value, and marks its output."""

    def __init__(self, path, first_line):
        self.place = lambda node: [path, first_line + node.lineno - 1]
        self.is_captured = False

    def visit_Macro(self, node):
        before, self.is_captured = self.is_captured, True
        self.generic_visit(node)
        self.is_captured = before
        return node

    visit_AssignBlock = visit_Macro

    def visit_Output(self, node):
        for index, child in enumerate(node.nodes):
            is_text = isinstance(child, nodes.TemplateData)
            hook = 'attempt' if self.is_captured else 'text' if is_text else 'value'
            node.nodes[index] = call_hook(hook, self.place(child), child)
        return node

    def visit_Assign(self, node):
        node.node = call_hook('attempt', None, node.node)
        return node

    def visit_For(self, node):
        node.iter = call_hook('branch', (self.place(node), []), call_hook('attempt', None, node.iter))
        return self.generic_visit(node)

    def visit_If(self, node):
        """An unknown condition takes the first branch, and makes unknown what any branch assigns."""
        if node.elif_:
            first, *others = node.elif_
            node.elif_, node.else_ = [], [nodes.If(first.test, first.body, others, node.else_, lineno=first.lineno)]
        matters = outline(node.body) != outline(node.else_) or node.find((nodes.Include, nodes.NSRef, nodes.Call))
        names = {one.target.name for one in node.find_all(nodes.Assign) if isinstance(one.target, nodes.Name)}
        test = f'_test_{id(node)}'
        before = nodes.Assign(nodes.Name(test, 'store'), call_hook('attempt', None, node.test))
        node.test = call_hook('branch', (self.place(node) if matters else None, True), nodes.Name(test, 'load'))
        forget = [nodes.Assign(nodes.Name(name, 'store'), call_hook('unknown', name)) for name in names]
        after = nodes.If(call_hook('is_unknown', None, nodes.Name(test, 'load')), forget, [], [])
        return [before, self.generic_visit(node), after]


@wrap(bits.AnsibleEnvironment, 'compile')
def compile_traced(compile_tree, self, source, name=None, filename=None, *args):
    start, state.start = (filename, 1) if filename else state.start, None
    if filename:
        loading.state.used.add(os.path.normpath(filename))
    context = bits._TemplateCompileContext.current(optional=True)
    key = (str(source), start, self.lexer, context and context.escape_backslashes)
    if key not in compiled:
        try:
            tree = self.parse(source, name, filename) if isinstance(source, str) else source
        except TemplateSyntaxError as error:
            if start:
                state.gaps.append(make_gap('invalid', 'template', [start[0], start[1] + error.lineno - 1]))
            raise
        tree = Expressions().visit(Statements(*start).visit(tree) if start else tree)
        compiled[key] = compile_tree(self, tree.set_lineno(1).set_environment(self), name, None, *args)
    return compiled[key]


@wrap(bits.AnsibleContext, 'resolve_or_missing')
def note_definition(resolve, self, name):
    outer, unknowns.state.reads = unknowns.state.reads, []
    value = resolve(self, name)
    reads, unknowns.state.reads = unknowns.state.reads, outer
    state.definitions[name] = reads[-1][1] if reads else None
    return value


@wrap(TemplateEngine, '_post_render_mutation')
def convert_as_before(finish, self, template, result, options):
    """Before 2.19, Ansible made a list or a boolean of a variable's text that spells one. Playbooks rely on that."""
    is_built = options.escape_backslashes and isinstance(result, str) and re.search(r'^\[|\{%', template)
    if is_built and re.match(r'[\[{]|(True|False)$', result):
        with contextlib.suppress(ValueError, SyntaxError, TypeError):
            result = ast.literal_eval(result)
    return finish(self, template, result, options)


def trace_line(line, previous):
    """Returns a marked line's place in its template, and the place that a person edits."""
    shape, *parts = ORIGIN_MARK.split(line)
    marks = [state.marks[int(number)] for number in parts[::2]]
    for (_, *of_expression), text in zip(marks, parts[1::2]):
        shape += '\0' + text[of_expression[1] :] if of_expression else text
    at = marks[0][0] if marks else previous
    origins = [one[1] for one in marks if len(one) > 1]
    if origins and ONE_VALUE.fullmatch(shape):
        return at, origins[shape.split('#')[0].count('\0') - 1] or origins[0] or at
    is_one_entry = len(set(origins) - {None}) == 1 and not re.search(r'\w', shape)
    return at, next(filter(None, origins)) if is_one_entry else at


def render(source, start, templar: Templar, **options):
    """Returns the text of a template that begins at `start`, with the origin of each line and its gaps."""
    state.start, state.marks, state.gaps = (start[0], start[1] + source.startswith('#jinja2:')), [], []
    try:
        marked = str(templar.template(trust_as_template(source), **options) or '')
    except AnsibleError:
        marked = make_token('template')
    is_plain, state.start = state.start is not None, None
    if not state.marks and TOKEN.fullmatch(marked.strip()):
        return {'gaps': state.gaps or [make_gap('invalid', 'template', start)]}
    lines, origins, at = [], [], start
    for index, line in enumerate(marked.split('\n')):
        at, origin = trace_line(line, [start[0], start[1] + index] if is_plain else at)
        line = ORIGIN_MARK.sub('', line)
        if TOKEN.fullmatch(line.strip()):
            state.gaps.append(make_gap('branch', find_unknown(line), at))
            line = ''
        lines.append(TOKEN.sub(r'{{ \1 }}', line))
        origins.append(origin)
    return {'path': start[0], 'text': '\n'.join(lines), 'origins': origins, 'gaps': state.gaps}
