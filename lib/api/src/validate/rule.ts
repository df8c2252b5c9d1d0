import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import type { CompleteMysqlDatabase } from '../defaults/mysql-database.ts';
import type { CompleteMysqlUser } from '../defaults/mysql-user.ts';
import type { FieldProblem } from '../schema/field-problem.ts';

/** A warning about a value that is allowed. */
export interface FieldWarning {
  readonly field: string;
  readonly message: string;
}

/** One small check. The object has passed its schema and has its defaults. */
export type Rule<Complete, Result> = (object: Complete) => readonly Result[];

/** Checks an update. Both objects have their defaults. */
export type ChangeRule<Complete> = (before: Complete, after: Complete) => readonly FieldProblem[];

export type ProblemRule = Rule<CompleteMysqlCluster, FieldProblem>;
export type WarningRule = Rule<CompleteMysqlCluster, FieldWarning>;
export type UserRule = Rule<CompleteMysqlUser, FieldProblem>;
export type DatabaseRule = Rule<CompleteMysqlDatabase, FieldProblem>;

export interface ObjectValidation<Type> {
  /** The typed value without defaults, or null if there are problems. */
  readonly value: Type | null;
  readonly problems: readonly FieldProblem[];
  readonly warnings: readonly FieldWarning[];
}
