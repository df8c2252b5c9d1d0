/** Argo CD's view of our kinds, in a Lua VM: its own test files, and every state that conditions can be in. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OPERATION_ANNOTATIONS, readRequest } from '@radondb/api';
import { customResourceDefinition, KINDS } from '@radondb/api/crd';
import { type Customization, readCustomizations } from './support/argocd/customizations.ts';
import { runLua } from './support/argocd/lua-vm.ts';

/** 2026-11-27T15:00:00Z, as the expected outputs have it. */
const NOW = Date.UTC(2026, 10, 27, 15) / 1_000;
const CUSTOMIZATIONS = readCustomizations();

type Health = { status: string; message: string };

const health = async ({ health: script }: Customization, object: unknown): Promise<Health> =>
  (await runLua(script, { object, now: NOW })) as Health;

describe('in Argo CD', () => {
  it('every kind has a health', () => {
    assert.deepEqual(
      CUSTOMIZATIONS.map(({ kind }) => kind),
      KINDS.map(({ kind }) => kind).toSorted(),
    );
  });

  for (const customization of CUSTOMIZATIONS) {
    const { kind, healthTests } = customization;
    describe(`a ${kind}`, () => {
      for (const { inputPath, healthStatus } of healthTests) {
        it(`${inputPath} is ${healthStatus.status}`, async () => {
          const object = customization.object('health', inputPath);
          assert.deepEqual(await health(customization, object), healthStatus);
        });
      }
      it('ranks deletion, generation, Stalled, paused and Ready in that order', async () => {
        await inEveryState(customization);
      });
      describeActions(customization);
    });
  }
});

const STATUSES = [undefined, 'True', 'False', 'Unknown'] as const;

/** 4 × 2 × 2 × 4 × 4 × 4 objects. `test/long/install/kstatus.test.ts` compares the scripts with kstatus. */
async function inEveryState(customization: Customization): Promise<void> {
  const { kind } = customization;
  let count = 0;
  for (const observedGeneration of [undefined, -1, 1, 2]) {
    for (const isDeleted of [false, true]) {
      for (const paused of kind === 'MysqlCluster' ? [false, true] : [false]) {
        for (const ready of STATUSES) {
          for (const reconciling of STATUSES) {
            for (const stalled of STATUSES) {
              const conditions = Object.entries({
                Reconciling: reconciling,
                Ready: ready,
                Stalled: stalled,
              }).flatMap(([type, status]) =>
                status === undefined ? [] : [{ type, status, reason: 'R', message: type }],
              );
              const object = {
                kind,
                metadata: {
                  generation: 2,
                  ...(isDeleted && { deletionTimestamp: '2026-11-27T15:00:00Z' }),
                },
                spec: { paused },
                ...(observedGeneration === undefined
                  ? {}
                  : { status: { observedGeneration, conditions } }),
              };
              const isCurrent = observedGeneration === 2 && !isDeleted;
              const expected = !isCurrent
                ? 'Progressing'
                : stalled === 'True'
                  ? 'Degraded'
                  : paused
                    ? 'Suspended'
                    : ready === 'True'
                      ? 'Healthy'
                      : 'Progressing';
              const { status, message } = await health(customization, object);
              assert.equal(status, expected, JSON.stringify(object));
              assert.ok(message.length > 0);
              count += 1;
            }
          }
        }
      }
    }
  }
  assert.equal(count, kind === 'MysqlCluster' ? 1024 : 512);
}

function describeActions(customization: Customization): void {
  const { kind, discovery, discoveryTests, actionTests, actions } = customization;
  if (discovery === null) return;
  for (const { inputPath, result } of discoveryTests) {
    it(`${inputPath} offers its actions`, async () => {
      const object = customization.object('actions', inputPath);
      const found = (await runLua(discovery, { object, now: NOW })) as Record<string, object>;
      const offered = Object.entries(found).map(([name, it]) => ({ name, disabled: false, ...it }));
      const byName = (a: { name: string }, b: { name: string }): number =>
        a.name < b.name ? -1 : 1;
      assert.deepEqual(offered.toSorted(byName), [...result].toSorted(byName));
      for (const { name } of offered) assert.ok(actions.includes(name), `${name} has no script`);
    });
  }
  for (const test of actionTests) {
    const { action, inputPath, expectedOutputPath, expectedErrorMessage, parameters } = test;
    const input = { object: customization.object('actions', inputPath), now: NOW };
    const run = async (): Promise<unknown> =>
      await runLua(customization.actionScript(action), {
        ...input,
        ...(parameters && { parameters }),
      });
    it(`${action} of ${inputPath} ${JSON.stringify(parameters ?? {})}`, async () => {
      if (expectedOutputPath === undefined) {
        await assert.rejects(run, (error: Error) =>
          error.message.includes(expectedErrorMessage ?? '?'),
        );
        return;
      }
      assert.deepEqual(await run(), customization.object('actions', expectedOutputPath));
    });
  }
  it('asks for what the controller understands, in fields that the kind has', () => {
    const tested = new Set(actionTests.map(({ action }) => action));
    assert.deepEqual([...tested].toSorted(), [...actions]);
    const switchover = annotationsOf(customization, 'testdata/switchover_to.yaml');
    assert.deepEqual(readRequest('switchover', switchover), {
      ...{ operation: 'switchover', id: '2026-11-27T15:00:00Z', to: 'demo-2', timeoutMs: 10_000 },
    });
    const any = annotationsOf(customization, 'testdata/switchover_any.yaml');
    assert.deepEqual(readRequest('switchover', any), {
      ...{ operation: 'switchover', id: '2026-11-27T15:00:00Z', to: null, timeoutMs: 10_000 },
    });
    const restart = annotationsOf(customization, 'testdata/restart.yaml');
    assert.deepEqual(Object.keys(restart), [OPERATION_ANNOTATIONS.restart]);
    const crd = KINDS.find((it) => it.kind === kind);
    assert.ok(crd !== undefined);
    assert.ok(JSON.stringify(customResourceDefinition(crd)).includes('"paused":'));
  });
}

function annotationsOf(customization: Customization, path: string): Record<string, string> {
  const object = customization.object('actions', path) as {
    metadata: { annotations: Record<string, string> };
  };
  return object.metadata.annotations;
}
