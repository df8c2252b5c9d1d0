/** The response to one watch. The built-in API server writes its lines, which a fault can hold back or cut. */
import type { ServerResponse } from 'node:http';
import type { Fault } from './faults.ts';
import type { ApiRequest } from './request.ts';

export class Watcher {
  isMute: boolean;
  readonly #request: ApiRequest;
  readonly #response: ServerResponse;
  readonly #fault: Fault | null;
  readonly #onEnd: () => void;
  #sent = 0;
  #isEnded = false;

  constructor(
    request: ApiRequest,
    response: ServerResponse,
    fault: Fault | null,
    onEnd: () => void,
  ) {
    this.#request = request;
    this.#response = response;
    this.#fault = fault;
    this.#onEnd = onEnd;
    this.isMute = fault?.kind === 'mute-watch';
    response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
    response.on('close', () => this.#end());
  }

  /** What the built-in API server takes for the response. The head is already sent. */
  readonly express = {
    status: () => this.express,
    set: () => this.express,
    flushHeaders: () => {},
    on: (event: string, listener: () => void) => this.#response.on(event, listener),
    write: (line: string) => this.#write(line),
    end: () => this.#response.end(),
  };

  send(type: string, object: unknown): void {
    this.#write(`${JSON.stringify({ type, object })}\n`);
  }

  bookmark(resourceVersion: string): void {
    const { query, apiVersion } = this.#request;
    if (query.get('allowWatchBookmarks') !== 'true') return;
    this.send('BOOKMARK', { kind: 'Bookmark', apiVersion, metadata: { resourceVersion } });
  }

  cut(): void {
    this.#response.socket?.destroy();
    this.#end();
  }

  #write(line: string): void {
    if (this.isMute || this.#isEnded) return;
    const fault = this.#fault;
    this.#sent += 1;
    if (fault?.kind !== 'cut-watch' || this.#sent < fault.afterEvents) {
      this.#response.write(line);
      return;
    }
    // The connection is torn, not closed: what was written may or may not arrive.
    this.#end();
    this.#response.write(fault.midLine ? line.slice(0, line.length >> 1) : line, () => this.cut());
  }

  #end(): void {
    this.#isEnded = true;
    this.#onEnd();
  }
}
