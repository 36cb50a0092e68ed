"""Check that docs/reference/library.md matches libpawl's headers. PAWL_REWRITE=1 writes the page.

A comment `/* ---- Title ---- */` starts a section. Any other comment at the start of a line
describes the declarations that follow it. The words `the schema Name` become a link to the HTTP
API.
"""
import os
import pathlib
import re
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = ROOT / 'docs/reference/library.md'
HEADERS = ('pawl_client.h', 'pawl_admin.h')
INTRODUCTION = """\
# libpawl

<!-- Generated from the headers by scripts/generate. -->

This page lists every declaration of the C library. Start with the [guide](c.md).

| Header | Declares |
|---|---|
| [`pawl_client.h`](#pawl_clienth) | Starting, signalling and waiting, and workers |
| [`pawl_admin.h`](#pawl_adminh) | Inspection, repair and administration |
| `pawl.h` | Both |

Answers have the names and the types of the [HTTP API](http-api.md).
"""
ERRORS = """\
`enum pawl_error` has the [error codes](errors.md), and `PAWL_OK` is 0. A `struct pawl_diag`
receives a message, with the line and the column of a definition where they apply, and otherwise 0.

| Function | Returns |
|---|---|
| `pawl_error_name` | The name of a code, such as `NOT_FOUND`, as a static string |
| `pawl_error_text` | Its description, as a static string |
| `pawl_error_http` | Its HTTP status |
| `pawl_error_is_retryable` | Whether the same request can succeed later |
| `pawl_error_outcome` | Whether the failed request had no effect, or may have had one |
| `pawl_error_from_wire` | The code with a number, or `PAWL_E_INTERNAL` if there is none |"""
COMMENT = re.compile(r'^/\*(.*?)\*/\n', re.S | re.M)
# Include guards, includes, and what adapts the declarations to a compiler.
PLUMBING = re.compile(r'^#if(?:def __cplusplus| defined\(__GNUC__\))\n(?s:.*?)^#endif\n'
                      r'|^#(?:ifndef|endif|include|define \w+_H$|define PAWL_ERROR\(|undef).*\n'
                      r'|^struct \w+;\n|^PAWL_FORMAT\(\d\)\s', re.M)


def inline(text):
    """Marks the library's names as code, and escapes what Markdown would interpret."""
    parts = re.split(r'(`[^`]*`|\b(?:pawl|PAWL)_\w*(?:\.h\b)?)', text)
    text = ''.join(f'`{part.strip("`")}`' if at % 2 else re.sub(r'[*<\[]|\b_', r'\\\g<0>', part)
                   for at, part in enumerate(parts))
    return re.sub(r'the\sschema\s([A-Z]\w+)(?: of the HTTP API)?', schema_link, text)


def schema_link(match):
    schema = match[1]
    if f'# {schema}\n' not in (ROOT / 'docs/reference/http-api.md').read_text():
        sys.exit(f'a header names {schema}, which is no schema of the HTTP API')
    return f'[{schema}](http-api.md#{schema.lower()})'


def prose(comment):
    """Indented lines are examples or tables, and keep their layout."""
    lines = [re.sub(r'^ (\*( |$))?', '', line).rstrip() for line in comment.split('\n')]
    blocks = []
    for text in re.split(r'\n\n|\n(?=\d\. )', '\n'.join(lines)):
        if number := re.match(r'\d\. ', text):
            parts = [' '.join(text.split())]
        else:
            parts = re.split(r'((?:^ .*\n?)+)', text, flags=re.M)
        for at, part in enumerate(parts):
            if at % 2:
                blocks.append(f'```text\n{textwrap.dedent(part).rstrip()}\n```')
            elif part.strip():
                blocks.append(textwrap.fill(inline(' '.join(part.split())), 100,
                                            subsequent_indent='   ' if number else '',
                                            break_long_words=False, break_on_hyphens=False))
    return blocks


def declarations(code):
    return [f'```c\n{code.strip()}\n```'] if code.strip() else []


def entry(comment, code):
    if title := re.fullmatch(r' ---- (.+) ---- ', comment):
        return [f'### {title[1]}', *declarations(code)]
    described, _, others = code.partition('\n\n')
    if code.startswith('\n'):
        described, others = '', code
    name = re.search(r'\b(pawl_\w+)(?:\(|\)\(| \{)', described)
    heading = [f'#### `{name[1]}`'] if name and name[0].endswith('(') else []
    return [*heading, *prose(comment), *declarations(described), *declarations(others)]


def entries(text):
    _, *parts = COMMENT.split(PLUMBING.sub('', text))
    return [block for comment, code in zip(parts[::2], parts[1::2], strict=True)
            for block in entry(comment, code)]


def errors():
    """The short header includes these. Their codes have a page of their own."""
    text = (ROOT / 'proto/base/pawl_error.h').read_text()
    code = COMMENT.sub('', PLUMBING.sub('', text[text.index('enum pawl_outcome {'):]))
    return ['### Errors', ERRORS, *declarations(re.sub(r' +/\*.*\*/', '', code))]


def page():
    client, admin = ([f'## `{name}`', *entries((ROOT / 'client' / name).read_text())]
                     for name in HEADERS)
    return '\n'.join([INTRODUCTION, '\n\n'.join([*client, *errors(), *admin]), ''])


def main():
    text = page()
    sources = ''.join((ROOT / 'client' / name).read_text() for name in HEADERS)
    shown = ''.join(re.findall(r'^```c\n.*?^```', text, re.S | re.M))
    names = set(re.findall(r'\b(pawl_\w+)(?:\(| \{)', COMMENT.sub('', sources)))
    missing = sorted(names - set(re.findall(r'\w+', shown)))
    if missing or len(names) < 150:
        sys.exit(f'the page omits {missing} of {len(names)} declarations')

    if os.environ.get('PAWL_REWRITE'):
        PAGE.write_text(text)
    if PAGE.read_text() != text:
        sys.exit(f'{PAGE} is out of date; run scripts/generate')


if __name__ == '__main__':
    main()
