/** Comparing slices is much faster than comparing their characters one by one. */
const SLICE_LENGTHS = [1024, 32, 1];

/** Returns the greatest length, up to `limit`, in which `isSame` holds for every slice. */
function commonLength(limit: number, isSame: (from: number, to: number) => boolean): number {
  let length = 0;
  for (const slice of SLICE_LENGTHS)
    while (length + slice <= limit && isSame(length, length + slice)) length += slice;
  return length;
}

const fromEnd = (text: string, from: number, to: number) =>
  text.slice(text.length - to, text.length - from);

/** Returns the one replacement that turns `before` into `after` and keeps their common ends. */
export function difference(before: string, after: string) {
  const shorter = Math.min(before.length, after.length);
  const head = commonLength(
    shorter,
    (from, to) => before.slice(from, to) === after.slice(from, to),
  );
  const tail = commonLength(
    shorter - head,
    (from, to) => fromEnd(before, from, to) === fromEnd(after, from, to),
  );

  return { from: head, to: before.length - tail, insert: after.slice(head, after.length - tail) };
}
