/** The binlog endpoint, from which consumers such as Debezium read. */
import type { Feature } from '../../feature.ts';
import { binlogAccountStatements } from './binlog-account.ts';
import { binlogEndpoint, copyBinlogConsumers } from './binlog-endpoint.ts';
import { unloggedCascades } from './unlogged-cascades.ts';

export const changeDataCapture: Feature = {
  tasks: [binlogEndpoint, copyBinlogConsumers, unloggedCascades],
  initStatements: ({ agent }) => binlogAccountStatements(agent.password),
};
