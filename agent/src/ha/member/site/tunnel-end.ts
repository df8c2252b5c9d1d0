/** Decides where a tunnel from the standby ends: at the primary or donor that it names, or nowhere (D3). */

import type { WriteSession } from '@radondb/mysql/accounts';
import { timeoutSignal } from '@radondb/runtime';
import { currentPrimaryTerm } from '../../core/cluster-log.ts';
import { isSameWriter, writerOf } from '../../core/site-status.ts';
import { ensureLinkAccount, withoutSuperReadOnly } from '../../mysqld/accounts/site-accounts.ts';
import { linkUser, type TunnelEnd, type TunnelTarget, type WriterId } from '../../site-ports.ts';
import { liveEpoch } from '../epoch-mark.ts';
import type { Member } from '../member.ts';
import type { SiteContext } from './state.ts';

const ACCOUNT_MS = 5_000;

type Context = Pick<
  SiteContext,
  'cluster' | 'config' | 'credentials' | 'otherSite' | 'primaryState' | 'server'
>;

export class TunnelEnds {
  readonly #context: Context;
  readonly #member: Pick<Member, 'inTurn'>;
  #open: { readonly writer: WriterId; readonly ended: AbortController } | null = null;
  #account: { readonly key: string; readonly ready: Promise<void> } | null = null;

  constructor(context: Context, member: Pick<Member, 'inTurn'>) {
    this.#member = member;
    this.#context = context;
    context.cluster.subscribe(() => {
      if (this.#open === null || this.#isCurrent(this.#open.writer)) return;
      this.#open.ended.abort(new Error('the epoch or the term has ended'));
      this.#open = null;
    });
  }

  async of(writer: TunnelTarget): Promise<TunnelEnd> {
    if (writer.donor !== undefined) return await this.#toDonor(writer, writer.donor);
    const { cluster, config, primaryState } = this.#context;
    const refusal = {
      kind: 'refuse',
      why: `this site has no primary in epoch ${writer.epoch} of term ${writer.term}`,
    } as const;
    const primary = currentPrimaryTerm(cluster.state)?.primary;
    if (primary === undefined || !this.#isCurrent(writer)) return refusal;
    if (primary !== config.member) return { kind: 'forward', member: primary };
    // A mysqld that was restarted has committed its unacknowledged tail (fact 4).
    const isPrepared = (): boolean =>
      liveEpoch(primaryState.prepared, this.#context.server) === writer.epoch;
    if (!isPrepared()) return refusal;
    await this.#ensureAccount(`epoch ${writer.epoch}`, (account) =>
      this.#write((session) => ensureLinkAccount(session, account)),
    );
    if (!this.#isCurrent(writer) || !isPrepared()) return refusal;
    this.#open ??= { writer, ended: new AbortController() };
    return {
      kind: 'writer',
      signal: this.#open.ended.signal,
      waitsFor: () => primaryState.waitsFor,
      unacknowledgedBefore: () => primaryState.prepared?.unacknowledgedBefore ?? 0,
    };
  }

  async #toDonor({ clusterId, term }: WriterId, donor: string): Promise<TunnelEnd> {
    const { cluster, config, server } = this.#context;
    const { site } = cluster.state;
    if (cluster.state.clusterId !== clusterId || site?.role !== 'active' || site.term !== term)
      return { kind: 'refuse', why: `this site is not active in term ${term}` };
    if (donor !== config.member) return { kind: 'forward', member: donor };
    // In the member's turn, so that no promotion or fence changes super_read_only meanwhile.
    await this.#ensureAccount(`start ${server.generation}`, (account) =>
      this.#member.inTurn(async () => {
        const { superReadOnly } = await server.sql.content();
        try {
          await this.#write((it) => withoutSuperReadOnly(it, () => ensureLinkAccount(it, account)));
        } finally {
          // A session that has timed out cannot set the variable again.
          if (superReadOnly) await server.sql.denyWrites(ACCOUNT_MS);
        }
      }),
    );
    return { kind: 'donor' };
  }

  #isCurrent(writer: WriterId): boolean {
    const { cluster } = this.#context;
    return cluster.caughtUp && isSameWriter(writerOf(cluster.state), writer);
  }

  async #ensureAccount(
    since: string,
    create: (account: { user: string; password: string }) => Promise<void>,
  ): Promise<void> {
    const { credentials, otherSite } = this.#context;
    const password = otherSite.link?.password() ?? null;
    if (password === null) throw new Error('the link Secret is missing');
    const key = `${since} ${password}`;
    if (this.#account?.key !== key) {
      const ready = create({ user: linkUser(credentials.replication), password });
      this.#account = { key, ready };
      ready.catch(() => (this.#account = null));
    }
    await this.#account.ready;
  }

  async #write(work: (session: WriteSession) => Promise<void>): Promise<void> {
    const signal = timeoutSignal(ACCOUNT_MS);
    const use = { what: 'create the link account', deadlineMs: ACCOUNT_MS, signal };
    await this.#context.server.sql.write(use, work);
  }
}
