/** The data and the message that an error carries to the cluster. */
import { messageOf, type RejectedError, type StepError } from './errors.js';
import { parse, stringify } from './json.js';

const DATA_BYTES_MAX = 16_384;

/** Returns the members for an error's data. Data that cannot be sent must not hide the error. */
export function dataMembers(error: StepError | RejectedError): {
  data?: unknown;
  dataOmitted?: true;
} {
  const data = error['~data'];
  if (data === undefined || data === null) return {};

  let reason;
  try {
    const text = stringify(data);
    const size = new TextEncoder().encode(text).length;
    if (size <= DATA_BYTES_MAX) return { data: parse(text) };
    reason = `it has ${size} bytes, and the limit is 16 KiB`;
  } catch (cause) {
    reason = messageOf(cause);
  }

  console.warn('pawl: the data of an error is omitted: %s', reason);
  return { dataOmitted: true };
}
