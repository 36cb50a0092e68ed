"""Prints the public interface of the package pawl in a folder, in the format of names.py."""

import annotationlib
import collections.abc
import importlib
import inspect
import pkgutil
import re
import sys
import types
import typing

PROTOCOLS = re.compile(r'__(init|call|a?(enter|exit|iter|next))__')
# The prefix of a TypeVar, which a type parameter of the same name does not have.
TYPE_VARIABLE = re.compile(r"(?<![\w'])[~+]?_?(?=[A-Z])")


def alternatives(annotation):
    """Returns a text for each member of a union or a Literal, without the names of modules."""
    origin, arguments = typing.get_origin(annotation), typing.get_args(annotation)
    if origin in (typing.Union, types.UnionType, typing.NotRequired, typing.Required):
        return [text for each in arguments for text in alternatives(each)]
    if isinstance(annotation, typing.TypeVar):  # No caller depends on its name.
        return ['T']
    if isinstance(origin, typing.TypeAliasType):
        return alternatives(origin.__value__[arguments])
    if origin is typing.Literal:
        return [repr(each) for each in arguments]
    if origin is collections.abc.Iterable:
        return [f'Iterable[{text}]' for text in alternatives(arguments[0])]
    annotation = getattr(annotation, '__forward_arg__', annotation)
    text = annotation if isinstance(annotation, str) else inspect.formatannotation(annotation)
    text = TYPE_VARIABLE.sub('', text).replace("'", '')  # Lazy annotations need no quotes.
    return [re.sub(r'\b(\w+\.)+(?=\w)', '', text).replace('NoneType', 'None')]


def describe_value(name, annotation):
    print(f'has {name}')
    for text in alternatives(annotation):
        print(f'has {name}: {text}')


def describe_function(name, function):
    # In 0.8.0, the method `uuid` hides the module from its own annotation.
    signature = inspect.signature(function, annotation_format=annotationlib.Format.FORWARDREF)
    print(f'has {name}: {"async" if inspect.iscoroutinefunction(function) else "def"}')
    for position, parameter in enumerate(signature.parameters.values()):
        path = f'{name}({parameter.name})'
        if typing.get_origin(parameter.annotation) is typing.Unpack:
            for key, annotation in typing.get_args(parameter.annotation)[0].__annotations__.items():
                describe_value(f'{name}({key})', annotation)
        elif parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            print(f'has {name}: {parameter.kind.description} parameters')
        else:
            describe_value(path, parameter.annotation)
            if parameter.kind != parameter.KEYWORD_ONLY:
                print(f'has {path}: position {position}')
            if parameter.default is parameter.empty:
                print(f'needs {name}: {parameter.name}')
            else:
                print(f'has {path}: default {parameter.default!r}')
    returned = signature.return_annotation
    if returned is typing.Any and inspect.isfunction(function) and typing.get_overloads(function):
        # The overloads have the types. The first one is the released form: new ones follow it.
        first = inspect.signature(typing.get_overloads(function)[0]).return_annotation
        # Released programs name a class without type arguments, so its type variables are Any.
        owner = function.__globals__.get(function.__qualname__.partition('.')[0])
        returned = returned if first in getattr(owner, '__parameters__', ()) else first
    for text in alternatives(returned):
        print(f'needs {name}: a caller that expects {text}')


def describe_class(name, cls):
    for base in cls.__mro__[1:]:
        if not base.__name__.startswith('_'):
            print(f'has {name}: base {base.__name__}')
    for key in getattr(cls, '__required_keys__', ()):
        print(f'has {name}.{key}: always present')
    for base in cls.__mro__:
        if not base.__module__.startswith('pawl'):
            continue
        for key, annotation in inspect.get_annotations(base).items():
            if not key.startswith('_'):
                describe_value(f'{name}.{key}', annotation)
        for key, member in vars(base).items():
            if not key.startswith('_') or PROTOCOLS.fullmatch(key):
                describe(f'{name}.{key}', member)
        if not typing.is_typeddict(base):
            for key in re.findall(r'self\.([a-z]\w*)(?=[^=\n(]*= )', inspect.getsource(base)):
                print(f'has {name}.{key}')


def describe(name, value):
    print(f'has {name}')
    if inspect.isclass(value):
        describe_class(name, value)
    elif inspect.isfunction(value):
        describe_function(name, value)
    elif typing.get_origin(value):
        describe_value(name, value)


def main():
    sys.path.insert(0, sys.argv[1])
    found = pkgutil.iter_modules([f'{sys.argv[1]}/pawl'], 'pawl.')
    for name in ['pawl', *(each.name for each in found if '._' not in each.name)]:
        module = importlib.import_module(name)
        own = [key for key in vars(module) if not key.startswith('_') and not hasattr(typing, key)]
        for key in getattr(module, '__all__', own):
            describe(f'{name}.{key}', getattr(module, key))


if __name__ == '__main__':
    main()
