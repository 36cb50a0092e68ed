// The export with which a task keeps its whole result in `$context`.
import { stringAt, type Task } from '../../diagram/graph';

export const keepAs = (key: string) => ({ as: `$context + { ${key}: . }` });

export const keptKey = ({ body }: Task) =>
  /^\$context \+ \{ (\w+): \. \}$/.exec(stringAt(body, ['export', 'as']) ?? '')?.[1];
