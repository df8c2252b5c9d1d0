/**
 * Lets the sources run from an installed package, which therefore needs no build step and no
 * install script. There, the workspaces are not linked into node_modules, and Node refuses to
 * strip types below a node_modules folder. A checkout needs neither hook.
 */
const { readFileSync } = require('node:fs');
const { registerHooks, stripTypeScriptTypes } = require('node:module');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');

const root = pathToFileURL(join(__dirname, '..', '/')).href;

if (root.includes('/node_modules/'))
  registerHooks({
    resolve(specifier, context, next) {
      const workspace = /^@radondb\/([a-z-]+)/.exec(specifier)?.[1];
      if (workspace === undefined) return next(specifier, context);
      // From inside its own folder, a package can import itself by name.
      return next(specifier, { ...context, parentURL: `${root}${workspace}/package.json` });
    },
    load(url, context, next) {
      if (!url.startsWith(root) || !url.endsWith('.ts')) return next(url, context);
      const source = stripTypeScriptTypes(readFileSync(new URL(url), 'utf8'));
      return { format: 'module', source, shortCircuit: true };
    },
  });
