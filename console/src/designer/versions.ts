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

/** Explains why deploying a draft may revert the changes of the highest version, if it may. */
export function overwriteWarning(
  definition: string,
  highest?: string,
  basedOn?: string,
): string | undefined {
  if (highest === undefined || basedOn === `${definition}@${highest}`) return undefined;
  const origin = basedOn?.startsWith(`${definition}@`)
    ? `This draft is based on ${basedOn.slice(definition.length + 1)}, but the newer version ${highest} is deployed.`
    : `Version ${highest} is deployed, and this draft may not be based on it.`;
  return `${origin} To keep its changes, open it from Definitions and repeat yours there.`;
}
