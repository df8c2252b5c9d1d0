import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { TlsFiles } from '@radondb/agent-client';
import { openRaft } from '../src/ha/cluster/raft-node.ts';
import { Authority, NO_OPENSSL } from './http/certificates.ts';
import { aConfig } from './member/fakes/a-member.ts';

const LOGGER = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const STATE = { apply: () => null, snapshot: () => Buffer.alloc(0), restore: () => {} };

test('a raft log is bootstrapped only on a disk that never had data', {
  skip: NO_OPENSSL,
}, async (t) => {
  const authority = new Authority();
  t.after(() => authority.remove());
  const config = aConfig('A', { directory: join(authority.folder, 'data'), bootstrap: true });
  const votersWhen = async (mayBegin: boolean): Promise<number> => {
    const { promise: ticked, resolve: onTick } = Promise.withResolvers<void>();
    const raft = await openRaft(
      {
        ...config,
        clusterId: 'a8c5b9a0-51a1-4b7e-9e0c-0f7f6f1f2d11',
        peers: config.peers.map((peer, i) => ({ ...peer, raftPort: i + 1 })),
      },
      STATE,
      { mayBegin, onTick, logger: LOGGER, tls: new TlsFiles(authority.issue('member/A')) },
    );
    await ticked;
    const { members } = raft.status();
    await raft.close();
    await rm(config.directory, { recursive: true });
    return members.length;
  };
  assert.equal(await votersWhen(false), 0);
  assert.equal(await votersWhen(true), 3);
});
