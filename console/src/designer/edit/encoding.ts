// The editor works on text with LF line ends and no byte order mark. A file keeps its own.

const BOM = '\ufeff';

export function normalize(file: string): string {
  return (file.startsWith(BOM) ? file.slice(1) : file).replace(/\r\n?/g, '\n');
}

/** Returns `text` with the byte order mark and the first line end of `original`. */
export function encodeLike(original: string, text: string): string {
  const lineEnd = /\r\n?|\n/.exec(original)?.[0] ?? '\n';
  return (original.startsWith(BOM) ? BOM : '') + text.replaceAll('\n', lineEnd);
}

export function hasMixedLineEnds(file: string): boolean {
  return encodeLike(file, normalize(file)) !== file;
}

const FILE_BYTES_MAX = 256 * 1024;

/** Reads a file that the user chose, or throws an error that says why it cannot be used. */
export async function readTextFile(file: Blob & { name: string }): Promise<string> {
  if (file.size > FILE_BYTES_MAX) throw new Error(`${file.name} is larger than 256 KiB.`);
  const bytes = await file.arrayBuffer();
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    if (!text.includes('\0')) return text;
  } catch {
    // Reported below, like UTF-16 without a byte order mark.
  }
  throw new Error(`${file.name} is not UTF-8 text. Save it as UTF-8 and import it again.`);
}
