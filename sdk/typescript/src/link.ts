/**
 * One HTTP/1.1 connection that carries one request at a time. `node:http` and `fetch` need several
 * times more processor time per request than the cluster needs for the whole workflow.
 */
import net from 'node:net';
import tls from 'node:tls';

import type { TlsOptions } from './connection.js';

const HEAD_BYTES_MAX = 64 << 10;
const EMPTY: Buffer = Buffer.alloc(0);

export interface Reply {
  status: number;
  /** The status line and the headers. */
  head: string;
  text: string;
}

/** Assembles one response from the bytes that arrive. */
export class ResponseReader {
  #state: 'head' | 'sized' | 'chunk-size' | 'chunk' | 'trailer' | 'until-close' | 'done' = 'head';
  #unread = EMPTY;
  #remaining = 0;
  #head = '';
  #status = 0;
  readonly #body: Buffer[] = [];
  /** Whether the connection can carry another request once the response is complete. */
  reusable = false;

  /** Returns the response once it is complete. Throws if the bytes are not HTTP. */
  push(bytes: Buffer): Reply | undefined {
    this.#unread = this.#unread.length > 0 ? Buffer.concat([this.#unread, bytes]) : bytes;
    while (this.#state !== 'done') if (!this.#advance()) return undefined;
    this.reusable &&= this.#unread.length === 0;
    return this.#reply();
  }

  /** Returns the response if the end of the connection completes it. */
  end(): Reply | undefined {
    return this.#state === 'until-close' ? this.#reply() : undefined;
  }

  #reply(): Reply {
    const body = this.#body.length === 1 ? (this.#body[0] as Buffer) : Buffer.concat(this.#body);
    return { status: this.#status, head: this.#head, text: body.toString() };
  }

  /** Consumes one element of the response. Returns false if more bytes are needed. */
  #advance(): boolean {
    if (this.#state === 'sized' || this.#state === 'chunk' || this.#state === 'until-close') {
      const size = Math.min(this.#remaining, this.#unread.length);
      this.#body.push(this.#unread.subarray(0, size));
      this.#unread = this.#unread.subarray(size);
      this.#remaining -= size;
      if (this.#remaining > 0) return false;
      this.#state = this.#state === 'chunk' ? 'chunk-size' : 'done';
      return true;
    }
    const delimiter = this.#state === 'head' ? '\r\n\r\n' : '\r\n';
    const end = this.#unread.indexOf(delimiter, 0, 'latin1');
    if (end < 0 && this.#unread.length > HEAD_BYTES_MAX)
      throw new Error('the response is not HTTP');
    if (end < 0) return false;
    const text = this.#unread.toString('latin1', 0, end);
    this.#unread = this.#unread.subarray(end + delimiter.length);
    if (this.#state === 'head') this.#readHead(text);
    else if (this.#state === 'trailer') this.#state = text ? 'trailer' : 'done';
    else if (text) this.#readChunkSize(text); // an empty line ends the previous chunk
    return true;
  }

  #readHead(head: string): void {
    const line = /^HTTP\/1\.([01]) (\d{3})/.exec(head);
    if (!line) throw new Error('the response is not HTTP');
    this.#head = head;
    this.#status = Number(line[2]);
    if (this.#status < 200) return;
    this.reusable = line[1] === '1' && !/\nconnection:.*close/i.test(head);
    const length = /\ncontent-length: *(\d+)/i.exec(head);
    if (this.#status === 204 || this.#status === 304) {
      this.#state = 'done';
    } else if (/\ntransfer-encoding:.*chunked/i.test(head)) {
      this.#state = 'chunk-size';
    } else {
      this.#state = length ? 'sized' : 'until-close';
      this.#remaining = length ? Number(length[1]) : Infinity;
    }
  }

  #readChunkSize(line: string): void {
    if (!/^[\da-f]+\s*(;|$)/i.test(line)) throw new Error('the response has an invalid chunk');
    this.#remaining = parseInt(line, 16);
    this.#state = this.#remaining > 0 ? 'chunk' : 'trailer';
  }
}

export class Link {
  /** False until the handshakes are complete; nothing has been sent before. */
  connected = false;
  readonly #socket: net.Socket;
  #reader = new ResponseReader();
  #settle: ((outcome: Reply | Error) => void) | undefined;

  constructor(url: URL, options: TlsOptions, connectTimeoutMs: number) {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    const secure = url.protocol === 'https:';
    const address = { host, port: Number(url.port || (secure ? 443 : 80)) };
    const name = net.isIP(host) ? {} : { servername: host };
    const socket = (this.#socket = secure
      ? tls.connect({ ...address, ...name, ...options })
      : net.connect(address));
    // The timer of a request keeps the process alive; an idle connection does not.
    socket.setNoDelay(true).setTimeout(connectTimeoutMs).unref();
    socket.once(secure ? 'secureConnect' : 'connect', () => {
      this.connected = true;
      socket.setTimeout(0);
    });
    socket.on('timeout', () => this.close(new Error('connecting timed out')));
    socket.on('error', (error: Error) => this.close(error));
    socket.on('end', () => this.close(this.#reader.end()));
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
  }

  get open(): boolean {
    return !this.#socket.destroyed;
  }

  /** Sends a request, and calls `settle` once. */
  send(request: string, settle: (outcome: Reply | Error) => void): void {
    this.#settle = settle;
    this.#socket.write(request);
  }

  close(outcome: Reply | Error = new Error('the connection was closed')): void {
    this.#socket.destroy();
    this.#finish(outcome);
  }

  #receive(bytes: Buffer): void {
    let reply: Reply | undefined;
    try {
      reply = this.#reader.push(bytes);
    } catch (error) {
      return this.close(error as Error);
    }
    if (!this.#settle || (reply && !this.#reader.reusable)) this.close(reply);
    else if (reply) this.#finish(reply);
  }

  #finish(outcome: Reply | Error): void {
    const settle = this.#settle;
    this.#settle = undefined;
    this.#reader = new ResponseReader();
    settle?.(outcome);
  }
}
