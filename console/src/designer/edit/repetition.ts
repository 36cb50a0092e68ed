// Whether a step may run again after an attempt whose outcome is unknown.
import { stringAt, valueAt, type Path } from '../../diagram/graph';
import { clearValue, setValue, type Action } from './actions';

export const AT_MOST_ONCE = ['metadata', 'pawl', 'atMostOnce'];
export const HARMLESS = ['metadata', 'pawl', 'harmless'];

const needsChoice = (method = ''): boolean => /^(post|patch)$/i.test(method);

/** Sets `atMostOnce` of the task at `path`, or removes it. */
export function setAtMostOnce(document: unknown, path: Path, isOnce?: boolean): Action {
  const full = [...path, ...AT_MOST_ONCE];
  return isOnce === undefined
    ? { changes: clearValue(document, full, path.length) }
    : setValue(full, isOnce);
}

/** Sets a task's HTTP method. A POST or PATCH does not repeat unless its author allows that. */
export function setMethod(document: unknown, path: Path, method: string): Action {
  const methodPath = [...path, 'with', 'method'];
  const { changes } = setValue(methodPath, method);
  const isStated = valueAt(document, [...path, ...AT_MOST_ONCE]) !== undefined;
  const isHarmless = valueAt(document, [...path, ...HARMLESS]) === true;

  if (needsChoice(method) && !isStated)
    return { changes: [...changes, ...setAtMostOnce(document, path, !isHarmless).changes] };
  if (!needsChoice(method) && isStated && needsChoice(stringAt(document, methodPath)))
    return { changes: [...changes, ...setAtMostOnce(document, path).changes] };
  return { changes };
}
