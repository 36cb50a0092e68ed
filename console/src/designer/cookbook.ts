// The templates for a new draft: the business processes in gallery/, then examples/patterns.
const files = import.meta.glob<string>(
  ['./gallery/*.yaml', '../../../examples/patterns/*.yaml', '!**/*.test.yaml'],
  {
    query: '?raw',
    import: 'default',
    eager: true,
  },
);

export interface Pattern {
  name: string;
  text: string;
  summary: string;
  isProcess: boolean;
}

/** Returns the patterns by name, moved to `namespace` along with the children that they run. */
export function cookbook(namespace: string, mail = 'mail.main'): Pattern[] {
  return Object.entries(files)
    .map(([path, text]) => ({
      name: path.slice(path.lastIndexOf('/') + 1, -'.yaml'.length),
      summary: /^[^]*?\.(?=\s)/.exec(text)?.[0].replace(/^# */gm, '') ?? '',
      isProcess: path.startsWith('./'),
      text: text
        .replace(/\bnamespace: patterns\b/g, () => `namespace: '${namespace}'`)
        .replaceAll('call: mail.main', `call: ${mail}`),
    }))
    .sort((a, b) => Number(b.isProcess) - Number(a.isProcess) || a.name.localeCompare(b.name));
}
