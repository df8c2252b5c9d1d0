/** All the interrupted watches; `npm test` runs a tenth. */
process.env['WATCH_CUTS'] ??= '10000';
await import('../runtime/cut-watches.test.ts');
