/** Planned operations, which are requested by annotation. */
export { OPERATION_ANNOTATIONS, REMEMBERED_OPERATIONS } from './operations/annotations.ts';
export { readFencedMembers, writeFencedMembers } from './operations/fenced-members.ts';
export {
  ANNOTATION_OF,
  type BadRequest,
  OPERATIONS,
  type OperationName,
  type OperationRequest,
  readRequest,
  writeRequest,
} from './operations/request.ts';
