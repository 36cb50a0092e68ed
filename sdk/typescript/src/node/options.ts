import type { BaseConnectionOptions } from '../connection.js';

/** PEM texts for `https` URLs. */
export interface TlsOptions {
  /** The authorities to trust. Default: those of Node.js and `NODE_EXTRA_CA_CERTS`. */
  ca?: string;
  /** A client certificate and its private key. */
  cert?: string;
  key?: string;
}

/** An `http.Agent` or `https.Agent`. This type does not need the declarations of Node.js. */
export interface HttpAgent {
  maxSockets: number;
  destroy(): void;
}

export interface ConnectionOptions extends BaseConnectionOptions {
  tls?: TlsOptions;
  /**
   * Provides the connections, instead of the SDK's pool and the proxy variables. A worker with an
   * agent polls on the main thread, so its handlers must not block the event loop.
   */
  agent?: HttpAgent;
}
