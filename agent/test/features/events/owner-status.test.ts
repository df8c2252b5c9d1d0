import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseEventStatement } from '../../../src/features/events/event-statement.ts';
import { byKey, canTrustLog, statusInLog } from '../../../src/features/events/owner-status.ts';

const EVENT = { schema: 'shop', name: 'e', createdAt: 1, alteredAt: 20, foldsSchemaCase: false };
const recorded = (name, status) => byKey([{ schema: 'shop', name, status, alteredAt: 10 }]);
const logged = (at, sql) => ({ ...parseEventStatement(sql, 'shop'), at });

describe('the status of an event according to the binary log', () => {
  it('is unknown if the log lacks the change that outdated the record', () => {
    const records = recorded('e', 'ENABLED');
    assert.equal(statusInLog(EVENT, [], { records, isComplete: true }), null);
  });

  it('is the recorded one after a rename, once no older statement can say otherwise', () => {
    const records = recorded('old', 'DISABLED');
    const statements = [logged(20, 'ALTER EVENT old RENAME TO e')];
    assert.equal(statusInLog(EVENT, statements, { records, isComplete: false }), null);
    assert.equal(statusInLog(EVENT, statements, { records, isComplete: true }), 'DISABLED');
  });

  it('prefers the record to statements that are not newer', () => {
    const statements = [logged(20, "ALTER EVENT e COMMENT ''"), logged(10, 'ALTER EVENT e ENABLE')];
    const records = recorded('e', 'DISABLED');
    assert.equal(statusInLog(EVENT, statements, { records, isComplete: false }), 'DISABLED');
  });

  it('ignores the case of a schema name only if the server does', () => {
    const statements = [logged(20, 'ALTER EVENT SHOP.É DISABLE')];
    const options = { records: byKey([]), isComplete: true };
    assert.equal(statusInLog(EVENT, statements, options), null);
    assert.equal(statusInLog({ ...EVENT, foldsSchemaCase: true }, statements, options), 'DISABLED');
  });

  it('is not used for an old one-time event without a record', () => {
    const once = { ...EVENT, disablesItself: true, secondsSinceAltered: 3_600 };
    assert.equal(canTrustLog(once, byKey([])), false);
    assert.equal(canTrustLog(once, recorded('e', 'ENABLED')), true);
  });
});
