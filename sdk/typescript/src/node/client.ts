import { BaseClient, type BaseClientOptions } from '../client.js';
import type { ConnectionOptions } from './options.js';
import { nodePlatform } from './transport.js';

export interface ClientOptions extends BaseClientOptions, ConnectionOptions {}

/** Starts, inspects and repairs the workflows of one namespace. */
export class Client extends BaseClient {
  constructor(options: ClientOptions = {}) {
    super(options, nodePlatform(options));
  }
}
