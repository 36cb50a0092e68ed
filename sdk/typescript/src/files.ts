/** The calls for files. */
import type { Caller, ReadOptions } from './caller.js';
import { invalid } from './errors.js';
import { BYTES_PER_MS_MIN } from './platform.js';
import type { Schemas } from './types.js';

/** Stands for a file in the data of a run. */
export type FileReference = Schemas['FileReference'];

export interface UploadOptions extends ReadOptions {
  /** Default: `file`. */
  name?: string;
  /** The media type. Default: `application/octet-stream`. */
  type?: string;
}

const UPLOAD = {
  operation: 'upload',
  method: 'POST',
  isAnswer: (body: Record<string, unknown>) => typeof body.$file === 'string',
};
const DOWNLOAD = { operation: 'download', method: 'GET' };

export async function upload(
  caller: Caller,
  content: Uint8Array,
  { name, type = 'application/octet-stream', signal }: UploadOptions,
): Promise<FileReference> {
  if (!ArrayBuffer.isView(content)) throw invalid('the content of a file must be a Uint8Array');
  if (!/^[ -~]+$/.test(type)) throw invalid('a media type must be printable ASCII');

  const transfer = { content, type, durationMs: content.byteLength / BYTES_PER_MS_MIN };
  return caller.call(UPLOAD, 'files', { signal, query: { name }, transfer });
}

export async function download(
  caller: Caller,
  reference: Partial<FileReference> | undefined,
  { signal }: ReadOptions,
): Promise<Uint8Array> {
  const [, namespace, id] = /^([A-Za-z\d-]+)\/([\da-f]{64})$/.exec(reference?.$file ?? '') ?? [];
  if (!id) throw invalid('a reference to a file is an object whose $file is NAMESPACE/ID');

  const transfer = { durationMs: (reference?.size ?? 0) / BYTES_PER_MS_MIN };
  return caller.call(DOWNLOAD, `/v1/namespaces/${namespace}/files/${id}`, { signal, transfer });
}
