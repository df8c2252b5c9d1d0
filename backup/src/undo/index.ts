export { type UndoPlace, undoTransaction } from './undo.ts';
