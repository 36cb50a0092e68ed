// Pages that only ask whether a definition has blocks need not load the rest of the model.
import { valueAt } from '../../lib/json';

export const settingsOf = (definition: unknown) =>
  valueAt(definition, 'document', 'metadata', 'designer');

/** Reports whether the designer has written the definition, whatever has happened to it since. */
export const isDesigned = (definition: unknown) => settingsOf(definition) !== undefined;
