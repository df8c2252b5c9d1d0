import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyUserDefaults } from '../src/defaults/mysql-user.ts';

const EKS = 'arn:aws:sts::111122223333:assumed-role/AWSReservedSSO_Support_0123/alice@example.com';

function accountOf(username: string, name = 'personal-0123456789abcdef0123'): string | undefined {
  const metadata = { name, uid: '11111111-2222-3333-4444-555555555555' };
  const spec = { clusterRef: { name: 'demo' }, personal: { username, groups: [] } };
  return applyUserDefaults({ metadata, spec }).spec.user;
}

test('a personal account is named after the person, not after the role or the issuer', () => {
  for (const username of [
    'alice',
    'Alice@example.com',
    'oidc:alice@example.com',
    'system:serviceaccount:shop:alice',
    'arn:aws:iam::111122223333:user/support/alice',
    'https://login.example.com/realms/staff#alice',
    EKS,
  ])
    assert.equal(accountOf(username), 'alice~33334444555555555555', username);
});

test('the plugin of release 0.6.0 gets the account name that it computes', () => {
  assert.equal(accountOf(EKS, 'personal-0123456789abcdef'), 'assumedrole~33334444555555555555');
});
