// A warning that the analyst has accepted stays silent, but only for what it was about.
import { isEqual } from '../edit/changes';
import type { Doubt, Process } from './process';

const isSame = (a: Doubt, b: Doubt) =>
  a.id === b.id && a.topic === b.topic && isEqual(a.about, b.about);

export const isAccepted = ({ accepted = [] }: Process, doubt: Doubt) =>
  accepted.some((each) => isSame(each, doubt));

export function revoke(process: Process, doubts: Doubt[]): Process {
  const { accepted: old = [], ...rest } = process;
  const accepted = old.filter((each) => !doubts.some((doubt) => isSame(each, doubt)));
  return accepted.length > 0 ? { ...rest, accepted } : rest;
}

export function accept(process: Process, doubts: Doubt[]): Process {
  const { accepted = [] } = revoke(process, doubts);
  return { ...process, accepted: [...accepted, ...doubts] };
}

/** Returns a warning at the block `id` that can be accepted. */
export const doubtful = (id: string, topic: string, about: string[], message: string) => ({
  block: id,
  message,
  doubts: [{ id, topic, about, text: message }],
});
