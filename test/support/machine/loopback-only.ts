/**
 * Importing this makes every connection of the process to another host fail before it is opened.
 * It keeps cloud SDKs and emulators away from metadata servers, token services and telemetry.
 */
import { Socket } from 'node:net';

const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const [first, second] = args.flat();
  const host = typeof first === 'object' ? first.host : second;
  if (typeof host !== 'string' || /^(localhost|127(\.\d+){3})$/.test(host))
    return connect.apply(this, args);
  const error = new Error(`A test must not connect to ${host}`);
  // An SDK would hide the error among its retries.
  process.stderr.write(`${error.stack}\n`);
  process.exit(70);
};
