/** The public HTTP API, typed by its OpenAPI document (`npm run types` generates the schema). */

import { request, type RequestOptions } from './request';
import type { components, paths } from './schema';

export { ApiError, newRequestId } from './request';

export type Schemas = components['schemas'];

type Method = 'get' | 'post' | 'put' | 'delete';

export type PathOf<M extends Method> = {
  [P in keyof paths]: paths[P] extends Record<M, object> ? P : never;
}[keyof paths];

type JsonOf<T> = T extends { content: { 'application/json': infer Body } } ? Body : undefined;

type BodyOf<Operation> = Operation extends { requestBody: infer Body }
  ? { body: JsonOf<Body> }
  : Operation extends { requestBody?: infer Body }
    ? { body?: JsonOf<Body> }
    : never;

export type Options<P extends keyof paths, M extends Method> = paths[P][M] extends {
  parameters: infer Parameters;
}
  ? Omit<Parameters, 'header' | 'cookie'> &
      BodyOf<paths[P][M]> &
      Pick<RequestOptions, 'requestId' | 'signal' | 'slow' | 'waitSeconds'>
  : never;

export type Answer<P extends keyof paths, M extends Method> = paths[P][M] extends {
  responses: infer Responses;
}
  ? JsonOf<Responses[keyof Responses & (200 | 201 | 202 | 204)]>
  : never;

function method<M extends Method>(name: M) {
  return <P extends PathOf<M>>(path: P, options: Options<P, M>) =>
    request(name.toUpperCase(), path, options) as Promise<Answer<P, M>>;
}

/** Each function rejects with an `ApiError`. */
export const api = {
  get: method('get'),
  post: method('post'),
  put: method('put'),
  delete: method('delete'),
};
