// Maps between positions in the text and tasks.
import type { Graph, Task } from '../../diagram/graph';
import { entryAt, entryEnd, type Tree } from './source';

export interface Range {
  from: number;
  to: number;
}

/** Returns undefined for a task that an alias supplies. */
export function rangeOf(tree: Tree, task: Task): Range | undefined {
  const entry = entryAt(tree, task.path);
  return entry && { from: entry.key.range[0], to: entryEnd(tree.text, entry) };
}

/** Returns the innermost task whose text contains `offset`. */
export function taskAt(tree: Tree, { root }: Graph, offset: number): Task | undefined {
  const search = (tasks: Task[]): Task | undefined => {
    const found = tasks.find((task) => {
      const range = rangeOf(tree, task);
      return range && range.from <= offset && offset <= range.to;
    });
    return found && (search(found.lists.flatMap((list) => list.tasks)) ?? found);
  };
  return search(root.tasks);
}

/** Returns the key or value at a position of the linter, which counts code points from 1. */
export function tokenAt(text: string, line = 1, column = 1): Range {
  const lines = text.split('\n', line);
  const last = lines.pop() ?? '';
  const before = [...last].slice(0, column - 1).join('');
  const from = lines.reduce((sum, each) => sum + each.length + 1, before.length);
  const token = /^(?:'[^']*'|"[^"]*"|[\w.-]+(?=:(?: |$))|.*?(?= #|$))/.exec(
    last.slice(before.length),
  );
  return { from, to: from + (token?.[0].length ?? 0) };
}
