// The definitions in examples/patterns, which the build bundles as templates for a new draft.
const files = import.meta.glob<string>(['../../../examples/patterns/*.yaml', '!**/*.test.yaml'], {
  query: '?raw',
  import: 'default',
  eager: true,
});

export interface Pattern {
  name: string;
  text: string;
}

/** Returns the patterns by name, moved to `namespace` along with the children that they run. */
export function cookbook(namespace: string): Pattern[] {
  return Object.entries(files)
    .map(([path, text]) => ({
      name: path.slice(path.lastIndexOf('/') + 1, -'.yaml'.length),
      text: text.replace(/\bnamespace: patterns\b/g, () => `namespace: '${namespace}'`),
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
}
