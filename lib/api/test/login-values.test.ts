import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  applyDefaults,
  renderMyCnf,
  validateMysqlCluster,
  validateMysqlClusterUpdate,
} from '../src/index.ts';

const RSA_ONLY = {
  tls_version: 'TLSv1.2',
  ssl_cipher: 'ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-AES128-GCM-SHA256',
};
const cluster = (config, tls?) => ({
  apiVersion: 'radondb.com/v1',
  kind: 'MysqlCluster',
  metadata: { name: 'demo' },
  spec: { mysql: { config }, ...(tls && { tls }) },
});
const problems = ({ problems }) =>
  problems.map(({ field, message }) => `${field} ${message}`).join('\n');

for (const [config, expected] of [
  [RSA_ONLY, /ssl_cipher has only RSA ciphers/],
  [{ tls_ciphersuites: '' }, /tls_ciphersuites must not be empty/],
  [
    { replica_compressed_protocol: 'ON', protocol_compression_algorithms: 'zstd,uncompressed' },
    /must include zlib/,
  ],
  [
    {
      global_connection_memory_tracking: 'ON',
      global_connection_memory_limit: '16M',
      connection_memory_chunk_size: '32M',
    },
    /chunk_size must not exceed/,
  ],
])
  test(`${Object.keys(config).join(' with ')} cannot lock logins out, but may stay in a stored spec`, () => {
    assert.match(problems(validateMysqlCluster(cluster(config))), expected);
    const changed = cluster({ ...config, max_connections: 99 });
    assert.equal(problems(validateMysqlClusterUpdate(cluster(config), changed)), '');
  });

test('settings that leave a way to log in are admitted', () => {
  for (const it of [
    cluster(RSA_ONLY, { secretName: 'own' }),
    cluster(RSA_ONLY, { certManager: { issuerRef: { name: 'ca' } } }),
    cluster({ ssl_cipher: RSA_ONLY.ssl_cipher }),
    cluster({ ...RSA_ONLY, ssl_cipher: `${RSA_ONLY.ssl_cipher}:ECDHE-ECDSA-AES128-CCM` }),
    cluster({ tls_version: 'TLSv1.2', tls_ciphersuites: '' }),
    cluster({ protocol_compression_algorithms: 'uncompressed' }),
  ])
    assert.equal(problems(validateMysqlCluster(it)), '');
});

test('RSA ciphers keep TLSv1.3 or the supplied certificate from being removed', () => {
  for (const before of [
    cluster(RSA_ONLY, { secretName: 'own' }),
    cluster({ ssl_cipher: RSA_ONLY.ssl_cipher }),
  ])
    assert.match(
      problems(validateMysqlClusterUpdate(before, cluster(RSA_ONLY))),
      /^[^\n]*only RSA[^\n]*$/,
    );
});

test('tls_version also applies to the admin port', () => {
  const { spec } = applyDefaults(cluster({ 'tls-version': 'TLSv1.3' }));
  const ports = { mysql: 1, admin: 2, mysqlHost: '::1', adminHost: '::1' };
  const myCnf = renderMyCnf({ spec, serverId: 1, ports, dataDir: '/d', tls: null, logFile: null });
  assert.match(myCnf, /^admin_tls_version = TLSv1\.3$/m);
});
