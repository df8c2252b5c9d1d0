import { BINLOG_PORT } from '@radondb/api/agent-protocol';
import type { Logger } from 'pino';
import { ServiceProxy } from '../services/service-proxy.ts';

/** The address on 127.0.0.1 that leads to the binlog endpoint of the current primary. */
export class BinlogEndpoint {
  readonly #proxy: ServiceProxy;
  #host: string | undefined;

  constructor(log: Logger) {
    this.#proxy = new ServiceProxy(log);
  }

  /**
   * @param address the listen address, or undefined while the endpoint is disabled
   * @param host the address of the primary, or undefined while there is none
   */
  follow(address: string | undefined, host: string | undefined): void {
    // A former primary that hangs cannot end its streams.
    if (host !== undefined && host !== this.#host) this.#proxy.disconnect();
    this.#host = host ?? this.#host;
    const targets = host === undefined ? [] : [{ host, port: BINLOG_PORT }];
    this.#proxy.use(new Map(address === undefined ? [] : [[address, targets]]));
  }

  close(): void {
    this.#proxy.close();
  }
}
