import type { components } from './openapi.js';

/** The request and response bodies of the HTTP API, by their names in the OpenAPI document. */
export type Schemas = components['schemas'];
