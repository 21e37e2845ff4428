import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

const CHECK_MS = 5000;

/** The checks without a sign of life after which a daemon is given up. The first one sends a question. */
const SILENT_CHECKS = 3;

const NEW_SOCKETS = 'net.client.socket';

/**
 * Notices a daemon that has stopped answering. Every byte is a sign of life: the keepalive of grpc-js would end a slow link, on which its ping
 * waits behind messages. It counts checks instead of time, so that a blocked event loop is not taken for a silent daemon.
 */
export class Liveness {
  readonly #sockets: Socket[] = [];
  #timer: NodeJS.Timeout | undefined;
  #answers = 0;
  #signs = 0;
  #silentChecks = 0;

  /** Notes the sockets that an attempt to connect opens, which grpc-js does not show. Without any, only answers are signs of life. */
  async observe(connect: () => Promise<void>): Promise<void> {
    const attempt = new AsyncLocalStorage<boolean>();
    const onSocket = (message: unknown): void => {
      if (attempt.getStore()) {
        this.#sockets.push((message as { socket: Socket }).socket);
      }
    };
    subscribe(NEW_SOCKETS, onSocket);
    try {
      await attempt.run(true, connect);
    } finally {
      unsubscribe(NEW_SOCKETS, onSocket);
      attempt.disable();
    }
  }

  start(isNeeded: () => boolean, ask: () => Promise<unknown>, onSilent: () => void): void {
    const onAnswer = (): unknown => this.#answers++;
    this.#timer = setInterval(() => {
      const signs = this.#sockets.reduce((sum, socket) => sum + socket.bytesRead, this.#answers);
      this.#silentChecks = signs === this.#signs && isNeeded() ? this.#silentChecks + 1 : 0;
      this.#signs = signs;
      if (this.#silentChecks === 1) {
        // A refusal is an answer too.
        ask().then(onAnswer, onAnswer);
      } else if (this.#silentChecks === SILENT_CHECKS) {
        onSilent();
        this.#sockets.forEach((socket) => socket.destroy());
      }
    }, CHECK_MS).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
