export type { UserInfo } from './admission/request.ts';
export { type ApiServer, type ApiServerOptions, startApiServer } from './server.ts';
