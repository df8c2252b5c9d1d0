export { type UndoPlace, undoTransactions } from './undo.ts';
