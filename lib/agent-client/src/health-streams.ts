/** A member's health streams. Wherever there is none, reports are sent as requests. */
import type { Socket } from 'node:net';
import type { MemberHealth } from '@radondb/api';
import type { HealthStream } from './health-stream.ts';

const REDIAL_MS = 5_000;

export interface HealthStreamsParts {
  readonly self: string;
  dial(member: string): Promise<HealthStream>;
  /** Records a report. Returns false if the member has a newer agent than the sender. */
  hear(health: MemberHealth, socket: Socket): boolean;
  /** The last report may not have arrived. */
  onClosed(member: string): void;
}

export class HealthStreams {
  readonly #parts: HealthStreamsParts;
  readonly #open = new Map<string, HealthStream>();
  readonly #dialAtMs = new Map<string, number>();

  constructor(parts: HealthStreamsParts) {
    this.#parts = parts;
  }

  of(member: string): HealthStream | undefined {
    return this.#open.get(member);
  }

  /** Call it for a report that came as a request. The member with the lower name dials. */
  offer({ member, capabilities }: MemberHealth): void {
    if (member <= this.#parts.self || !capabilities?.includes('health-stream-v1')) return;
    if (this.#open.has(member) || performance.now() < (this.#dialAtMs.get(member) ?? 0)) return;
    this.#dialAtMs.set(member, performance.now() + REDIAL_MS);
    this.#parts.dial(member).then(
      (stream) => this.add(stream),
      () => {},
    );
  }

  add(stream: HealthStream): void {
    const { peer, socket } = stream;
    this.#open.get(peer)?.socket.destroy();
    this.#open.set(peer, stream);
    stream.receive((health) => this.#parts.hear(health, socket));
    socket.once('close', () => {
      if (this.#open.get(peer) === stream) this.#open.delete(peer);
      this.#parts.onClosed(peer);
    });
  }

  /** Closes the current streams. New ones can be opened afterwards. */
  disconnect(): void {
    for (const { socket } of this.#open.values()) socket.destroy();
  }
}
