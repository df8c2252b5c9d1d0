/** What can be wrong with a member's volume, and what the user should do about it. */
import { messageOf } from '@radondb/runtime';

export interface DiskFault {
  readonly reason: 'DiskHung' | 'DiskFailed' | 'DiskReadOnly';
  readonly message: string;
}

const REMEDY =
  'Repair the storage and delete the pod to mount the volume again, or replace the volume';

export const DISK_HUNG: DiskFault = {
  reason: 'DiskHung',
  message:
    'its volume does not complete writes. Check the storage and the node, and replace the volume if it does not recover',
};

export function faultOf(error: unknown): DiskFault {
  return (error as NodeJS.ErrnoException).code === 'EROFS'
    ? { reason: 'DiskReadOnly', message: `its volume is read-only. ${REMEDY}` }
    : {
        reason: 'DiskFailed',
        message: `its volume cannot be written (${messageOf(error)}). ${REMEDY}`,
      };
}
