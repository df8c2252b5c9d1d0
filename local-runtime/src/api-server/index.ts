export { type ApiServer, startApiServer } from './server.ts';
