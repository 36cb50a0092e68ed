const isPrerelease = (version: string) => /^[\d.]+-/.test(version);

/**
 * Keeps the draft's version if it is free. A pre-release is followed by another pre-release.
 * `deployed` has the highest version first.
 */
export function proposeVersion(own: string, deployed: readonly string[]): string {
  if (!deployed.includes(own)) return own;
  if (isPrerelease(own)) {
    const base = own.replace(/\+.*/, '');
    const next = /\.\d+$/.test(base)
      ? base.replace(/\d+$/, (count) => `${BigInt(count) + 1n}`)
      : `${base}.1`;
    return proposeVersion(next, deployed);
  }
  const [major, minor = '0'] = (deployed[0] ?? own).split('.');
  return `${major}.${BigInt(minor) + 1n}.0`;
}
