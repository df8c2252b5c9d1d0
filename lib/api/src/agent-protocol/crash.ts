import { type Static, Type } from 'typebox';
import { makeParser } from '../schema/checker.ts';
import { refusing } from './protocol-error.ts';

const request = Type.Object({ drillId: Type.String({ minLength: 1 }) });

export type CrashRequest = Static<typeof request>;

export const parseCrashRequest = makeParser(request, refusing('CrashRequest'));
