const collator = new Intl.Collator('en', { numeric: true });

function split(version: string): [release: string, prerelease: string] {
  const [, release = '', prerelease = ''] = /^([^-+]*)(?:-([^+]*))?/.exec(version) ?? [];
  return [release, prerelease];
}

/** Orders semantic versions: 1.2.0-rc.1 < 1.2.0 < 1.10.0. */
export function compareVersions(a: string, b: string): number {
  const [[releaseA, preA], [releaseB, preB]] = [split(a), split(b)];
  return (
    collator.compare(releaseA, releaseB) ||
    Number(!preA) - Number(!preB) ||
    collator.compare(preA, preB)
  );
}

/** Returns the version that a start uses by default, from a list with the highest first. */
export function latestRelease<T extends { version: string; withdrawn?: boolean }>(
  versions: T[],
): T | undefined {
  return versions.find(({ version, withdrawn }) => !withdrawn && !split(version)[1]) ?? versions[0];
}
