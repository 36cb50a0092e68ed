/** Changes the namespace in the YAML or JSON text of a definition. */

const MEMBER = /(["']?\bnamespace["']?\s*:\s*["']?)([\w.-]+)/g;
const STRING_OR_COMMENT = /"(\\.|[^"\\\n])*"|'[^'\n]*'|(^|[ \t])#.*/gm;

type Key = [name: string, position: number];

function keyAtEnd(text: string): Key {
  const key = /["']?\b([\w.-]+)["']?\s*:\s*(&\S+\s*)?$/.exec(text);
  return [key?.[1] ?? '', key?.index ?? 0];
}

/** Returns the key of the mapping that has a key at this position. */
function parentKey(text: string, position: number): Key {
  const before = text.slice(0, position);
  if (/[{,]$/.test(before.trimEnd())) {
    let at = position;
    for (let depth = 1; depth > 0 && at > 0;) {
      if (text[--at] === '}') depth++;
      else if (text[at] === '{') depth--;
    }
    return keyAtEnd(text.slice(0, at));
  }
  const lines = before.split('\n');
  const column = lines.pop()?.length ?? 0;
  const isOuter = (line = ''): boolean => /[^\s-]/.test(line.slice(0, column));
  while (lines.length > 0 && !isOuter(lines.at(-1))) lines.pop();
  return keyAtEnd(lines.join('\n'));
}

export function moveDefinition(source: string, namespace: string): string {
  // Positions in this text are those of the source.
  const text = source.replace(STRING_OR_COMMENT, (match) =>
    /^["']/.test(match) ? match : ' '.repeat(match.length),
  );
  const places = new Map<number, string>();
  let original: string | undefined;
  for (const { index, 2: name } of text.matchAll(MEMBER)) {
    const [parent, position] = parentKey(text, index);
    const path = `${parentKey(text, position)[0]}.${parent}`;
    if (path === '.document') original = name;
    places.set(index, path);
  }
  return source.replace(MEMBER, (member, key: string, name: string, index: number) => {
    const isOwn = ['.document', 'run.workflow'].includes(places.get(index) ?? '');
    return isOwn && name === original ? key + namespace : member;
  });
}
