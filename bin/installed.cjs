/**
 * Lets the sources run from an installed package, which therefore needs no build step and no
 * install script. There, the workspaces are not linked into node_modules, and Node refuses to
 * strip types below a node_modules folder. A checkout needs neither hook.
 */
const { existsSync, readFileSync } = require('node:fs');
const { registerHooks, stripTypeScriptTypes } = require('node:module');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');

const root = pathToFileURL(join(__dirname, '..', '/')).href;

if (root.includes('/node_modules/'))
  registerHooks({
    resolve(specifier, context, next) {
      const workspace = /^@radondb\/([a-z-]+)/.exec(specifier)?.[1];
      if (workspace === undefined) return next(specifier, context);
      const library = `${root}lib/${workspace}/package.json`;
      const parentURL = existsSync(new URL(library)) ? library : `${root}${workspace}/package.json`;
      // From inside its own folder, a package can import itself by name.
      return next(specifier, { ...context, parentURL });
    },
    load(url, context, next) {
      if (!url.startsWith(root) || !url.endsWith('.ts')) return next(url, context);
      const source = stripTypeScriptTypes(readFileSync(new URL(url), 'utf8'));
      return { format: 'module', source, shortCircuit: true };
    },
  });
