/**
 * Works around https://github.com/npm/cli/issues/6984, and does nothing in any other situation.
 *
 * For `npm install -g git+URL`, npm runs a nested `npm install` in its temporary clone. That
 * inherits `--global` and replaces the installation folder with a link to the clone, which npm
 * then deletes. This script runs between the two steps and puts an empty folder back.
 *
 * `bundleDependencies` in package.json bundles nothing. It makes npm unpack this package before
 * its dependencies, which the nested install would otherwise delete while they are unpacked.
 */
const { mkdirSync, readlinkSync, realpathSync, unlinkSync } = require('node:fs');
const { join } = require('node:path');

const { env } = process;
const isNested = env['_PACOTE_NO_PREPARE_'] !== undefined;
const isTemporaryClone = /\/_cacache\/tmp\/git-clone[^/]*$/.test(process.cwd());

if (isTemporaryClone && !isNested) {
  const folder = join(env['npm_config_global_prefix'], 'lib/node_modules', env['npm_package_name']);
  if (isLinkToClone(folder)) {
    unlinkSync(folder);
    mkdirSync(folder);
  }
}

function isLinkToClone(path) {
  try {
    readlinkSync(path);
    return realpathSync(path) === realpathSync('.');
  } catch {
    return false;
  }
}
