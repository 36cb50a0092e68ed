/** References to stored files, and where the current page may upload and download them. */

import { useParams, useSearchParams } from 'react-router';
import { urlOf } from '../api/request';
import { isObject } from '../lib/json';

export interface FileReference {
  $file: string;
  name?: unknown;
  size?: unknown;
  type?: unknown;
}

export function isFileReference(value: unknown): value is FileReference {
  const path = isObject(value) ? value.$file : undefined;
  return typeof path === 'string' && /^[A-Za-z0-9-]+\/[0-9a-f]{64}$/.test(path);
}

export const fileNameOf = ({ name }: FileReference) =>
  typeof name === 'string' && name !== '' ? name : 'file';

/** The pages of operators have the namespace in their path, and the inbox in its query. */
export function useFileNamespace(): string | undefined {
  const { namespace } = useParams();
  const [query] = useSearchParams();
  return namespace ?? query.get('namespace') ?? undefined;
}

/** In the inbox, a user reaches a file only through its task, decision or request. */
export function useDownloadUrl(file: FileReference): string | undefined {
  const isOperator = useParams().namespace !== undefined;
  const [query] = useSearchParams();
  const [task, request] = [query.get('task'), query.get('request')];
  const [namespace = '', fileId = ''] = file.$file.split('/');

  let owner = '';
  if (!isOperator && task) owner = '/tasks/{id}';
  else if (!isOperator && request) owner = '/requests/{id}';
  else if (!isOperator) return undefined;
  return urlOf(`/v1/namespaces/{namespace}${owner}/files/{fileId}`, {
    path: { namespace, fileId, id: task ?? request ?? '' },
    query: { name: fileNameOf(file), decided: query.get('view') === 'decisions' || undefined },
  });
}
