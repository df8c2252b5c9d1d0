import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { issueAuthority } from '../../../lib/kube/src/x509/issue.ts';
import { SILENT } from '../../../lib/proxy/test/fakes.ts';
import { temporaryFolder } from '../../../local-runtime/test/temporary-folder.ts';
import { ServerMetrics } from '../../src/metrics/server-metrics.ts';

test("the expiry of the site link's certificate is exported", async (t) => {
  const folder = temporaryFolder(t);
  const config = { directory: folder, tls: { certFile: join(folder, 'none') }, link: { folder } };
  const metrics = new ServerMetrics({
    config,
    dataFolder: config.directory,
    sql: () => null,
    log: SILENT,
  });
  assert.doesNotMatch(await metrics.text(), /expiry/);
  const { certificate } = await issueAuthority('site/a', { notBeforeMs: 0, notAfterMs: 2e12 });
  writeFileSync(join(folder, 'tls.crt'), certificate);
  assert.match(
    await metrics.text(),
    /^radondb_link_certificate_expiry_timestamp_seconds 2000000000$/m,
  );
});
