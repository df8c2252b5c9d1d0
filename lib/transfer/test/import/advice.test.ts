import assert from 'node:assert/strict';
import { it } from 'node:test';
import { withAdvice } from '../../src/import/advice.ts';

it('does not advise only waiting when the server is read-only', () => {
  const message =
    'The MySQL server is running with the --read-only option so it cannot execute this statement';
  for (const errno of [1290, 1836]) assert.match(withAdvice({ message, errno }), /spec\.readOnly/);
});
