/** A further connection, which runs a group of statements for one table in one transaction. */
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import type { SchemaObject } from './catalog.ts';
import { ALLOW_ANY_PARENT_KEY } from './origin.ts';
import { assertUnchanged, readWarnings, runOwn, type ServerWarning } from './server.ts';

const DEADLOCK = 1213;

export interface Step {
  readonly sql: string;
  readonly line: number;
  readonly isCreate: boolean;
  /** The SET statement that gives a session the settings that the dump has at this line. */
  readonly settings: string;
}

export interface Result {
  readonly ran: readonly (Step & { rows: number; warnings: ServerWarning[] })[];
  readonly failure?: { readonly line: number; readonly error: unknown };
}

export class Lane {
  readonly connection: ByteConnection;
  #schema: string | null = null;
  #settings = '';

  constructor(connection: ByteConnection) {
    this.connection = connection;
  }

  /** Stops after the first problem, and does not commit. `turn` resolves when earlier groups have. */
  async run(table: SchemaObject, steps: readonly Step[], turn: Promise<void>): Promise<Result> {
    const { connection } = this;
    const ran = [];
    let line = steps[0]?.line ?? 0;
    try {
      if (this.#schema !== table.schema)
        await runOwn(connection, [ALLOW_ANY_PARENT_KEY, `USE ${quoteName(table.schema)}`]);
      this.#schema = table.schema;
      for (const step of steps) {
        line = step.line;
        if (this.#settings !== step.settings) await connection.run(step.settings);
        this.#settings = step.settings;
        const outcome = await connection.run(step.sql).catch(async (error: unknown) => {
          // Concurrent DDL can deadlock in the data dictionary.
          if (!step.isCreate || !(error instanceof SqlError) || error.errno !== DEADLOCK)
            throw error;
          return await turn.then(() => connection.run(step.sql));
        });
        const filled = step.isCreate ? undefined : table;
        const warnings = outcome.hasWarnings ? await readWarnings(connection, filled) : [];
        ran.push({ ...step, rows: outcome.affectedRows, warnings });
        assertUnchanged(warnings);
      }
      return { ran };
    } catch (error) {
      // Some errors roll back the whole transaction.
      const isOpen = (await connection.run('DO 0').catch(() => null))?.isInTransaction;
      return { ran: ran.filter((it) => isOpen || it.isCreate), failure: { line, error } };
    }
  }
}
