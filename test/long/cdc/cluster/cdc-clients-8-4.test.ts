import { describeClients } from './change-data-capture/suite.ts';

await describeClients('8.4');
