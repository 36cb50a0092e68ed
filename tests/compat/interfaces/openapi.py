"""Lists the changes to an OpenAPI document that would break a client, written or generated."""

from interfaces.schemas import Comparison, resolve


def _operations(root):
    return {
        f'{method.upper()} {path}': {
            'security': root.get('security'),
            **operation,
            'parameters': [*item.get('parameters', ()), *operation.get('parameters', ())],
        }
        for path, item in root['paths'].items()
        for method, operation in item.items()
        if method != 'parameters'
    }


class _Documents(Comparison):
    def kept(self, path, kind, old, new):
        """Reports the removed entries of a map, and yields each of the others in both versions."""
        for key, entry in old.items():
            if key in new:
                yield key, resolve(self.old_root, entry), resolve(self.new_root, new[key])
            else:
                self.breaks.add(f'{path}: {kind} {key} is removed')

    def add_content(self, path, old, new, is_input):
        contents = (each.get('content', {}) for each in (old, new))
        for _, *pair in self.kept(path, 'media type', *contents):
            self.add(path, *(media.get('schema', {}) for media in pair), is_input)

    def add_parameters(self, path, old_list, new_list):
        old, new = (
            {'{name} in {in}'.format(**resolve(root, each)): resolve(root, each) for each in listed}
            for root, listed in ((self.old_root, old_list), (self.new_root, new_list))
        )
        for key, before, after in self.kept(path, 'parameter', old, new):
            self.add(f'{path} {key}', before['schema'], after['schema'], is_input=True)
            if any(before.get(word) != after.get(word) for word in ('style', 'explode')):
                self.breaks.add(f'{path}: parameter {key} has another encoding')
        for key, parameter in new.items():
            if parameter.get('required') and not old.get(key, {}).get('required'):
                self.breaks.add(f'{path}: parameter {key} is now required')
        kept = [key for key in old if key in new]
        if list(new)[: len(kept)] != kept:  # a generated method takes them by position
            self.breaks.add(f'{path}: parameters are reordered; append a new one')

    def add_operation(self, old, new):
        path = old['operationId']
        for key in ('operationId', 'tags', 'x-permission'):  # the first two name a generated method
            if old.get(key) != new.get(key):
                self.breaks.add(f'{path}: {key} is changed')
        old_ways, new_ways = (each['security'] or [{}] for each in (old, new))
        if {} not in new_ways and any(way not in new_ways for way in old_ways):
            self.breaks.add(f'{path}: security is stricter')
        self.add_parameters(path, old['parameters'], new['parameters'])

        before = resolve(self.old_root, old.get('requestBody', {}))
        after = resolve(self.new_root, new.get('requestBody', {}))
        if after.get('required') and not before.get('required'):
            self.breaks.add(f'{path}: the body is now required')
        self.add_content(f'{path} body', before, after, is_input=True)

        for status, *pair in self.kept(path, 'status', old['responses'], new['responses']):
            self.add_content(f'{path} {status}', *pair, is_input=False)
            headers = (response.get('headers', {}) for response in pair)
            for name, before, after in self.kept(f'{path} {status}', 'header', *headers):
                self.add(f'{path} {status} {name}', before['schema'], after['schema'], False)


def breaks(old, new):
    documents = _Documents(old, new)
    for _, *pair in documents.kept('paths', 'operation', _operations(old), _operations(new)):
        documents.add_operation(*pair)
    for name in old['components']['schemas'].keys() - new['components']['schemas'].keys():
        documents.breaks.add(f'components: schema {name} is removed')
    return sorted(documents.breaks)
