"""Lists the incompatible changes between two JSON Schemas."""

import re

MINIMA = ('minimum', 'minLength', 'minItems', 'minProperties')
MAXIMA = ('maximum', 'maxLength', 'maxItems', 'maxProperties')
# A generated client has these in its types.
FIXED = ('type', 'format', '$ref', 'default')
UNDERSTOOD = {
    *MINIMA, *MAXIMA, *FIXED, 'enum', 'nullable', 'required', 'properties', 'items',
    'additionalProperties', 'definitions', '$schema', 'title', 'description', 'example',
    'deprecated',
}  # fmt: skip


def resolve(root, node):
    while '$ref' in node:
        reference, node = node['$ref'], root
        for key in reference.split('/')[1:]:
            node = node[key]
    return node


def _adds_a_word(old, new):
    """Returns whether the pattern ^X$ has become ^(WORD|X)$, which accepts all that it did."""
    found = re.fullmatch(r'\^\([\w-]+\|([^|()]*)\)\$', new)
    return found is not None and old == f'^{found[1]}$'


def _removed(old, new):
    for key in FIXED:
        if key in old and old[key] != new.get(key):
            yield f'{key} is no longer {old[key]}'
    for value in old.get('enum', ()):
        if value not in new.get('enum', [value]):
            yield f'value {value} is removed'
    for name in old.get('properties', {}).keys() - new.get('properties', {}).keys():
        yield f'member {name} is removed'


def _stricter(old, new):
    """Yields each way in which `new` rejects an input that `old` accepts."""
    for name in set(new.get('required', ())) - set(old.get('required', ())):
        yield f'member {name} is now required'
    for keys, tightest in ((MINIMA, max), (MAXIMA, min)):
        for key in new.keys() & keys:
            if key not in old or tightest(old[key], new[key]) != old[key]:
                yield f'{key} is stricter'
    for key in {'type', 'enum'} & (new.keys() - old.keys()):
        yield f'{key} is stricter'
    if old.get('nullable') and 'type' in new and not new.get('nullable'):
        yield 'null is no longer accepted'
    if new.get('additionalProperties') is False and old.get('additionalProperties') is not False:
        yield 'other members are no longer accepted'
    for key in new.keys() - UNDERSTOOD:  # such as a pattern, of which any change may be stricter
        if key == 'pattern' and _adds_a_word(old.get(key), new[key]):
            continue
        if not key.startswith('x-') and old.get(key) != new[key]:
            yield f'{key} is changed'


def _weaker(old, new):
    """Yields each guarantee of an output that is gone. An enumeration may grow."""
    for name in set(old.get('required', ())) - set(new.get('required', ())):
        yield f'member {name} may now be absent'
    if new.get('nullable') and not old.get('nullable'):
        yield 'may now be null'


def _children(old, new):
    for name, member in old.get('properties', {}).items():
        if name in new.get('properties', {}):
            yield f'.{name}', member, new['properties'][name]
    for key, step in (('items', '[]'), ('additionalProperties', '.*')):
        pair = [node.get(key) for node in (old, new)]
        if False not in pair and any(isinstance(node, dict) for node in pair):
            yield step, *(node if isinstance(node, dict) else {} for node in pair)


class Comparison:
    """Collects the breaks between the schemas of two documents. A named schema is reported once."""

    def __init__(self, old_root, new_root):
        self.old_root, self.new_root = old_root, new_root
        self.breaks, self.seen = set(), set()

    def add(self, path, old, new, is_input):
        if '$ref' in old and old['$ref'] == new.get('$ref'):
            path = old['$ref'].rpartition('/')[2]
            if (path, is_input) in self.seen:
                return
            self.seen.add((path, is_input))
            old, new = resolve(self.old_root, old), resolve(self.new_root, new)
        elif '$ref' not in old:
            new = resolve(self.new_root, new)
        found = [*_removed(old, new)]
        if '$ref' not in old:
            found += (_stricter if is_input else _weaker)(old, new)
            for step, *pair in _children(old, new):
                self.add(path + step, *pair, is_input)
        self.breaks.update(f'{path}: {text}' for text in found)
