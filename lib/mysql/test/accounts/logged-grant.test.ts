import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from 'fast-check';
import { parseLoggedGrant } from '../../src/accounts/logged-grant.ts';
import { quoteAccount } from '../../src/client/quote.ts';

it('reads the grantor and the roles of a logged GRANT, whatever their names', async () => {
  const text = fc.string({
    unit: fc.constantFrom("'", '\\', '`', '@', ' AS ', '\n', 'n', 'é', ','),
  });
  const account = fc.tuple(text, text).map(([user, host]) => ({ user, host }));
  const sql = ({ user, host }: { user: string; host: string }) => quoteAccount(user, host);
  await fc.assert(
    fc.property(account, account, fc.array(account), (to, grantor, roles) => {
      const grant = `GRANT CREATE VIEW, CREATE USER ON *.* TO ${sql(to)} WITH GRANT OPTION`;
      assert.equal(parseLoggedGrant(grant), null);
      const statement = `${grant} AS ${sql(grantor)} WITH ROLE ${roles.map(sql).join() || 'NONE'} /* xid=7 */`;
      assert.deepEqual(parseLoggedGrant(`use \`GRANT\`; ${statement}`), {
        statement,
        privileges: ['CREATE VIEW'],
        grantor,
        roles,
      });
    }),
  );
});
