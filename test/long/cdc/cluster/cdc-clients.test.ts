import { describeClients } from './change-data-capture/suite.ts';

await describeClients('9.7');
