export { Dumper } from './dumper.ts';
