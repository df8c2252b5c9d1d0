import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyOf } from '../src/client/proxy-of.ts';

const HTTPS_PROXY = 'http://proxy:3128';

test('a server is reached through the proxy of its protocol, whichever way it is written', () => {
  assert.equal(proxyOf('https://api.corp:6443', { HTTPS_PROXY }), HTTPS_PROXY);
  assert.equal(proxyOf('https://api.corp', { https_proxy: 'proxy:3128' }), HTTPS_PROXY);
  assert.equal(proxyOf('http://api.corp', { HTTPS_PROXY }), null);
  assert.equal(proxyOf('https://api.corp', {}), null);
});

test('this machine and what NO_PROXY names are reached directly', () => {
  for (const url of ['https://127.0.0.1:6443', 'https://localhost', 'https://[::1]:6443'])
    assert.equal(proxyOf(url, { HTTPS_PROXY }), null, url);
  const cases: readonly (readonly [noProxy: string, url: string, isDirect: boolean])[] = [
    ['*', 'https://api.corp', true],
    ['x, corp', 'https://API.corp', true],
    ['corp', 'https://api.mycorp', false],
    ['.corp', 'https://corp', false],
    ['*.corp', 'https://api.corp', true],
    ['api.corp:6443', 'https://api.corp:6443', true],
    ['api.corp:6443', 'https://api.corp', false],
    ['10.0.0.0/8', 'https://10.3.2.1:6443', true],
    ['10.0.0.0/8', 'https://11.3.2.1', false],
    ['10.0.0.0/99', 'https://10.3.2.1', false],
    ['10.3.2.1', 'https://10.3.2.1:6443', true],
    ['fd00::/8,fe80::1', 'https://[fd00::7]:6443', true],
    ['fd00::/8', 'https://10.3.2.1', false],
    ['fe80::1', 'https://[fe80::1]', true],
    ['', 'https://api.corp', false],
  ];
  for (const [NO_PROXY, url, isDirect] of cases)
    assert.equal(proxyOf(url, { HTTPS_PROXY, NO_PROXY }) === null, isDirect, `${NO_PROXY} ${url}`);
});
